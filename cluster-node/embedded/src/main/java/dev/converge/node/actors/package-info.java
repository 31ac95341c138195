/**
 * A standard Pekko cluster of the nodes, for an application's own actors. Converge's data does not
 * depend on it.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.actors;

import org.jspecify.annotations.NullMarked;
