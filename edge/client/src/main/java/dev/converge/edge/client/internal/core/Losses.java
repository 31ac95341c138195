package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Loss;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records which accepted writes are lost. A gateway reports that by itself along with the states
 * that it sends, so the device asks only about other entities, and whether a loss was undone.
 */
final class Losses {
  private static final long FIRST_CHECK = 60_000;

  /** The most writes to one entity that a check names, so that a request stays small. */
  private static final int MOST_NAMES = 250;

  private Losses() {}

  static void take(SyncStep step, Frame.Lost lost) {
    for (Loss loss : lost.items()) {
      Queued write = step.queue.find(loss.name());
      if (write == null || write.place() == null || (loss.code() == null && !write.hasLoss())) {
        continue; // without a verdict, the entity stays behind, and the notice comes again
      }
      step.noticed.add(write.entity());
      // The verdict "conflict" has a reason and no rule. The application knows of that.
      boolean isKnown =
          Loss.SET_ASIDE.equals(loss.code()) && write.rule() == null && write.why() != null;
      if (!isKnown) {
        step.put(write.withLoss(loss.code(), loss.why()));
      }
    }
  }

  /** Checks an entity before its state is replaced, if the gateway may have had no reason to. */
  static void taking(SyncStep step, EntityName name, TrackedEntity old) {
    if (!step.noticed.contains(name)
        && step.queue.of(name).stream()
            .anyMatch(write ->
                isByDeletion(write)
                    || (!old.hasState() && write.isDone() && write.place() != null))) {
      check(step, name);
    }
  }

  private static boolean isByDeletion(Queued write) {
    return write.hasLoss() && Loss.DELETED.equals(write.refusalCode());
  }

  /** Checks an entity of which no state is going to arrive. */
  static void leaving(SyncStep step, EntityName name) {
    if (step.queue.of(name).stream().anyMatch(write -> write.place() != null)) {
      check(step, name);
    }
  }

  /** Checks the deletions that may have been undone before the last session could ask. */
  static void welcomed(SyncStep step) {
    step.queue.done().stream()
        .filter(Losses::isByDeletion)
        .forEach(write -> check(step, write.entity()));
  }

  /** Checks the lost writes, and those to entities that have left, whenever their age doubles. */
  static void checkDue(SyncStep step) {
    Map<EntityName, Queued> newest = new HashMap<>();
    for (Queued write : step.queue.done()) {
      if (write.hasLoss() && isDue(step, write)) {
        check(step, write.entity());
      } else if (write.place() != null && hasLeft(step, write.entity())) {
        newest.put(write.entity(), write);
      }
    }
    newest.values().stream()
        .filter(write -> isDue(step, write))
        .forEach(write -> check(step, write.entity()));
  }

  private static boolean hasLeft(SyncStep step, EntityName name) {
    TrackedEntity tracked = step.entities.get(name);
    return tracked == null || !tracked.hasState();
  }

  private static boolean isDue(SyncStep step, Queued write) {
    return doublings(step.now.wall() - write.lastTry())
        > doublings(step.lastSync - write.lastTry());
  }

  private static int doublings(long age) {
    return Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, age) / FIRST_CHECK);
  }

  private static void check(SyncStep step, EntityName name) {
    if (step.session != null
        && step.session.can(Capabilities.LOST)
        && !step.health.isDenied(name)) {
      step.connection = step.connection.checking(step.connection.unchecked().add(name));
    }
  }

  /** Takes the next entities to check. If their request fails, so does the connection. */
  static List<Loss.Check> next(SyncStep step) {
    List<Loss.Check> checks = new ArrayList<>();
    PersistentSet<EntityName> rest = step.connection.unchecked();
    for (EntityName name : step.connection.unchecked()) {
      if (checks.size() == Loss.Check.MAX) {
        break;
      }
      List<WriteName> lost = new ArrayList<>();
      step.queue.of(name).stream().filter(Queued::hasLoss).forEach(write -> lost.add(write.name()));
      checks.add(
          new Loss.Check(
              name.type(),
              name.id(),
              lost.subList(Math.max(0, lost.size() - MOST_NAMES), lost.size())));
      rest = rest.remove(name);
    }
    step.connection = step.connection.checking(rest);
    return checks;
  }
}
