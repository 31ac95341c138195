/** Messages between the test's JVM and a node's JVM, sent over the node's standard streams. */
@NullMarked
package dev.converge.multinode.internal.wire;

import org.jspecify.annotations.NullMarked;
