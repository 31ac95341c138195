/** Runs the hub in {@code examples/tills} with a node. */
@NullMarked
package dev.converge.examples.tills;

import org.jspecify.annotations.NullMarked;
