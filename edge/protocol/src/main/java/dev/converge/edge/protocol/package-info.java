/**
 * The frames of the sync protocol, and the names and verdicts of writes.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.protocol;

import org.jspecify.annotations.NullMarked;
