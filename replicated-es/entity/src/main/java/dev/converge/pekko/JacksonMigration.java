package dev.converge.pekko;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * Converts the stored JSON of one event class when it is read, like Pekko's class of this name. It
 * must be deterministic and thread-safe. Register it with {@link EntityType#withMigration}.
 */
public abstract class JacksonMigration {
  /** Returns the version with which the class is written. Without a migration, that is 1. */
  public abstract int currentVersion();

  /** Returns the newest version that {@link #transform} reads. Nodes park newer events. */
  public int supportedForwardVersion() {
    return currentVersion();
  }

  /** Returns the present name of a class that was renamed. */
  public String transformClassName(int fromVersion, String className) {
    return className;
  }

  /** Returns the JSON of the current version; may modify its argument. */
  public abstract JsonNode transform(int fromVersion, JsonNode json);
}
