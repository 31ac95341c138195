package dev.converge.pekko.wire;

import org.jspecify.annotations.Nullable;

/**
 * An entity whose resolver may discard a write because of events that its state no longer shows,
 * such as the deletion before a document was recreated.
 */
public interface DiscardingEntity {
  /**
   * Returns the reason with which to refuse a discarded write whose author has not loaded the
   * entity; null to store it as discarded.
   *
   * @param isFirst whether the author has not seen an event of their own either
   */
  @Nullable String unloadedRefusal(Object event, boolean isFirst);
}
