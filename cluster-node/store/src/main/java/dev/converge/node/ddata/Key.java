package dev.converge.node.ddata;

import org.jspecify.annotations.Nullable;

/**
 * The id of a value, which is its key in the store, and its type. Keys are equal if their ids are.
 * An id has 1 to 512 bytes of UTF-8.
 *
 * @param <T> the type of the value
 */
public abstract class Key<T extends ReplicatedData> {
  final Kind<?> kind;
  private final String id;

  Key(String id, Kind<?> kind) {
    dev.converge.node.store.Key.check(id);
    this.id = id;
    this.kind = kind;
  }

  public final String id() {
    return id;
  }

  @Override
  public final boolean equals(@Nullable Object o) {
    return o instanceof Key<?> other && id.equals(other.id);
  }

  @Override
  public final int hashCode() {
    return id.hashCode();
  }

  @Override
  public final String toString() {
    return id;
  }
}
