package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.Confirmations;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.state.PeerSets;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.membership.state.SetName;
import dev.converge.replica.replication.LinkSide;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The remedy for {@linkplain PeerSets foreign peers}: one side ends its incarnation, and the next
 * one joins the other set and recovers the writes. A lone replica without data does that by itself.
 *
 * <p>A replica first asks a node of the other set whether that stays, and says no to the same
 * request from then on. Two sets therefore never leave for each other. Runs on the loop.
 */
final class SetMove {
  /** The name of the stored set that the next incarnation is to join. */
  static final String STATE = "left-set";

  private static final int FORMAT_VERSION = 1;
  private static final Logger LOG = Loggers.of(SetMove.class);

  private final MembershipContext context;
  private final PeerSets sets;
  private final Supplier<@Nullable Member> member;
  private final Confirmations confirmations;
  private final Runnable end;
  private final long startedAt;
  private final Set<String> logged = new HashSet<>();
  private boolean hasFormerLogs;
  private boolean isLeaving;

  /** Creates the remedy; {@code end} ends this incarnation. */
  SetMove(
      MembershipContext context,
      PeerSets sets,
      Supplier<@Nullable Member> member,
      Confirmations confirmations,
      Runnable end) {
    this.context = context;
    this.sets = sets;
    this.member = member;
    this.confirmations = confirmations;
    this.end = end;
    this.startedAt = context.nanos();
  }

  /** Reads where the former incarnations were; blocks on the databases. */
  void load(List<ReplicaLog> formerLogs) {
    hasFormerLogs = !formerLogs.isEmpty();
    for (ReplicaLog former : formerLogs) {
      Membership.Durable stored = Epochs.storedIn(former);
      SetName destination = destinationIn(former);
      if (stored != null || destination.exists()) {
        sets.comesFrom(stored == null ? sets.own() : SetName.of(stored), destination);
      }
    }
    if (destinationIn(context.log).exists() && !Replicas.isOver(context.log)) {
      context.log.putState(STATE, encode(SetName.NONE)); // a crash has interrupted the move
    }
    context.link.onAsk(LinkSide.BETWEEN_SETS, (_, _) -> stays());
  }

  private CompletionStage<byte[]> stays() {
    return isLeaving || context.isOver() || member.get() == null
        ? CompletableFuture.failedFuture(
            new MembershipException("it is leaving its own replica set"))
        : CompletableFuture.completedFuture(new byte[0]);
  }

  /** Logs new foreign peers, and moves a replica without data; call it periodically. */
  void tick() {
    List<String> notes = notes();
    logged.retainAll(notes);
    notes.stream().filter(logged::add).forEach(LOG::error);
    // Two such replicas refuse each other if they ask at the same moment.
    if (sets.isSplit() && !isLeaving && isEmpty() && context.random.nextBoolean()) {
      Map<String, SetName> withData = sets.configuredForeign();
      withData.keySet().removeIf(peer -> !hasData(peer));
      if (!withData.isEmpty()) {
        leave(withData, this::isEmpty, new CompletableFuture<>());
      } else if (context.nanos() - startedAt > context.settings.grace().toNanos()) {
        // Not at once: two empty nodes that have merged would no longer join a third with data.
        leave(sets.configuredForeign(), this::isEmpty, new CompletableFuture<>());
      }
    }
  }

  private boolean hasData(String peer) {
    return context
        .link
        .replicaOf(peer)
        .filter(it -> !confirmations.heldBy(it).isEmpty())
        .isPresent();
  }

  private boolean isEmpty() {
    Member now = member.get();
    return now != null
        && now.set().epoch() == 0
        && now.isAlone()
        && !now.proposals().hasRequests()
        && !hasFormerLogs
        && context.log.held().isEmpty();
  }

  /** Returns whether {@code rejoin} moves this replica, instead of renewing it in its own set. */
  boolean isWanted() {
    Map<String, SetName> foreign = sets.configuredForeign();
    Member now = member.get();
    if (foreign.isEmpty() || now == null) {
      return !foreign.isEmpty() && !sets.home().exists();
    }
    SetName other = PeerSets.best(foreign.values());
    return sets.remaining(now.set().voters()) <= Collections.frequency(foreign.values(), other)
        || (other.replaces(sets.own()) && now.set().voters().stream().noneMatch(this::isReached));
  }

  private boolean isReached(ReplicaId replica) {
    return context.link.isReachable(replica.name()) && !sets.isForeign(replica.name());
  }

  /** Carries out a move that {@link #isWanted}. */
  void rejoin(CompletableFuture<Void> done) {
    leave(sets.configuredForeign(), this::isWanted, done);
  }

  /** Ends this incarnation if the set of these peers stays, and the condition still holds then. */
  private void leave(
      Map<String, SetName> foreign, BooleanSupplier condition, CompletableFuture<Void> done) {
    Map<String, SetName> reachable = new TreeMap<>(foreign);
    reachable.keySet().removeIf(peer -> !context.link.isReachable(peer));
    if (reachable.isEmpty() || isLeaving) {
      done.completeExceptionally(
          refusal(isLeaving ? "it is moving already" : "it cannot reach " + foreign.keySet()));
      return;
    }
    isLeaving = true;
    SetName destination = PeerSets.best(reachable.values());
    reachable.values().removeIf(set -> !set.equals(destination));
    String peer = List.copyOf(reachable.keySet()).get(context.random.nextInt(reachable.size()));
    context.then(
        context.link.ask(peer, LinkSide.BETWEEN_SETS, new byte[0], context.settings.patience()),
        _ -> store(destination, condition, done),
        error -> fail(peer + " did not agree (" + error.getMessage() + ")", done));
  }

  private void store(SetName destination, BooleanSupplier condition, CompletableFuture<Void> done) {
    if (!condition.getAsBoolean()) {
      fail("the replica sets have changed meanwhile", done);
      return;
    }
    LOG.info(
        "{} is leaving its replica set to join the one founded by {}", context.self(), destination);
    context.then(
        context.log.putState(STATE, encode(destination)),
        _ -> {
          end.run();
          done.complete(null);
        },
        error -> fail("its journal cannot commit (" + error.getMessage() + ")", done));
  }

  private void fail(String cause, CompletableFuture<Void> done) {
    isLeaving = false;
    done.completeExceptionally(refusal(cause));
  }

  private MembershipException refusal(String cause) {
    return new MembershipException(
        "%s cannot move to the replica set of its peers: %s. Nothing was changed; check the status, and retry"
            .formatted(context.self(), cause));
  }

  /** Returns why writes are refused, if a restore has left this replica's set no majority. */
  @Nullable String refusesWrites() {
    Member now = member.get();
    if (!sets.isSplit() || now == null) {
      return null;
    }
    ReplicaSet set = now.set();
    boolean isReplaced =
        sets.remaining(set.voters()) < set.majority()
            && sets.configuredForeign().values().stream().anyMatch(it -> it.replaces(sets.own()));
    return isReplaced
        ? "the cluster was restored from a backup without this node, whose data is outdated;"
            + " run 'converge rejoin' on it, or start it with an empty data directory"
        : null;
  }

  /** Describes the foreign peers and the remedy for operators. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    // A joiner that has found its set leaves the alarm to the members.
    if (member.get() != null || !sets.home().exists()) {
      Set<String> blocking = sets.configuredForeign().keySet();
      sets.foreign()
          .forEach((peer, set) -> {
            if (blocking.contains(peer) || context.link.isReachable(peer)) {
              notes.add(note(peer, set, blocking.contains(peer)));
            }
          });
    }
    return notes;
  }

  private String note(String peer, SetName set, boolean isConfigured) {
    String where =
        !isConfigured || !isWanted()
            ? "'converge rejoin' on " + peer
            : sets.own().replaces(set)
                ? "'converge rejoin' on %s, or, to give up the restore, %s"
                    .formatted(peer, ReplicasStatus.REJOIN_HERE)
                : set.replaces(sets.own())
                    ? ReplicasStatus.REJOIN_HERE
                    : "%s, or on %s if that has less data"
                        .formatted(ReplicasStatus.REJOIN_HERE, peer);
    return "%s%s, founded by %s; this node's was founded by %s. They exchange no data%s. To merge them, run %s. If they are separate clusters, correct converge.peers"
        .formatted(
            peer,
            ReplicasStatus.FOREIGN,
            set,
            sets.own(),
            isConfigured ? ", and this node confirms no final or majority write" : "",
            where);
  }

  private static SetName destinationIn(ReplicaLog log) {
    return log.state(STATE).map(SetMove::decode).orElse(SetName.NONE);
  }

  static byte[] encode(SetName destination) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.replicas(destination.first()));
  }

  static SetName decode(byte[] bytes) {
    return VersionedReader.read(
        "the move to another replica set", FORMAT_VERSION, bytes, in -> new SetName(in.replicas()));
  }
}
