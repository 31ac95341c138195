package dev.converge.replica.entity.command;

import dev.converge.pekko.EntityRef;

/** A reference that can be told that its write is one of many, each to another entity. */
public interface BulkRef<C, E, S> {
  /** Returns a reference whose write, if it creates the entity, does not keep it in memory. */
  EntityRef<C, E, S> inBulk();

  /** Calls {@link #inBulk} on a reference that supports it, and returns any other as it is. */
  @SuppressWarnings("unchecked") // a reference implements it with its own type arguments
  static <C, E, S> EntityRef<C, E, S> of(EntityRef<C, E, S> ref) {
    return ref instanceof BulkRef<?, ?, ?> ? ((BulkRef<C, E, S>) ref).inBulk() : ref;
  }
}
