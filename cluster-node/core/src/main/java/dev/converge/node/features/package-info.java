/**
 * Starts what {@code converge-node-core} adds to a node: HTTP, devices, files, timers and metrics.
 *
 * <p>This package is internal.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.features;
