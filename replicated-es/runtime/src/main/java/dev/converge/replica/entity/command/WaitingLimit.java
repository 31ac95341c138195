package dev.converge.replica.entity.command;

import com.typesafe.config.Config;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityUnavailableException;

/** The limit on the requests in each of an entity's queues. */
public final class WaitingLimit {
  /** The capacity of the stash of Pekko's persistent actors. */
  public static final int DEFAULT = 4_096;

  private static final String SETTING = "converge.entities.max-waiting";

  private WaitingLimit() {}

  /** Returns the configured limit. */
  public static int of(Config config) {
    return config.hasPath(SETTING) ? config.getInt(SETTING) : DEFAULT;
  }

  /** Returns the failure of a request that finds a queue full. */
  public static EntityUnavailableException exceeded(String key) {
    return new EntityUnavailableException(
        "too many concurrent requests for this entity ("
            + Keys.shown(key)
            + "); retry later, or raise "
            + SETTING,
        null);
  }
}
