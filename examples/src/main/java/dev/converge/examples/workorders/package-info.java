/** Runs the web application in {@code examples/work-orders} with a node and a demo sign-in. */
@NullMarked
package dev.converge.examples.workorders;

import org.jspecify.annotations.NullMarked;
