package dev.converge.node.sync.gateway;

import java.time.Duration;

/**
 * The limits on a gateway's work before it answers.
 *
 * @param earlier how long a write waits for others of the device on which it was made
 * @param size characters of states behind which a list is interrupted
 * @param entities how many entities are looked at for a part of a list
 * @param patience after which a busy gateway sends the states that it has, well before devices give
 *     up
 * @param deferral how long it holds back an answer without any, as devices ask again at once
 */
public record ResponseLimits(
    Duration earlier, int size, int entities, Duration patience, Duration deferral) {
  /** Earlier writes that another gateway took just before are on their way. */
  public static final ResponseLimits USUAL =
      new ResponseLimits(
          Duration.ofSeconds(2), 256 << 10, 1_000, Duration.ofSeconds(4), Duration.ofSeconds(2));
}
