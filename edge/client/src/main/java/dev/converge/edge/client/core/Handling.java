package dev.converge.edge.client.core;

/**
 * The options of a single write.
 *
 * @param priority the upload priority
 * @param coalesces whether later commands may be merged into the write until it is sent
 * @param needs the {@link Queued#seq} of an earlier write that this write depends on, or 0 for
 *     none. This write waits for that write, and is refused if that write is refused
 */
public record Handling(Priority priority, boolean coalesces, long needs) {
  /** The default options: normal priority, no merging, and no dependency. */
  public static final Handling DEFAULT = new Handling(Priority.NORMAL, false, 0);
}
