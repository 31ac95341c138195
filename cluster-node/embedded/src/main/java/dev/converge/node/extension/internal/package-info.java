/** Starts an actor system's node on demand. */
@NullMarked
package dev.converge.node.extension.internal;

import org.jspecify.annotations.NullMarked;
