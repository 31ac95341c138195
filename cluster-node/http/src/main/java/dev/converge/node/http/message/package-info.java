/**
 * HTTP requests, responses and WebSockets as routes see them, independent of their transport.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.message;

import org.jspecify.annotations.NullMarked;
