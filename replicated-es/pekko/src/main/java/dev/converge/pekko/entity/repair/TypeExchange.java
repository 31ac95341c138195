package dev.converge.pekko.entity.repair;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.StoredStates;
import dev.converge.pekko.TypesStatus.Difference;
import dev.converge.pekko.entity.EntityEnvironment;
import dev.converge.pekko.replication.PeerRequests;
import dev.converge.pekko.wire.CborRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members how they define their entity types. Compaction waits until all agree,
 * because it would make the result of one version of the code permanent. Thread-safe.
 */
final class TypeExchange {
  private static final String TOPIC = "entity-types";
  private static final Duration LIMIT = Duration.ofSeconds(2);
  private static final String NOT_HOSTED = "not hosted";

  private final EntityEnvironment parts;
  private final Map<String, String> code = new TreeMap<>();
  private final Map<String, String> settings = new ConcurrentHashMap<>();

  /** Null until the members have been asked. */
  private volatile @Nullable List<Difference> differences;

  /** The definitions by type name, as they are sent and stored. */
  record Definitions(Map<String, String> types) {}

  TypeExchange(EntityEnvironment parts, Collection<EntityType<?, ?, ?>> types) {
    this.parts = parts;
    types.forEach(type -> code.put(type.name(), describe(type)));
    parts
        .peers()
        .handle(
            TOPIC,
            request ->
                CompletableFuture.completedFuture(CborRecords.write(new Definitions(own()))));
  }

  /** Nodes compare this text, so a change to it pauses compaction during a rolling upgrade. */
  private static String describe(EntityType<?, ?, ?> type) {
    return "revision "
        + type.revision()
        + (type.upcasters().isEmpty() ? "" : ", upcasters " + type.upcasters().keySet())
        + StoredStates.fingerprints(type)
        + (type.keepsHistory() ? ", keeps history" : "")
        + (type.isLinearizable() ? ", linearizable" : "");
  }

  /** Adds settings from the node's configuration to the definition of a type. */
  void setSettings(String type, String text) {
    settings.put(type, text);
  }

  /** Returns this node's definitions by type name. */
  Map<String, String> own() {
    Map<String, String> own = new TreeMap<>(code);
    settings.forEach((type, text) -> own.computeIfPresent(type, (name, one) -> one + ", " + text));
    return own;
  }

  /** Asks all members; completes when each has responded or failed to. */
  CompletionStage<Void> refresh() {
    ReplicaSet set = parts.replicas().set();
    if (set == null) {
      differences = null;
      return CompletableFuture.completedFuture(null);
    }
    Set<String> members = new TreeSet<>();
    set.members().stream().map(ReplicaId::name).forEach(members::add);
    members.remove(parts.log().self().name());
    members.removeIf(parts.replicas()::isReleased);
    List<CompletableFuture<List<Difference>>> asked = members.stream().map(this::ask).toList();
    return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
        .thenRun(() -> differences = asked.stream().flatMap(one -> one.join().stream()).toList());
  }

  private CompletableFuture<List<Difference>> ask(String member) {
    PeerRequests peers = parts.peers();
    if (!peers.peers().contains(member)) {
      return CompletableFuture.completedFuture(unknown(member, "it is unreachable"));
    }
    return peers
        .ask(member, TOPIC, new byte[0], LIMIT)
        .thenApply(
            response -> compare(member, CborRecords.read(response, Definitions.class).types()))
        .exceptionally(error -> unknown(member, "it runs an older release, or did not respond"))
        .toCompletableFuture();
  }

  private static List<Difference> unknown(String member, String why) {
    return List.of(new Difference(Difference.ALL, member, "known", "unknown: " + why));
  }

  private List<Difference> compare(String member, Map<String, String> theirs) {
    Map<String, String> own = own();
    Set<String> names = new TreeSet<>(own.keySet());
    names.addAll(theirs.keySet());
    List<Difference> found = new ArrayList<>();
    for (String name : names) {
      String here = own.getOrDefault(name, NOT_HOSTED);
      String there = theirs.getOrDefault(name, NOT_HOSTED);
      if (!here.equals(there)) {
        found.add(new Difference(name, member, here, there));
      }
    }
    return found;
  }

  /** Returns the differences that the last exchange found. */
  List<Difference> differences() {
    List<Difference> last = differences;
    return last == null ? List.of() : last;
  }

  /** Returns whether every member is known to define a type as this node does. */
  boolean isAgreed(String type) {
    List<Difference> last = differences;
    return last != null
        && last.stream()
            .noneMatch(one -> one.type().equals(type) || one.type().equals(Difference.ALL));
  }
}
