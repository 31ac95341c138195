/**
 * What every HTTP route is made of: the router, calls, responses and streams, and errors as problem
 * documents. The server, its guards and the routes of each resource are in subpackages; of those,
 * this package uses only {@code listener}.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http;

import org.jspecify.annotations.NullMarked;
