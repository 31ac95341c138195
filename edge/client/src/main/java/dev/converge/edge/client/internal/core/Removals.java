package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Removes the data that a device may no longer hold: that of denied or erased entities. */
final class Removals {
  static final String WHY_ERASED = "the entity was erased";

  private Removals() {}

  /** Removes all that a welcome denies. */
  static void denied(SyncStep step, Frame.Welcome welcome) {
    if (welcome.denied().isEmpty()) {
      return;
    }
    Set<EntityName> names = new HashSet<>();
    step.entities.forEach((name, tracked) -> names.add(name));
    step.queue.done().forEach(write -> names.add(write.entity()));
    for (EntityName name : names) {
      if (welcome.denies(name.type(), name.id())) {
        denied(step, name);
      }
    }
  }

  /** Removes the state of a denied entity. Its safe writes no longer wait for one. */
  static void denied(SyncStep step, EntityName name) {
    TrackedEntity tracked = step.entities.get(name);
    if (tracked != null && tracked.hasState()) {
      // Access may return before a sync cursor that records the denial is stored.
      step.reloadRanges(range -> range.has(name));
      step.discard(name);
      step.mustScrub = true;
    } else if (tracked != null
        && !tracked.isBehind()
        && !tracked.isMatch()
        && !step.isInRange(name)) {
      step.behind(name, tracked);
    }
    for (Queued write : step.queue.of(name)) {
      if (write.status() == Status.SAFE) {
        step.put(write.in(true));
      }
    }
    step.publish(new News.Changed(name));
  }

  /**
   * Removes the commands of safe writes to denied entities, once no later write has to name them.
   * Refused and lost ones are the user's own work, and stay until the application drops them.
   */
  static void scrubDenied(SyncStep step) {
    Map<EntityName, Boolean> isOver = new HashMap<>();
    for (Queued write : step.queue.done()) {
      if (write.isSettled()
          && step.health.isDenied(write.entity())
          && isOver.computeIfAbsent(
              write.entity(), name -> step.queue.of(name).stream().allMatch(Queued::isDone))) {
        step.scrub(write.ledToNothing(write.rule(), null));
      }
    }
  }

  /**
   * Reloads the ranges that were denied until the last welcome, and notifies the watchers of their
   * entities.
   */
  static void granted(SyncStep step, Health earlier) {
    Frame.Welcome before = earlier.welcome();
    Frame.Welcome now = step.health.welcome();
    if (before == null || now == null || before.denied().isEmpty()) {
      return;
    }
    step.reloadRanges(range ->
        before.denied().contains(range.filter()) && !now.denied().contains(range.filter()));
    step.entities.forEach((name, tracked) -> {
      if (earlier.isDenied(name) && !step.health.isDenied(name)) {
        step.showOwnWrites(name);
        step.publish(new News.Changed(name));
      }
    });
  }

  /** Removes the commands of all writes to an erased entity, which accepts no more. */
  static void erased(SyncStep step, EntityName name) {
    Set<Long> refused = new HashSet<>();
    for (Queued write : step.queue.of(name)) {
      if (write.isUnsure() && step.queue.position(write) != null) {
        step.scrub(write); // the other parts may be stored, so the gateway has to decide
        continue;
      }
      boolean hadEffect = write.status() == Status.APPLIED || write.status() == Status.SAFE;
      step.scrub(
          hadEffect
              ? write.ledToNothing(SyncError.ERASED, WHY_ERASED)
              : write.left(Status.REFUSED, SyncError.ERASED, WHY_ERASED));
      if (!hadEffect) {
        refused.add(write.seq());
      }
    }
    Dependencies.refuseWith(step, refused);
  }
}
