/**
 * The HTTP server, which assembles the guards, the limits and the groups of routes. For Converge's
 * own modules; not part of the API.
 */
@NullMarked
package dev.converge.node.http.server;

import org.jspecify.annotations.NullMarked;
