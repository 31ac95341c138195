package dev.converge.replica.clock;

import java.util.function.LongSupplier;

/**
 * A wall clock that jumps only by accident, so that peers must confirm a jump before it counts. An
 * application advances any other clock on purpose, and expects the new time at once.
 */
@FunctionalInterface
public interface MachineClock extends LongSupplier {
  /** The clock of the operating system. */
  MachineClock SYSTEM = System::currentTimeMillis;
}
