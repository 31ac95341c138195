package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Known;
import dev.converge.edge.protocol.Frame;
import dev.converge.pekko.SessionToken;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Removes the data that a device may no longer hold: that of denied or erased entities. */
final class Removals {
  private Removals() {}

  /** Removes all that a welcome denies. */
  static void denied(Turn turn, Frame.Welcome welcome) {
    if (welcome.denied().isEmpty()) {
      return;
    }
    Set<EntityName> names = new HashSet<>();
    turn.entities.forEach((name, known) -> names.add(name));
    turn.queue.done().forEach(write -> names.add(write.entity()));
    for (EntityName name : names) {
      if (welcome.denies(name.type(), name.id())) {
        denied(turn, name);
      }
    }
  }

  /** Removes the state of a denied entity. Its safe writes no longer wait for one. */
  static void denied(Turn turn, EntityName name) {
    Known known = turn.entities.get(name);
    if (known != null && !known.seen().equals(SessionToken.EMPTY)) {
      // Access may return before a sync cursor that records the denial is stored.
      turn.reloadAreas(area -> area.has(name));
      turn.discard(name);
      turn.mustScrub = true;
    } else if (known != null && !known.isBehind() && !known.isMatch() && !turn.isInArea(name)) {
      turn.behind(name, known);
    }
    for (Queued write : turn.queue.of(name)) {
      if (write.status() == Status.SAFE) {
        turn.put(write.in(true));
      }
    }
    turn.tell(new News.Changed(name));
  }

  /**
   * Removes the commands of safe writes to denied entities, once no later write has to name them.
   * Refused ones are the user's own work, and stay until the application drops them.
   */
  static void scrubDenied(Turn turn) {
    Map<EntityName, Boolean> isOver = new HashMap<>();
    for (Queued write : turn.queue.done()) {
      if (write.status() == Status.SAFE
          && turn.health.isDenied(write.entity())
          && isOver.computeIfAbsent(
              write.entity(), name -> turn.queue.of(name).stream().allMatch(Queued::isDone))) {
        turn.scrub(write.ledToNothing(write.rule(), null));
      }
    }
  }

  /**
   * Reloads the ranges that were denied until the last welcome, and notifies the watchers of their
   * entities.
   */
  static void granted(Turn turn, Health earlier) {
    Frame.Welcome before = earlier.welcome();
    Frame.Welcome now = turn.health.welcome();
    if (before == null || now == null || before.denied().isEmpty()) {
      return;
    }
    turn.reloadAreas(
        area -> before.denied().contains(area.filter()) && !now.denied().contains(area.filter()));
    turn.entities.forEach(
        (name, known) -> {
          if (earlier.isDenied(name) && !turn.health.isDenied(name)) {
            turn.showOwnWrites(name);
            turn.tell(new News.Changed(name));
          }
        });
  }

  /** Removes the commands of all writes to an erased entity, which accepts no more. */
  static void erased(Turn turn, EntityName name) {
    String why = "the entity was erased";
    Set<Long> refused = new HashSet<>();
    for (Queued write : turn.queue.of(name)) {
      boolean hadEffect = write.status() == Status.APPLIED || write.status() == Status.SAFE;
      turn.scrub(
          hadEffect
              ? write.ledToNothing(SyncError.ERASED, why)
              : write.left(Status.REFUSED, SyncError.ERASED, why));
      if (!hadEffect) {
        refused.add(write.seq());
      }
    }
    Dependencies.refuseWith(turn, refused);
  }
}
