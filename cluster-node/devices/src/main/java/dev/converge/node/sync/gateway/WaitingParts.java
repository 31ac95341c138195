package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.Token;
import dev.converge.pekko.SessionToken;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a device from showing part of a batch whose other part needs a repair. The readable parts
 * are reported as unavailable too, so the device keeps their earlier states and asks for them at
 * every regular sync. Its cursor advances, and records their hashes for any later gateway.
 */
final class WaitingParts {
  /** Further batches join the waiting ones. Beyond this, one entity would stop too many others. */
  static final int MAX_ENTITIES = 250;

  private static final Frame.Problem WAITS =
      Frame.Problem.of(
          Frame.Problem.UNAVAILABLE,
          "a batch has changed this entity together with one that cannot be read;"
              + " both sync when that entity is repaired");

  private WaitingParts() {}

  /**
   * Returns a response without the states that have to wait.
   *
   * @param urgent the keys of erasures and of lost access, which never wait
   */
  static Frame.Changes withheldFrom(
      Frame.Changes changes, ChangeLists.Request request, Set<String> urgent) {
    Set<Long> waiting = request.from().waiting();
    if ((waiting.isEmpty() && changes.items().stream().noneMatch(WaitingParts::isUnavailable))
        || request.from().token().equals(SessionToken.EMPTY)
        || !request.open().isDevice()) {
      return changes;
    }
    Set<Long> listed = new HashSet<>();
    Set<Long> broken = new HashSet<>();
    for (EntityState item : changes.items()) {
      if (!urgent.contains(keyOf(item)) && (item.problem() == null || isUnavailable(item))) {
        listed.add(hash(keyOf(item)));
      }
      if (isUnavailable(item) && !changes.more()) {
        broken.add(hash(keyOf(item)));
      }
    }
    // The device names all that it still wants, so the others need not be remembered.
    Set<Long> released = hashesAmong(request.wanted().behind().keys(), waiting);
    if (changes.more() || released.isEmpty() || broken.stream().anyMatch(waiting::contains)) {
      released.clear();
    } else {
      waiting.clear();
    }
    List<Set<Long>> batches = new ArrayList<>(List.of(released));
    for (SelectedPartitions.Part part : request.wanted().parts()) {
      part.partition()
          .recent()
          .batchesAfter(request.from().rows())
          .forEach(keys -> batches.add(hashesAmong(keys, listed)));
    }
    addConnected(waiting, broken, batches);
    SyncCursor reached = SyncCursor.parse(changes.from());
    if (waiting.size() > Math.min(MAX_ENTITIES, reached.roomForWaiting())) {
      waiting.clear();
    }

    List<EntityState> items = new ArrayList<>();
    for (EntityState item : changes.items()) {
      long hash = hash(keyOf(item));
      if (item.problem() != null || !listed.contains(hash)) {
        items.add(item);
      } else if (waiting.contains(hash)) {
        request.open().sent(keyOf(item), null);
        items.add(EntityState.failed(item.type(), item.id(), WAITS));
      } else {
        items.add(released.contains(hash) && changes.access() == null ? item.asTogether() : item);
      }
    }
    GroupCursor groups = GroupCursor.parse(changes.from());
    String cursor = reached.withWaiting(waiting).text() + (groups == null ? "" : groups.text());
    return new Frame.Changes(
        changes.ask(),
        items,
        cursor,
        changes.finalTo(),
        changes.more(),
        changes.access(),
        changes.sums(),
        changes.lagging());
  }

  /** Adds the parts of every batch that has a waiting or a broken part, transitively. */
  private static void addConnected(Set<Long> waiting, Set<Long> broken, List<Set<Long>> batches) {
    Map<Long, List<Set<Long>>> byPart = new HashMap<>();
    for (Set<Long> batch : batches) {
      if (batch.size() > 1) {
        batch.forEach(part -> byPart.computeIfAbsent(part, _ -> new ArrayList<>()).add(batch));
      }
    }
    Deque<Long> next = new ArrayDeque<>(waiting);
    next.addAll(broken);
    while (!next.isEmpty() && waiting.size() <= MAX_ENTITIES) {
      for (Set<Long> batch : byPart.getOrDefault(next.remove(), List.of())) {
        for (Long part : batch) {
          if (waiting.add(part)) {
            next.add(part);
          }
        }
      }
    }
  }

  private static Set<Long> hashesAmong(Set<String> keys, Set<Long> among) {
    Set<Long> hashes = new HashSet<>();
    keys.forEach(key -> hashes.add(hash(key)));
    hashes.retainAll(among);
    return hashes;
  }

  private static boolean isUnavailable(EntityState item) {
    Frame.Problem problem = item.problem();
    return problem != null && problem.code().equals(Frame.Problem.UNAVAILABLE);
  }

  private static String keyOf(EntityState item) {
    return Keys.key(item.type(), item.id());
  }

  private static long hash(String key) {
    return ByteBuffer.wrap(Token.hash(key)).getLong() >>> 2;
  }
}
