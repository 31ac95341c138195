package dev.converge.replica.membership.state;

import dev.converge.engine.internal.membership.ReplicaLifecycle;
import java.util.Locale;

/** The states of a replica. {@code Incarnation} has the table of their transitions. */
public enum ReplicaPhase {
  UNFORMED,
  JOINING,
  CHECKING,
  FETCHING,
  ACTIVE,
  SUSPENDED,
  COPYING,
  RETURNING,
  RECOVERING,
  OVER;

  public static ReplicaPhase of(ReplicaLifecycle.Phase phase) {
    return switch (phase) {
      case JOINING -> JOINING;
      case CHECKING -> CHECKING;
      case FETCHING -> FETCHING;
      case ACTIVE -> ACTIVE;
      case OVER -> OVER;
    };
  }

  /** Returns the name in {@link ReplicasStatus#phase}, which is part of the HTTP API. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
