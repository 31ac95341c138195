/**
 * What the calls of the gateway and of the access groups to other workers have in common: formats,
 * errors and coalescing.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.changes.remote;

import org.jspecify.annotations.NullMarked;
