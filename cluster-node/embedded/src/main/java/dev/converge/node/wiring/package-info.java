/**
 * Starts and stops a node's parts in order, and hosts its partitions.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.wiring;

import org.jspecify.annotations.NullMarked;
