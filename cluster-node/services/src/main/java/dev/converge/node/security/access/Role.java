package dev.converge.node.security.access;

import java.util.Locale;

/** A level of permission. Each role includes those before it. */
public enum Role {
  /** Reads data, histories and the state of the cluster, and follows changes. */
  READ,
  /** The role that also runs commands and operations, and decides conflicts. */
  WRITE,
  /**
   * The role that also does what concerns the whole node or cannot be undone: retires, restores,
   * erases.
   */
  OPERATE;

  /** Returns whether this role includes the permissions of {@code other}. */
  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }

  /**
   * Parses a role's name.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static Role named(String text) {
    for (Role role : values()) {
      if (role.toString().equals(text)) {
        return role;
      }
    }
    throw new IllegalArgumentException(
        "'role' must be read, write or operate, but was '" + text + "'");
  }

  /** Returns the name as written in files and messages. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
