/**
 * Runnable examples, one per package, that {@code converge example} lists and runs. This package
 * contains their shared code: {@link dev.converge.examples.ClusterOption} finds or starts a
 * cluster, and {@link dev.converge.examples.NodeClient} calls a node's HTTP API.
 */
@NullMarked
package dev.converge.examples;

import org.jspecify.annotations.NullMarked;
