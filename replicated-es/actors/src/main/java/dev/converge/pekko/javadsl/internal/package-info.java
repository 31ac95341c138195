/** Connects an actor system with its node's entities. */
@NullMarked
package dev.converge.pekko.javadsl.internal;

import org.jspecify.annotations.NullMarked;
