/** The socket side of the HTTP server: accepting connections, TLS, and closing them in order. */
@NullMarked
package dev.converge.node.http.listener;

import org.jspecify.annotations.NullMarked;
