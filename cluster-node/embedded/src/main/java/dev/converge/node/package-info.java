/**
 * The Converge node, which combines the store, the entities, the HTTP API and cluster membership.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node;

import org.jspecify.annotations.NullMarked;
