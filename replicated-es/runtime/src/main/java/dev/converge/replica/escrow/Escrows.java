package dev.converge.replica.escrow;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.escrow.Distribution;
import dev.converge.entity.internal.escrow.HolderCommand;
import dev.converge.entity.internal.escrow.HolderCommand.Members;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.escrow.EscrowState;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.entity.CommandHook;
import dev.converge.replica.entity.EntityMsg;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.threads.Timeouts;
import dev.converge.replica.wire.LogRow;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One partition's replica as a holder of {@linkplain Escrow escrows}. {@link ShareRequests} gets
 * the units that its commands lack, and {@link ShareKeeper} gives away what it can spare.
 * Thread-safe.
 */
public final class Escrows implements CommandHook {
  /** For the commands whose outcome does not depend on the members. */
  private static final Members ANY_MEMBERS = new Members(Set.of(), null);

  final EntityRuntime runtime;
  final EntityType<EscrowCommand, ?, EscrowState> type;
  final PartitionId partition;
  final ShareRequests requests;
  final ShareKeeper keeper;
  final UpgradedMembers upgraded;

  // See EscrowStatus.
  final LongAdder local = new LongAdder();
  final LongAdder waited = new LongAdder();
  final LongAdder refused = new LongAdder();

  private Escrows(
      EntityRuntime runtime,
      EntityType<EscrowCommand, ?, EscrowState> type,
      PartitionId partition) {
    this.runtime = runtime;
    this.type = type;
    this.partition = partition;
    this.requests = new ShareRequests(this);
    this.keeper = new ShareKeeper(this);
    this.upgraded = new UpgradedMembers(runtime);
  }

  /** Returns null if the runtime does not host the built-in type. */
  @SuppressWarnings("unchecked") // the test identifies the type
  public static @Nullable Escrows of(EntityRuntime runtime, PartitionId partition) {
    EntityType<?, ?, ?> type = runtime.types().get(Escrow.TYPE.name());
    return type != null && Escrow.is(type)
        ? new Escrows(runtime, (EntityType<EscrowCommand, ?, EscrowState>) type, partition)
        : null;
  }

  public static EscrowStatus statusOf(EntityRuntime runtime) {
    return runtime.commandHook() instanceof Escrows it
        ? new EscrowStatus(it.keeper.oversold(), it.local.sum(), it.waited.sum(), it.refused.sum())
        : EscrowStatus.NONE;
  }

  @Override
  public boolean covers(EntityType<?, ?, ?> other) {
    return Escrow.is(other);
  }

  @Override
  public <T> CompletionStage<T> around(
      IntPredicate isCovered, Function<Call, CompletionStage<T>> attempt) {
    return Sale.run(this, isCovered, attempt::apply);
  }

  @Override
  public Predicate<EntityAnswer<?>> runsAtOnce(Object command) {
    if (!(command instanceof EscrowCommand.Take take)) {
      return _ -> command instanceof EscrowCommand.Add || command instanceof EscrowCommand.Return;
    }
    // The command gets this final time or a later one, at which no fewer units can be sold.
    long finalTime = finalTime();
    return entity ->
        distribution(entity.state(), entity.version(), finalTime).canSell(take.amount());
  }

  private Distribution distribution(Object state, VersionVector version, long finalTime) {
    ReplicaId self = runtime.self();
    return Distribution.of((EscrowState) state, version, holder(self), self.name(), finalTime);
  }

  @Override
  public @Nullable Object hold(Object prepared, String name) {
    if (!(prepared instanceof HolderCommand.AtNode at)) {
      return null; // its entity refuses it
    } else if (at.device() == null && at.command() instanceof EscrowCommand.Take take) {
      return internal(new HolderCommand.Hold(name, take), knownMembers());
    } else if (at.device() == null
        ? HolderCommand.unitsOf(at.command()) > 0
        : at.command() instanceof EscrowCommand.Acquire) {
      throw new CommandRefusedException(
          "a batch with a linearizable part can spend a node's units only with take; send this command on its own");
    }
    return null;
  }

  @Override
  public Object settlement(String name, boolean isApplied) {
    return internal(new HolderCommand.Settle(name, isApplied), ANY_MEMBERS);
  }

  private EscrowCommand internal(HolderCommand command, Members members) {
    ReplicaId self = runtime.self();
    return new HolderCommand.AtNode(
        holder(self), self.name(), null, false, finalTime(), members, command);
  }

  @Override
  public void start() {
    requests.serve();
  }

  @Override
  public void tick() {
    keeper.tick();
    var _ = upgraded.outdated(); // remembers them before the node is isolated
  }

  @Override
  public void committed(List<LogRow> rows) {
    keeper.committed(rows);
  }

  @Override
  public void reloaded() {
    keeper.rescan();
  }

  /** A node keeps its shares in its next incarnation, which first recovers what it had sold. */
  String holder(ReplicaId replica) {
    return Escrow.node(partition.nodeName(replica.name()));
  }

  /** Returns the replica names of the peers with which units can move now, by holder. */
  Map<String, String> peers() {
    Map<String, String> peers = new TreeMap<>();
    ReplicaSet active = runtime.parts().replicas().activeSet();
    if (active != null && active.members().contains(runtime.self())) {
      active.members().forEach(member -> peers.put(holder(member), member.name()));
      peers.values().retainAll(runtime.parts().peers().peers());
    }
    return peers;
  }

  /** Returns the members of the replica set as holders; empty before this node is in one. */
  Set<String> members() {
    ReplicaSet set = runtime.parts().replicas().set();
    return set == null
        ? Set.of()
        : set.members().stream().map(this::holder).collect(Collectors.toSet());
  }

  /** Returns whether an active member is reconnecting, and so will soon be among the peers. */
  boolean expectsPeer() {
    ReplicaSet active = runtime.parts().replicas().activeSet();
    return active != null
        && active.members().stream()
            .anyMatch(member -> runtime.parts().peers().isReconnecting(member.name()));
  }

  /**
   * Returns those of the {@link #peers} that could spend a gift, because they host the built-in
   * type.
   */
  Set<String> sellers() {
    Map<String, String> sellers = peers();
    sellers.values().removeIf(peer -> runtime.options().builtIn(peer, type.name()) == null);
    return sellers.keySet();
  }

  /** Returns whether all nodes that finality needs are reachable. */
  boolean canFinalize() {
    ReplicaSet active = runtime.parts().replicas().activeSet();
    return active == null || peers().size() == active.members().size() - 1;
  }

  /**
   * Adds to a command who sends and runs it.
   *
   * @throws CommandRefusedException if it would spend the share of another holder
   * @throws EntityUnavailableException if it would spend units that this node may have sold
   */
  EscrowCommand atNode(String id, EscrowCommand command, RunOptions options) {
    if (command instanceof EscrowCommand.Reclaim reclaim) {
      requireNoMember(reclaim.holder());
    }
    String device = deviceOf(options);
    boolean spends =
        command instanceof EscrowCommand.Acquire
            || command instanceof HolderCommand.Distribute
            || (device == null && HolderCommand.unitsOf(command) > 0);
    if (spends && runtime.parts().replicas().hasUnrecovered(type.key(id))) {
      throw new EntityUnavailableException(
          "this node may have sold its share of the escrow '%s' in writes that it cannot recover; use another node, and see the alarm 'unrecovered'"
              .formatted(id),
          null);
    }
    return new HolderCommand.AtNode(
        holder(runtime.self()),
        runtime.self().name(),
        device,
        options.request() != null,
        finalTime(),
        command instanceof EscrowCommand.Take ? ANY_MEMBERS : knownMembers(),
        command);
  }

  /**
   * Returns the author as a holder if it is a device. Only the gateway numbers requests under the
   * names of their author and its run, and for an escrow only those of enrolled devices.
   */
  private static @Nullable String deviceOf(RunOptions options) {
    String author = options.author();
    String run = author == null || options.request() == null ? null : options.request().author();
    return author != null && run != null && run.startsWith("~" + author + ".")
        ? Escrow.device(author)
        : null;
  }

  private Members knownMembers() {
    Set<String> holders = new HashSet<>(members());
    holders.add(holder(runtime.self()));
    String outdated = upgraded.outdated();
    return new Members(holders, outdated == null ? null : partition.nodeName(outdated));
  }

  private void requireNoMember(String holder) {
    Set<String> members = members();
    if (holder.startsWith(Escrow.node("")) && (members.isEmpty() || members.contains(holder))) {
      throw new CommandRefusedException(
          holder + " may still sell its share; retire that node before you reclaim the share");
    }
  }

  /** An entity has all events up to this time before it gets a message that is sent afterwards. */
  long finalTime() {
    return runtime.frontier().finalTime().packed();
  }

  /** Reads an entity as this node sees it. */
  CompletionStage<Distribution> view(String id) {
    long finalTime = finalTime();
    CompletableFuture<Distribution> view = new CompletableFuture<>();
    runtime
        .coldReads()
        .read(
            type,
            type.key(id),
            new EntityMsg.Query<>(
                live -> distribution(live.state(), live.version(), finalTime), view));
    return Timeouts.within(runtime.settings().askTimeout(), view);
  }

  CompletionStage<EntityAnswer<EscrowState>> distribute(String id, HolderCommand.Distribute how) {
    return new LocalRef<>(runtime, partition, type, id).run(how);
  }
}
