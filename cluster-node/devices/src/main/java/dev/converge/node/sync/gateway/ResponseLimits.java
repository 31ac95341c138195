package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.Frame;
import java.time.Duration;

/**
 * The limits on a gateway's work for one response.
 *
 * @param earlier how long a write waits for the device's earlier writes on which it depends
 * @param size the characters of states after which a page ends
 * @param entities the number of entities that are examined for one page
 * @param timeout the time after which a busy gateway sends the states that it has, well before
 *     devices time out
 * @param deferral how long it delays a response without states, since devices retry immediately
 */
public record ResponseLimits(
    Duration earlier, int size, int entities, Duration timeout, Duration deferral) {
  /** The defaults. They allow for earlier writes that are still in flight from another gateway. */
  public static final ResponseLimits DEFAULT =
      new ResponseLimits(
          Duration.ofSeconds(2), 256 << 10, 1_000, Duration.ofSeconds(4), Duration.ofSeconds(2));

  /** Returns the size of a page for a poll, which may ask for a smaller one. */
  int room(Frame.Got got) {
    return got.room() == 0 ? size : Math.min(got.room(), size);
  }
}
