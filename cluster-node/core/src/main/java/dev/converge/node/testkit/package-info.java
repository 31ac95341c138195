/** A test kit that runs a cluster of real nodes in one JVM. */
@NullMarked
package dev.converge.node.testkit;

import org.jspecify.annotations.NullMarked;
