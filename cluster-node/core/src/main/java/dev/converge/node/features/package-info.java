/**
 * Starts what {@code converge-node-core} adds to a node: HTTP, devices, files, timers and metrics.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.features;
