package dev.converge.edge.client.core;

/**
 * The options of one write.
 *
 * @param priority its urgency
 * @param coalesces whether later commands may be merged into it until it is sent
 * @param needs the {@link Queued#seq} of an earlier write that it waits for and is refused with; 0
 *     for none
 */
public record Handling(Priority priority, boolean coalesces, long needs) {
  /** An ordinary write. */
  public static final Handling DEFAULT = new Handling(Priority.NORMAL, false, 0);
}
