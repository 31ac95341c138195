package dev.converge.replica.entity.repair;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.types.ReplaceableStates;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.TypesStatus.Difference;
import dev.converge.replica.entity.EntityEnvironment;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.LinearizableOptions;
import dev.converge.replica.replication.PeerRequests;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.wire.CborRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members how they define their entity types. Compaction waits until all agree,
 * because it would make the result of one version of the code permanent. Commands wait only for the
 * {@link LinearizableOptions}. Thread-safe.
 */
final class TypeExchange {
  private static final String TOPIC = "entity-types";
  private static final Duration LIMIT = Duration.ofSeconds(2);
  private static final int DIGEST_DIGITS = 24;
  private static final String NOT_HOSTED = LinearizableOptions.NOT_HOSTED;

  /** After its start, a replica looks so often for new peers. Later ones wait for a refresh. */
  private static final int ANNOUNCEMENTS = 100;

  private static final Duration ANNOUNCEMENT_PAUSE = Duration.ofMillis(100);

  private final EntityEnvironment parts;
  private final LinearizableOptions options;
  private final Set<String> beingAsked = ConcurrentHashMap.newKeySet();
  private final Map<String, String> code = new TreeMap<>();
  private final Map<String, String> settings = new ConcurrentHashMap<>();

  /** The last completed exchange with each member. */
  private final Map<String, Exchange> exchanges = new ConcurrentHashMap<>();

  /** Null until the members have been asked. */
  private volatile @Nullable List<Difference> differences;

  /** The definitions by type name, as they are sent and stored. */
  record Definitions(Map<String, String> types) {}

  /**
   * A request, from which its receiver learns of a restart with other types at once.
   *
   * @param member empty if the receiver has been told the sender's types already
   * @param known the digest of the receiver's last response; the next is empty if it is the same
   */
  record Request(String member, Map<String, String> types, @Nullable String known) {}

  private record Exchange(Map<String, String> told, Map<String, String> heard, String digest) {}

  TypeExchange(EntityRuntime runtime) {
    this.parts = runtime.parts();
    this.options = runtime.options();
    runtime.types().values().forEach(type -> code.put(type.name(), describe(type, runtime)));
    runtime
        .lifetimes()
        .forEach(
            (type, it) -> code.computeIfPresent(type, (_, one) -> one + ", " + it.description()));
    parts.peers().handle(TOPIC, this::respond);
    options.askWith(this::askOnce);
    announce(runtime, ANNOUNCEMENTS);
  }

  private CompletionStage<byte[]> respond(byte[] bytes) {
    Request request = CborRecords.readPartial(bytes, Request.class);
    if (isPeer(request.member())) {
      options.heard(request.member(), request.types());
    }
    byte[] response = CborRecords.write(new Definitions(own()));
    boolean isKnown = digest(response).equals(request.known());
    return CompletableFuture.completedFuture(isKnown ? new byte[0] : response);
  }

  private static String digest(byte[] response) {
    return Sha256.hex(response).substring(0, DIGEST_DIGITS);
  }

  private boolean isPeer(String name) {
    ReplicaSet set = parts.replicas().set();
    return parts.peers().peers().contains(name)
        || (set != null && set.members().stream().anyMatch(it -> it.name().equals(name)));
  }

  private void announce(EntityRuntime runtime, int times) {
    if (times > 0 && !runtime.isStopping()) {
      parts.peers().peers().stream().filter(it -> !options.hasHeard(it)).forEach(this::askOnce);
      Scheduler.on(runtime.executor())
          .later(ANNOUNCEMENT_PAUSE, () -> announce(runtime, times - 1));
    }
  }

  private void askOnce(String member) {
    if (beingAsked.add(member)) {
      ask(member).whenComplete((_, _) -> beingAsked.remove(member));
    }
  }

  /** Nodes compare this text, so a change to it pauses compaction during a rolling upgrade. */
  private static String describe(EntityType<?, ?, ?> type, EntityRuntime runtime) {
    return "revision "
        + type.revision()
        + (type.upcasters().isEmpty() ? "" : ", upcasters " + type.upcasters().keySet())
        + StoredStates.fingerprints(type)
        + (type.states() != null && runtime.keepsHistory(type) ? ", keeps history" : "")
        + (type.isLinearizable() ? ", " + LinearizableOptions.OPTION : "")
        + (type.states() instanceof ReplaceableStates ? builtIn(type) : "");
  }

  private static String builtIn(EntityType<?, ?, ?> type) {
    int version = type.events().newestVersion();
    return LinearizableOptions.BUILT_IN
        + (version > 1 ? LinearizableOptions.EVENT_VERSION + version : "");
  }

  /** Adds settings from the node's configuration to the definition of a type. */
  void setSettings(String type, String text) {
    settings.put(type, text);
  }

  /** Returns this node's definitions by type name. */
  Map<String, String> own() {
    Map<String, String> own = new TreeMap<>(code);
    settings.forEach((type, text) -> own.computeIfPresent(type, (_, one) -> one + ", " + text));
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
    // A member that restarts asks by itself, so it need not be told the same again.
    Map<String, String> own = own();
    Exchange last = exchanges.get(member);
    String known = last == null ? null : last.digest();
    Request request =
        last != null && own.equals(last.told())
            ? new Request("", Map.of(), known)
            : new Request(parts.log().self().name(), own, known);
    return peers
        .ask(member, TOPIC, CborRecords.write(request), LIMIT)
        .thenApply(response -> {
          Exchange next =
              last != null && response.length == 0
                  ? new Exchange(own, last.heard(), last.digest())
                  : new Exchange(
                      own, CborRecords.read(response, Definitions.class).types(), digest(response));
          exchanges.put(member, next);
          return compare(member, next.heard());
        })
        .exceptionally(_ -> unknown(member, "it did not respond"))
        .toCompletableFuture();
  }

  private static List<Difference> unknown(String member, String why) {
    return List.of(new Difference(Difference.ALL, member, "known", "unknown: " + why));
  }

  private List<Difference> compare(String member, Map<String, String> theirs) {
    options.heard(member, theirs);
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

  /**
   * Returns the differences that the last exchange found, and all for which commands are refused.
   */
  List<Difference> differences() {
    List<Difference> all = new ArrayList<>(Objects.requireNonNullElse(differences, List.of()));
    all.removeIf(it ->
        LinearizableOptions.isMismatch(it) && !options.differing(it.type()).contains(it.node()));
    own()
        .forEach((type, here) ->
            options.differing(type).forEach(member -> addMismatch(all, type, member, here)));
    return all;
  }

  /** Adds what is known from before the member became unreachable, or from its own request. */
  private static void addMismatch(List<Difference> all, String type, String member, String here) {
    all.removeIf(it ->
        it.type().equals(type) && it.node().equals(member) && !LinearizableOptions.isMismatch(it));
    if (all.stream().noneMatch(it -> it.type().equals(type) && it.node().equals(member))) {
      all.add(new Difference(type, member, here, LinearizableOptions.oppositeOf(here)));
    }
  }

  /** Returns whether every member is known to define a type as this node does. */
  boolean isAgreed(String type) {
    List<Difference> last = differences;
    return last != null
        && last.stream()
            .noneMatch(one -> one.type().equals(type) || one.type().equals(Difference.ALL));
  }
}
