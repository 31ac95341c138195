/** The client's background threads, and the one that runs the application's code. */
@NullMarked
package dev.converge.edge.client.internal.threads;

import org.jspecify.annotations.NullMarked;
