/**
 * The transport of the HTTP server, on Netty: HTTP/1.1, HTTP/2, WebSockets and TLS.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.listener;

import org.jspecify.annotations.NullMarked;
