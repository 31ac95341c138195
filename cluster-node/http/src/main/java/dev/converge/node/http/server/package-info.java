/**
 * The HTTP server, which assembles the guards, the limits and the groups of routes.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.server;

import org.jspecify.annotations.NullMarked;
