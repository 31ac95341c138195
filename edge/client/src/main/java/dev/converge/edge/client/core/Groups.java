package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Known;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Filter;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.GroupSums;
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
  static boolean govern(Turn turn) {
    return turn.session != null && turn.session.can(Capabilities.GROUPS);
  }

  /**
   * Returns the token of the user's groups, which a gateway must reach before it authorizes writes.
   */
  static @Nullable String token(Turn turn) {
    Frame.Access access = turn.facts.access();
    return !govern(turn) || access == null || access.token().isEmpty() ? null : access.token();
  }

  /** Returns whether a frame gives the user a further group. */
  static boolean gains(Turn turn, Frame.@Nullable Access next) {
    Frame.Access before = turn.facts.access();
    return next != null
        && (before == null || !new HashSet<>(before.groups()).containsAll(next.groups()));
  }

  /** Records the user's groups, and deletes the states that are in none of them. */
  static void changed(Turn turn, Frame.Access access) {
    turn.facts = turn.facts.withAccess(access);
    Set<String> own = new HashSet<>(access.groups());
    turn.entities.forEach(
        (name, known) -> {
          List<String> kept = new ArrayList<>(known.groups());
          kept.retainAll(own);
          if (!kept.isEmpty()) {
            turn.regroup(name, kept);
          } else if (hasState(known)) {
            remove(turn, name, known, known.isBehind());
          }
        });
  }

  /**
   * Handles the notice that an entity does not exist or may not be read.
   *
   * @param seen the gateway's position
   * @param isUnsure whether a write of this device may be missing from that position
   */
  static void gone(Turn turn, EntityName name, Known known, SessionToken seen, boolean isUnsure) {
    for (Queued write : turn.queue.of(name)) {
      SessionToken place = write.place();
      if (write.isOnTop() && place != null && seen.covers(place)) {
        turn.put(write.in(true));
      }
    }
    if (hasState(known) || known.isBehind() || isUnsure) {
      remove(turn, name, known, isUnsure);
    }
  }

  /** Deletes a state. An entity that was opened or has unfinished writes remains, as absent. */
  private static void remove(Turn turn, EntityName name, Known known, boolean staysBehind) {
    if (!staysBehind && (known.isMatch() || turn.isInArea(name)) && isSettled(turn, name)) {
      turn.leave(name);
      return;
    }
    Known absent = Known.ABSENT.match(known.isMatch());
    String nothing = SessionToken.EMPTY.text();
    turn.take(
        name, new EntityState(name.type(), name.id(), nothing, 0, null, 0, null, null), absent);
    if (staysBehind) {
      turn.behind(name, absent);
    }
  }

  private static boolean hasState(Known known) {
    return !known.seen().equals(SessionToken.EMPTY);
  }

  private static boolean isSettled(Turn turn, EntityName name) {
    return turn.queue.of(name).stream().allMatch(Queued::isDone);
  }

  /**
   * Requests the entities whose applied writes no state has confirmed since the last sync. No state
   * arrives by itself if the author may not read what it wrote.
   */
  static void askForUnconfirmed(Turn turn) {
    if (govern(turn)) {
      turn.queue.forEachOpen(
          (seq, write) -> {
            Known known = turn.entities.get(write.entity());
            if (write.isOnTop() && write.place() != null && known != null && !known.isBehind()) {
              turn.behind(write.entity(), known);
            }
          });
    }
  }

  /**
   * Forgets the absent entities of ranges that were kept only for writes which are now finished.
   */
  static void forgetAbsent(Turn turn) {
    if (govern(turn)) {
      for (Queued write : turn.queue.done()) {
        EntityName name = write.entity();
        if (Known.ABSENT.equals(turn.entities.get(name))
            && turn.isInArea(name)
            && isSettled(turn, name)) {
          turn.leave(name);
        }
      }
    }
  }

  /** Finds the states that may have left a group without notice, by the gateway's sums. */
  static void compare(Turn turn, List<Filter> want, List<Frame.Sum> sums) {
    GroupSums own = new GroupSums(want);
    turn.entities.forEach(
        (name, known) -> {
          if (known.time() != 0) {
            own.add(name.type(), name.id(), known.groups());
          }
        });
    GroupSums.Difference difference = own.differenceFrom(sums);
    List<EntityName> suspects = new ArrayList<>();
    if (!difference.isEmpty()) {
      turn.entities.forEach(
          (name, known) -> {
            if (known.time() != 0 && difference.isSuspect(name.type(), name.id(), known.groups())) {
              suspects.add(name);
            }
          });
    }
    Collections.sort(suspects);
    turn.connection = turn.connection.suspecting(suspects, 0);
  }

  /** Returns the next suspects for request number {@code ask}. */
  static List<Filter> holds(Turn turn, long ask) {
    List<EntityName> suspects = turn.connection.suspects();
    Map<String, TreeSet<String>> byType = new TreeMap<>();
    for (EntityName name : suspects.subList(0, page(suspects))) {
      byType.computeIfAbsent(name.type(), type -> new TreeSet<>()).add(name.id());
    }
    turn.connection = turn.connection.suspecting(suspects, ask);
    List<Filter> holds = new ArrayList<>();
    byType.forEach((type, ids) -> holds.add(new Filter(type, ids)));
    return holds;
  }

  /** Clears the suspects that a complete response has confirmed or removed. */
  static void answered(Turn turn, Frame.Changes changes) {
    List<EntityName> suspects = turn.connection.suspects();
    if (!suspects.isEmpty() && !changes.more() && changes.ask() == turn.connection.holdsAsk()) {
      turn.connection =
          turn.connection.suspecting(suspects.subList(page(suspects), suspects.size()), 0);
    }
  }

  private static int page(List<EntityName> suspects) {
    return Math.min(suspects.size(), Frame.Got.MAX_HOLDS);
  }
}
