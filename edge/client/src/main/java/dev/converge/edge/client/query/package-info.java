/**
 * Ranks, which order the items of a list that devices edit.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.client.query;

import org.jspecify.annotations.NullMarked;
