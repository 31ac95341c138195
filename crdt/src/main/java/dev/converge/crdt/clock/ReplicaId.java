package dev.converge.crdt.clock;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a writer: a configured name and an incarnation.
 *
 * <p>Create the incarnation together with the storage that records which dots have been used. A
 * replica that starts with empty storage is then a new writer and never reuses a dot. Ids are
 * ordered by name, then by incarnation. This order is part of the total order of events and must
 * never change.
 *
 * <p>Immutable and thread-safe. All operations are O(length of the name).
 *
 * <pre>{@code
 * ReplicaId first = ReplicaId.of("phone");
 * ReplicaId afterReset = new ReplicaId("phone", 2);       // phone~2: another writer
 * }</pre>
 *
 * @param name the configured name, 1 to 64 characters from {@code [A-Za-z0-9._-]}
 * @param incarnation the generation of that name; not negative
 */
public record ReplicaId(String name, long incarnation) implements Comparable<ReplicaId> {
  /** The maximum length of a name, in characters. */
  public static final int MAX_NAME_LENGTH = 64;

  /**
   * Validates name and incarnation.
   *
   * @throws IllegalArgumentException if the name or the incarnation is out of range
   */
  public ReplicaId {
    Objects.requireNonNull(name, "name");
    if (!isValidName(name)) {
      throw new IllegalArgumentException(
          "a replica name must have 1 to 64 characters from [A-Za-z0-9._-], but was '"
              + name
              + "'");
    }
    if (incarnation < 0) {
      throw new IllegalArgumentException(
          "an incarnation must not be negative, but was " + incarnation);
    }
  }

  /** Returns the id with incarnation 0. Use it only where state is never lost, such as in tests. */
  public static ReplicaId of(String name) {
    return new ReplicaId(name, 0);
  }

  /** Returns whether {@code name} is a valid replica name. */
  public static boolean isValidName(String name) {
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      return false;
    }
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean ok =
          (c >= 'a' && c <= 'z')
              || (c >= 'A' && c <= 'Z')
              || (c >= '0' && c <= '9')
              || c == '.'
              || c == '_'
              || c == '-';
      if (!ok) {
        return false;
      }
    }
    return true;
  }

  /** Compares name and incarnation. */
  @Override
  public boolean equals(@Nullable Object o) {
    return this == o
        || (o instanceof ReplicaId other
            && incarnation == other.incarnation
            && name.equals(other.name));
  }

  @Override
  public int hashCode() {
    return 31 * name.hashCode() + Long.hashCode(incarnation);
  }

  @Override
  public int compareTo(ReplicaId other) {
    if (this == other) {
      return 0;
    }
    int byName = name.compareTo(other.name);
    return byName != 0 ? byName : Long.compare(incarnation, other.incarnation);
  }

  /** Formats as {@code node-1} for incarnation 0, else {@code node-1~<incarnation in base 36>}. */
  @Override
  public String toString() {
    return incarnation == 0 ? name : name + "~" + Long.toString(incarnation, 36);
  }

  /**
   * Parses the format of {@link #toString}. Only the canonical form is accepted.
   *
   * @throws IllegalArgumentException if the string is not a valid replica id
   */
  public static ReplicaId parse(String text) {
    int tilde = text.indexOf('~');
    if (tilde < 0) {
      return of(text);
    }
    try {
      ReplicaId id =
          new ReplicaId(text.substring(0, tilde), Long.parseLong(text.substring(tilde + 1), 36));
      if (!id.toString().equals(text)) {
        throw new IllegalArgumentException(
            "not a replica id: '" + text + "'; the canonical form is '" + id + "'");
      }
      return id;
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("not a replica id: '" + text + "'", e);
    }
  }
}
