package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.GroupSums;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The device's part of access rules. It keeps the groups of each state, and deletes the states that
 * the user may no longer read. The gateway finds out what to send.
 */
final class Groups {
  private Groups() {}

  /** Returns whether access rules govern the user of this session. */
  static boolean govern(SyncStep step) {
    return step.session != null && step.session.can(Capabilities.GROUPS);
  }

  /**
   * Returns the token of the user's groups, which a gateway must reach before it authorizes writes.
   */
  static @Nullable String token(SyncStep step) {
    Frame.Access access = step.facts.access();
    return !govern(step) || access == null || access.token().isEmpty() ? null : access.token();
  }

  /** Returns whether a frame gives the user a further group. */
  static boolean gains(SyncStep step, Frame.@Nullable Access next) {
    Frame.Access before = step.facts.access();
    return next != null
        && (before == null || !new HashSet<>(before.groups()).containsAll(next.groups()));
  }

  /** Records the user's groups, and deletes the states that are in none of them. */
  static void changed(SyncStep step, Frame.Access access) {
    step.facts = step.facts.withAccess(access);
    Set<String> own = new HashSet<>(access.groups());
    step.entities.forEach((name, tracked) -> {
      List<String> kept = new ArrayList<>(tracked.groups());
      kept.retainAll(own);
      if (!kept.isEmpty()) {
        step.regroup(name, kept);
      } else if (tracked.hasState()) {
        Losses.leaving(step, name);
        remove(step, name, tracked, tracked.isBehind());
      }
    });
  }

  /**
   * Handles the notice that an entity does not exist or may not be read.
   *
   * @param seen the gateway's position
   * @param isUnsure whether a write of this device may be missing from that position
   */
  static void gone(
      SyncStep step, EntityName name, TrackedEntity tracked, SessionToken seen, boolean isUnsure) {
    for (Queued write : step.queue.of(name)) {
      SessionToken place = write.place();
      if (write.isOnTop() && place != null && seen.covers(place)) {
        step.put(write.in(true));
      }
    }
    if (tracked.hasState() || tracked.isBehind() || isUnsure) {
      remove(step, name, tracked, isUnsure);
    }
  }

  /** Deletes a state. An entity that was opened or has unfinished writes remains, as absent. */
  private static void remove(
      SyncStep step, EntityName name, TrackedEntity tracked, boolean staysBehind) {
    if (!staysBehind && (tracked.isMatch() || step.isInRange(name)) && isSettled(step, name)) {
      step.leave(name);
      return;
    }
    TrackedEntity absent = TrackedEntity.ABSENT.match(tracked.isMatch());
    String nothing = SessionToken.EMPTY.text();
    step.take(
        name, new EntityState(name.type(), name.id(), nothing, 0, null, 0, null, null), absent);
    if (staysBehind) {
      step.behind(name, absent);
    }
  }

  private static boolean isSettled(SyncStep step, EntityName name) {
    return step.queue.of(name).stream().allMatch(Queued::isDone);
  }

  /**
   * Requests the entities whose applied writes no state has confirmed since the last sync. No state
   * arrives by itself if the author may not read what it wrote.
   */
  static void requestUnconfirmed(SyncStep step) {
    if (govern(step)) {
      step.queue.forEachOpen((seq, write) -> {
        TrackedEntity tracked = step.entities.get(write.entity());
        if (write.isOnTop() && write.place() != null && tracked != null && !tracked.isBehind()) {
          step.behind(write.entity(), tracked);
        }
      });
    }
  }

  /**
   * Forgets the absent entities of ranges that were kept only for writes which are now finished.
   */
  static void forgetAbsent(SyncStep step) {
    if (govern(step)) {
      for (Queued write : step.queue.done()) {
        EntityName name = write.entity();
        if (TrackedEntity.ABSENT.equals(step.entities.get(name))
            && step.isInRange(name)
            && isSettled(step, name)) {
          step.leave(name);
        }
      }
    }
  }

  /** Finds the states that may have left a group without notice, by the gateway's sums. */
  static void compare(SyncStep step, List<Filter> want, List<Frame.Sum> sums) {
    GroupSums own = new GroupSums(want);
    step.entities.forEach((name, tracked) -> {
      if (tracked.time() != 0) {
        own.add(name.type(), name.id(), tracked.groups());
      }
    });
    GroupSums.Difference difference = own.differenceFrom(sums);
    List<EntityName> suspects = new ArrayList<>();
    if (!difference.isEmpty()) {
      step.entities.forEach((name, tracked) -> {
        if (tracked.time() != 0 && difference.isSuspect(name.type(), name.id(), tracked.groups())) {
          suspects.add(name);
        }
      });
    }
    Collections.sort(suspects);
    step.connection = step.connection.suspecting(suspects, 0);
  }

  /** Returns the next suspects for request number {@code ask}. */
  static List<Filter> holds(SyncStep step, long ask) {
    List<EntityName> suspects = step.connection.suspects();
    Map<String, TreeSet<String>> byType = new TreeMap<>();
    for (EntityName name : suspects.subList(0, page(suspects))) {
      byType.computeIfAbsent(name.type(), type -> new TreeSet<>()).add(name.id());
    }
    step.connection = step.connection.suspecting(suspects, ask);
    List<Filter> holds = new ArrayList<>();
    byType.forEach((type, ids) -> holds.add(new Filter(type, ids)));
    return holds;
  }

  /** Clears the suspects that a complete response has confirmed or removed. */
  static void responded(SyncStep step, Frame.Changes changes) {
    List<EntityName> suspects = step.connection.suspects();
    if (!suspects.isEmpty() && !changes.more() && changes.ask() == step.connection.holdsRequest()) {
      step.connection =
          step.connection.suspecting(suspects.subList(page(suspects), suspects.size()), 0);
    }
  }

  private static int page(List<EntityName> suspects) {
    return Math.min(suspects.size(), Frame.Got.MAX_HOLDS);
  }
}
