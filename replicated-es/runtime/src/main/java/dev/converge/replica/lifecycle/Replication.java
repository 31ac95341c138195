package dev.converge.replica.lifecycle;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.SharedResources;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.membership.state.ReplicasHost;
import dev.converge.replica.membership.state.ReplicasSettings;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.peer.LinkSettings;
import dev.converge.replica.peer.PeerLink;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.threads.SerialExecutor;
import dev.converge.replica.threads.TaskGroup;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.LogRow;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A node's replication layer: the peer link and the replica set, on top of the node's journal. It
 * runs as long as the journal is open, independently of any actor system. Thread-safe.
 */
public final class Replication implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Replication.class);
  private static final Duration STOP_LOOP = Duration.ofSeconds(2);
  private static final Duration STOP_READS = Duration.ofSeconds(2);

  private final ReplicaHome home;
  private final NodeClock clock;
  private final CompletableFuture<Throwable> ended;
  private final SharedResources shared;
  private final boolean ownsShared;
  private final SerialExecutor loop;
  private final TaskGroup blocking;
  private final PeerLink link;
  private final Replicas replicas;
  private final Late late = new Late();
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  /** Replicas and link need each other, and the entities need both: these come last. */
  private static final class Late {
    private volatile @Nullable EntitySide entities;
    private volatile @Nullable MembershipSide membership;

    MembershipSide membership() {
      MembershipSide made = membership;
      if (made == null) {
        throw new IllegalStateException("the peer link was started before the replica set");
      }
      return made;
    }
  }

  /** The operations that membership needs from the entities. Must not block. */
  public interface EntitySide {
    /** Signals that an import replaced all stored data, so entities must reload. */
    void imported();

    /** Returns the dots of an entity's locally stored events. */
    CompletionStage<VersionVector> dots(String key);

    /** See {@link ReplicasHost#recover}. */
    CompletionStage<Dot> bring(
        String key, EventRecord former, OriginId origin, @Nullable CausalContext seen);

    /** See {@link ReplicasHost#recover(List)}. */
    CompletionStage<Map<String, List<Dot>>> bring(List<LostWrite> batch);

    /** See {@link ReplicasHost#dependenceOf}. */
    LostWrite.Dependence dependenceOf(String key);
  }

  /**
   * The settings of the peer link and of membership.
   *
   * @param link the settings of the link between nodes
   * @param replicas the settings of the replica set
   */
  public record Settings(LinkSettings link, ReplicasSettings replicas) {
    /** The default settings. */
    public static final Settings DEFAULT =
        new Settings(LinkSettings.DEFAULT, ReplicasSettings.DEFAULT);
  }

  /**
   * Creates the replication layer; call {@link #start} to start it.
   *
   * @param peers the names of the configured peers, which the transport must know
   */
  public Replication(
      ReplicaHome home,
      PeerTransport transport,
      Set<String> peers,
      NodeClock clock,
      Settings settings) {
    this(home, transport, peers, clock, settings, Optional.empty());
  }

  /**
   * Creates the replication layer of a partition, on the node's threads; call {@link #start} to
   * start it.
   *
   * @param peers the replica names of the configured peers, which the transport must know
   */
  public Replication(
      ReplicaHome home,
      PeerTransport transport,
      Set<String> peers,
      NodeClock clock,
      Settings settings,
      SharedResources shared) {
    this(home, transport, peers, clock, settings, Optional.of(shared));
  }

  private Replication(
      ReplicaHome home,
      PeerTransport transport,
      Set<String> peers,
      NodeClock clock,
      Settings settings,
      Optional<SharedResources> given) {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    this.home = home;
    this.clock = clock;
    this.ended = failure;
    this.ownsShared = given.isEmpty();
    this.shared =
        given.orElseGet(
            () -> new SharedResources(PartitionLayout.SINGLE, MemoryBudget.ofHeap(), failure));
    this.loop = shared.loop(home.database().self(), failure);
    this.blocking = shared.io(home.database().self(), failure);
    SecureRandom seeds = new SecureRandom();
    this.link =
        new PeerLink(
            home.database(),
            transport,
            peers,
            new LateMembership(late),
            loop,
            blocking,
            settings.link(),
            new Random(seeds.nextLong()),
            loop::millis,
            clock.wallMillis(),
            shared.links(),
            shared.newTraces());
    this.replicas =
        new Replicas(
            loop,
            blocking,
            home.database(),
            link,
            clock,
            new Host(),
            home.attics(),
            settings.replicas(),
            new Random(seeds.nextLong()));
    late.membership = replicas.side();
    home.database().wentBack().thenRun(replicas::wentBack);
  }

  /**
   * Starts replication. Call it once the entities exist. Blocks on the database.
   *
   * @throws dev.converge.replica.journal.JournalException if the database cannot be read
   */
  public void start(EntitySide entities) {
    start(entities, null);
  }

  /** Starts replication; see {@link Replicas#start(ReplicaId)}. */
  public void start(EntitySide entities, @Nullable ReplicaId lost) {
    late.entities = entities;
    clock.observe(home.database().promise().time());
    replicas.start(lost);
    link.start();
  }

  /** Returns the replica set. */
  public Replicas replicas() {
    return replicas;
  }

  /** Returns the link to the peers. */
  public PeerLink link() {
    return link;
  }

  /** Returns the node's databases. */
  public ReplicaHome home() {
    return home;
  }

  /** Returns the node's clock. */
  public NodeClock clock() {
    return clock;
  }

  /**
   * Completes when this incarnation has ended, or when its database has lost acknowledged commits.
   * The node must then be restarted, so that it starts a new incarnation or recovers the missing
   * data.
   */
  public CompletionStage<Void> over() {
    return over;
  }

  /**
   * Completes if a replication thread fails with an {@link Error}, which leaves its work in an
   * unknown state.
   */
  public CompletionStage<Throwable> ended() {
    return ended;
  }

  SharedResources shared() {
    return shared;
  }

  /** Stops replication, and fails the requests that wait for it. The databases stay open. */
  @Override
  public void close() {
    try {
      replicas.close().toCompletableFuture().get(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      // The next start takes longer: it asks the peers what may be lost here.
    }
    // The loop first: the callbacks of the failed requests must not run beside one of its tasks.
    loop.close();
    if (!loop.awaitIdle(STOP_LOOP)) {
      LOG.warn("timed out waiting for a replication task");
    }
    link.close();
    replicas.failRequests();
    blocking.close();
    if (!blocking.awaitIdle(STOP_READS)) {
      LOG.warn("timed out waiting for the replication of {} to stop", home.database().self());
    }
    if (ownsShared) {
      shared.close();
    }
  }

  private final class Host implements ReplicasHost {
    private EntitySide entities() {
      EntitySide side = late.entities;
      if (side == null) {
        throw new IllegalStateException("the replica set was started before the entities");
      }
      return side;
    }

    @Override
    public void comeBack() {
      over.complete(null);
    }

    @Override
    public long newIncarnation() {
      return home.newIncarnation();
    }

    @Override
    public CompletionStage<ReplicaLog> newJournal(ReplicaId successor) {
      return CompletableFuture.supplyAsync(() -> home.newJournal(successor), blocking);
    }

    @Override
    public void imported() {
      entities().imported();
    }

    @Override
    public void formerRecovered(ReplicaId former) {
      blocking.execute(() -> home.done(former));
    }

    @Override
    public CompletionStage<VersionVector> dots(String key) {
      return entities().dots(key);
    }

    @Override
    public CompletionStage<Dot> recover(
        String key, EventRecord former, OriginId origin, @Nullable CausalContext seen) {
      return entities().bring(key, former, origin, seen);
    }

    @Override
    public CompletionStage<Map<String, List<Dot>>> recover(List<LostWrite> batch) {
      return entities().bring(batch);
    }

    @Override
    public LostWrite.Dependence dependenceOf(String key) {
      return entities().dependenceOf(key);
    }
  }

  private record LateMembership(Late late) implements MembershipSide {
    @Override
    public long epoch() {
      return late.membership().epoch();
    }

    @Override
    public boolean mayStore(ReplicaId origin, long lsn) {
      return late.membership().mayStore(origin, lsn);
    }

    @Override
    public boolean sendsOwnRows() {
      return late.membership().sendsOwnRows();
    }

    @Override
    public boolean pushesTo(ReplicaId peer, long epoch, VersionVector held) {
      return late.membership().pushesTo(peer, epoch, held);
    }

    @Override
    public void waits(LogRow row) {
      late.membership().waits(row);
    }

    @Override
    public void continues(String peer, ReplicaId origin, long lsn) {
      late.membership().continues(peer, origin, lsn);
    }

    @Override
    public void storing() {
      late.membership().storing();
    }

    @Override
    public boolean tells(ReplicaId peer) {
      return late.membership().tells(peer);
    }

    @Override
    public Map<ReplicaId, Promise> promises() {
      return late.membership().promises();
    }

    @Override
    public void greeted(String peer, byte[] greeting) {
      late.membership().greeted(peer, greeting);
    }

    @Override
    public boolean isForeign(String peer) {
      return late.membership().isForeign(peer);
    }

    @Override
    public byte[] greeting() {
      return late.membership().greeting();
    }

    @Override
    public void met(
        String peer,
        ReplicaId replica,
        long epoch,
        VersionVector held,
        Map<ReplicaId, Promise> promises,
        long ownLsn,
        long sameUpTo,
        byte[] greeting) {
      late.membership().met(peer, replica, epoch, held, promises, ownLsn, sameUpTo, greeting);
    }

    @Override
    public void heard(ReplicaId peer, Forms forms) {
      late.membership().heard(peer, forms);
    }

    @Override
    public void lost(String peer) {
      late.membership().lost(peer);
    }

    @Override
    public void told(
        ReplicaId from, long epoch, VersionVector held, Map<ReplicaId, Promise> promises) {
      late.membership().told(from, epoch, held, promises);
    }

    @Override
    public void came(String peer, ReplicaId from, byte[] message) {
      late.membership().came(peer, from, message);
    }

    @Override
    public void stored(List<LogRow> rows) {
      late.membership().stored(rows);
    }
  }
}
