/**
 * Resolution of concurrent events that touch the same thing. They are judged one at a time, in fold
 * order, by a pure function that sees the state so far and the rivals, and gives a human-readable
 * reason.
 */
@NullMarked
package dev.converge.engine.conflict;

import org.jspecify.annotations.NullMarked;
