package dev.converge.pekko.membership;

import dev.converge.engine.membership.ReplicaLifecycle;
import java.util.Locale;

/** The states of a replica. {@link Incarnation} has the table of their transitions. */
enum ReplicaPhase {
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

  static ReplicaPhase of(ReplicaLifecycle.Phase phase) {
    return switch (phase) {
      case JOINING -> JOINING;
      case CHECKING -> CHECKING;
      case FETCHING -> FETCHING;
      case ACTIVE -> ACTIVE;
      case OVER -> OVER;
    };
  }

  /** Returns the name in {@link ReplicasStatus#phase}, which is part of the HTTP API. */
  String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
