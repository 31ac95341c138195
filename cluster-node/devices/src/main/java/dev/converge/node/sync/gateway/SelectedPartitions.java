package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The partitions that one {@code got} needs, as they were when it arrived. Its cursor and its final
 * time cover these partitions only.
 *
 * <p>While one of them is closed, the changes of the others are still sent, but the list never
 * ends. Prefixes that the device names as behind have to wait, since it names them until the end.
 * Thread-safe.
 */
final class SelectedPartitions {
  /**
   * An open partition.
   *
   * @param want the session's filters that can match here
   * @param lacking the prefixes to list here whatever the cursor says
   */
  record Part(GatewayPartition partition, KeySelection want, SortedSet<String> lacking) {
    Part withoutLacking() {
      return new Part(partition, want, KeySelection.NOTHING.prefixes());
    }
  }

  private final GatewayNode node;
  private final KeySelection want;
  private final KeySelection behind;
  private final List<Part> parts = new ArrayList<>();
  private final SortedSet<Integer> closed = new TreeSet<>();

  /** Looks up the partitions of a session's filters and of the entities named as behind. */
  SelectedPartitions(GatewayNode node, KeySelection want, KeySelection behind) {
    this.node = node;
    this.want = want;
    Map<Integer, KeySelection> wanted = want.byPartition(node.layout());
    Map<Integer, KeySelection> named = behind.byPartition(node.layout());
    SortedSet<Integer> numbers = new TreeSet<>(wanted.keySet());
    numbers.addAll(named.keySet());
    for (int number : numbers) {
      Optional<GatewayPartition> partition = node.find(number);
      if (partition.isPresent()) {
        parts.add(
            new Part(
                partition.get(),
                wanted.getOrDefault(number, KeySelection.NOTHING),
                named.getOrDefault(number, KeySelection.NOTHING).prefixes()));
      } else {
        closed.add(number);
      }
    }
    if (closed.isEmpty()) {
      this.behind = behind;
    } else {
      SortedSet<String> keys = new TreeSet<>(behind.keys());
      keys.removeIf(key -> closed.contains(node.layout().partitionOf(Keys.idOf(key))));
      this.behind = new KeySelection(keys, KeySelection.NOTHING.prefixes());
      parts.replaceAll(Part::withoutLacking);
    }
  }

  /** Returns the filters of the session. */
  KeySelection want() {
    return want;
  }

  /** Returns the entities that are named as behind and can be sent now. */
  KeySelection behind() {
    return behind;
  }

  List<Part> parts() {
    return parts;
  }

  /** Returns whether any of the open partitions still has to copy the data of its cluster. */
  boolean isJoining() {
    for (Part part : parts) {
      if (part.partition().isJoining()) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a device has events of the open partitions beyond a token. */
  boolean isLaggingFor(OpenSession open, SessionToken token) {
    VersionVector rows = open.history().lastChecked();
    if (token.positions().covers(rows) || !open.isDevice()) {
      return false;
    }
    Map<Integer, VersionVector> divided = LogPositions.byPartition(node.layout(), rows);
    return parts.stream()
        .map(part -> divided.get(part.partition().id().number()))
        .anyMatch(own -> own != null && !token.positions().covers(own));
  }

  /** Returns whether all the partitions were open. */
  boolean isComplete() {
    return closed.isEmpty();
  }

  /** Returns the failure that names the first closed partition; there must be one. */
  PartitionUnavailableException unavailable() {
    return node.unavailable(closed.first());
  }

  /** Returns whether none of the open partitions has closed since. */
  boolean isCurrent() {
    for (Part part : parts) {
      if (!node.isOpen(part.partition())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns {@link SyncCursor.Page#fingerprint}: a list begins again if a partition was left out.
   */
  String fingerprint() {
    SortedSet<String> names = new TreeSet<>(behind.prefixes());
    closed.forEach(number -> names.add(Integer.toString(number)));
    return SyncCursor.fingerprint(names);
  }

  /** Returns the positions up to which the open partitions know their changes. */
  VersionVector upTo() {
    VersionVector all = VersionVector.empty();
    for (Part part : parts) {
      all = all.merge(part.partition().recent().upTo());
    }
    return all;
  }

  /** Returns the token that holds after the last page of a list that is continued now. */
  SessionToken upTo(SyncCursor from) {
    SyncCursor.Page page = from.page();
    // The list may have begun at a node that has entities which this one cannot list yet.
    VersionVector reached = page == null ? upTo() : upTo().meet(page.upTo().positions());
    for (int number : closed) {
      reached = reached.merge(node.layout().id(number).own(from.token().positions()));
    }
    if (!isComplete()) {
      reached = keepSharedLogs(reached, from.token().positions());
    }
    // An empty token would turn the next request into a first load.
    return reached.isEmpty() && !isComplete() ? from.token() : SessionToken.of(reached);
  }

  /**
   * Leaves the logs from before a split where the cursor has them. All partitions share these, so
   * advancing them would skip the changes in a closed one.
   */
  private VersionVector keepSharedLogs(VersionVector reached, VersionVector before) {
    Set<ReplicaId> shared = new HashSet<>(before.entries().keySet());
    shared.removeIf(origin -> LogPositions.isOwned(node.layout(), origin));
    for (Part part : parts) {
      part.partition().recent().upTo().entries().keySet().stream()
          .filter(origin -> !part.partition().id().owns(origin))
          .forEach(shared::add);
    }
    Map<ReplicaId, Long> entries = new TreeMap<>(reached.entries());
    shared.forEach(origin -> entries.put(origin, before.get(origin)));
    entries.values().removeIf(lsn -> lsn == 0);
    return VersionVector.of(entries);
  }

  /** Returns the lowest final time; 0 if that of a partition is unknown. */
  long finalTo() {
    long lowest = isComplete() && !parts.isEmpty() ? Long.MAX_VALUE : 0;
    for (Part part : parts) {
      lowest = Math.min(lowest, part.partition().finalTo());
    }
    return lowest;
  }

  /**
   * Asks for finality where it is behind the newest event of any of these partitions. An idle
   * partition would otherwise keep the states of the others from becoming final on the device.
   */
  void requestFinality() {
    if (parts.size() < 2 || !isComplete()) {
      return;
    }
    long newest = parts.stream().mapToLong(part -> part.partition().newestEvent()).max().orElse(0);
    for (Part part : parts) {
      if (part.partition().finalTo() < newest) {
        part.partition().requestFinality();
      }
    }
  }
}
