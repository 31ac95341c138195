/** Runs the web application in {@code examples/boards} with a node and a demo sign-in. */
@NullMarked
package dev.converge.examples.boards;

import org.jspecify.annotations.NullMarked;
