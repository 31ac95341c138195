package dev.converge.node.sync;

import java.time.Duration;

/**
 * The limits on a gateway's work before it answers.
 *
 * @param earlier how long a write waits for others of the device on which it was made
 * @param size characters of states behind which a list is interrupted
 * @param entities how many entities are looked at for a part of a list
 */
record Pace(Duration earlier, int size, int entities) {
  /** Earlier writes that another gateway took just before are on their way. */
  static final Pace USUAL = new Pace(Duration.ofSeconds(2), 256 << 10, 1_000);
}
