/**
 * Runnable examples, one per package, that {@code converge example} lists and runs. This package
 * contains their shared code: {@link dev.converge.examples.ClusterOption} finds or starts a
 * cluster, and provides a {@link dev.converge.client.ConvergeClient} for each node.
 */
@NullMarked
package dev.converge.examples;

import org.jspecify.annotations.NullMarked;
