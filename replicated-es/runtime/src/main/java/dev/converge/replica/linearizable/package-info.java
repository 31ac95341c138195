/** Runs the commands of a linearizable entity in turns, until their outcomes are final. */
@NullMarked
package dev.converge.replica.linearizable;

import org.jspecify.annotations.NullMarked;
