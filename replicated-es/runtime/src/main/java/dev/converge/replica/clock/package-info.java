/** A replica's hybrid clock, and the limits that protect it from wrong clocks. */
@NullMarked
package dev.converge.replica.clock;

import org.jspecify.annotations.NullMarked;
