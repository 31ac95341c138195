/** Runs a web application with a node and a demo sign-in. */
@NullMarked
package dev.converge.examples.web;

import org.jspecify.annotations.NullMarked;
