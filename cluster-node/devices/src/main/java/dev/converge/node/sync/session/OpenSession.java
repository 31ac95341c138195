package dev.converge.node.sync.session;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.replica.partition.PartitionLayout;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A device's session at this gateway. It has no lock: each of its mutable parts has its own, or is
 * a single atomic value. Thread-safe.
 */
public final class OpenSession {

  private final String id;
  private final Principal who;
  private final DeviceRecord record;
  private final SessionState state;
  private final SessionStatistics activity;
  private final DecidedBatches batches = new DecidedBatches();
  private final HeldWrites held = new HeldWrites();
  private final LastBatch lastBatch = new LastBatch();
  private final SessionHistory history = new SessionHistory();
  private final long since;
  private final GroupComparisons comparisons = new GroupComparisons();
  private final PartitionWaits waits = new PartitionWaits();
  private final ListMemory lists = new ListMemory();

  /** Whether the scopes of the token leave out something that the device wants. */
  private final AtomicBoolean denies = new AtomicBoolean();

  /** How many states of the size that the device was last sent are read together. */
  private final AtomicInteger statesPerRound = new AtomicInteger(8);

  public OpenSession(String id, Principal who, DeviceRecord record, Frame.Hello hello, long now) {
    this.id = id;
    this.who = who;
    this.record = record;
    this.since = now;
    this.activity =
        new SessionStatistics(id, record.hasEnrolled() ? record.by() : who.name(), who, hello, now);
    this.state = new SessionState(hello, activity);
  }

  public String id() {
    return id;
  }

  public Principal who() {
    return who;
  }

  /** Returns the device's entry in the registry as it was when the session began. */
  public DeviceRecord record() {
    return record;
  }

  public SessionStatistics activity() {
    return activity;
  }

  /** Returns the cluster's time at which the session began. */
  public long since() {
    return since;
  }

  public SessionHistory history() {
    return history;
  }

  public SessionState state() {
    return state;
  }

  public GroupComparisons comparisons() {
    return comparisons;
  }

  public ListMemory lists() {
    return lists;
  }

  public PartitionWaits waits() {
    return waits;
  }

  public boolean can(String capability) {
    return hello().can().contains(capability);
  }

  /**
   * Returns whether the client has all of {@link Capabilities#DEVICE}. Otherwise it is a reader,
   * which gets no marks, resets, or problems in place of states, and sees batches in parts.
   */
  public boolean isDevice() {
    return can(Capabilities.HISTORY); // the handshake admits it only with the others
  }

  public boolean hasCode(String type) {
    return state.hasCode(type);
  }

  public int statesPerRound() {
    return statesPerRound.get();
  }

  public void statesPerRound(int states) {
    statesPerRound.set(states);
  }

  public void denies(boolean something) {
    denies.set(something);
  }

  /** Returns the fingerprint of the scopes that this session's cursors carry; 0 for none. */
  public int narrowedBy() {
    return denies.get() ? ScopedFilters.fingerprint(who.scopes()) : 0;
  }

  public LastBatch lastBatch() {
    return lastBatch;
  }

  /** Returns whether what is sent now arrives after all verdicts; only a link keeps the order. */
  public boolean hasSentVerdicts() {
    return state.hasLink() && lastBatch.hasResponded();
  }

  public DecidedBatches batches() {
    return batches;
  }

  /** Returns the estimated heap of the session, without its connection. */
  public long bytes() {
    return with(GatewaySession::bytes) + batches.bytes() + held.bytes();
  }

  public HeldWrites held() {
    return held;
  }

  /** Returns whether the device wants entities of a partition, or was given positions in it. */
  public boolean uses(PartitionLayout layout, int partition) {
    VersionVector given =
        history
            .known()
            .merge(TimedPositions.rowsOf(history.pending()))
            .merge(with(GatewaySession::unsafeRows));
    return LogPositions.byPartition(layout, given).containsKey(partition)
        || with(GatewaySession::want).byPartition(layout).containsKey(partition);
  }

  /** Works like {@link GatewaySession#sent}. */
  public void sent(String key, @Nullable String seen) {
    with(session -> {
      session.sent(key, seen);
      return true;
    });
  }

  public String device() {
    return activity.device();
  }

  public Frame.Hello hello() {
    return state.hello();
  }

  /** Works like {@link SessionState#with}. */
  public <T extends @Nullable Object> T with(Function<GatewaySession, T> use) {
    return state.with(use);
  }

  @Override
  public String toString() {
    return "sync=" + id + " device=" + device();
  }
}
