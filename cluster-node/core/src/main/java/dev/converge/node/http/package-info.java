/**
 * The node's HTTP server: routing, access control, limits, and errors as problem documents. The
 * routes of each resource are a {@code RouteGroup} in a subpackage, which this package never uses.
 * For Converge's own modules; not part of the API.
 */
@NullMarked
package dev.converge.node.http;

import org.jspecify.annotations.NullMarked;
