/** Threads that a node runs by itself. */
@NullMarked
package dev.converge.replica.threads;

import org.jspecify.annotations.NullMarked;
