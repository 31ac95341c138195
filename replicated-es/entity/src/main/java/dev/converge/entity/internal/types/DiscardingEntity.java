package dev.converge.entity.internal.types;

import java.util.Optional;
import java.util.function.Supplier;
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

  /**
   * Returns whether a command whose author has not loaded the entity is decided as if the author
   * had seen all events. An author may have no way to load a deleted entity.
   *
   * @param continued gives the state that the author's own events lead to, if one of them had seen
   *     more than the author has now
   */
  boolean actsOnPresent(Object state, Object command, Supplier<Optional<?>> continued);
}
