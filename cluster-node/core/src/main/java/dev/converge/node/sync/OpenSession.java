package dev.converge.node.sync;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.node.security.access.Principal;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A {@link GatewaySession} with its lock, and with those who wait for its news. Thread-safe. */
final class OpenSession {
  private static final long WRITE_WAIT_MILLIS = 250;

  /** A device has one poll, and for a moment the one that it has given up. */
  private static final int MAX_POLLS = 4;

  /** See {@link #needsNewToken}. */
  private static final long TOKEN_AGE_MILLIS = 10_000;

  private final String id;
  private final Principal who;
  private final DeviceRecord record;
  private final GatewaySession session;
  private final Activity activity;
  private final DecidedBatches batches = new DecidedBatches();
  private final SessionHistory history = new SessionHistory();
  private final long since;
  private @Nullable Comparisons comparisons;

  /** A bit for each partition in which somebody waits for a majority to have the writes. */
  private long watched;

  /** When a partition that the device wants was first found closed; 0 for never. */
  private long outageSince;

  private final List<CompletableFuture<Void>> polls = new ArrayList<>(1);

  /** Rooms that have changed since the device was told, and whether it was evicted from them. */
  private final Map<String, Boolean> changedRooms = new LinkedHashMap<>();

  /** The socket or stream that pushes for this session. */
  private @Nullable SyncLink link;

  private Frame.@Nullable Problem end;

  /** Whether the scopes of the token leave out something that the device wants. */
  private volatile boolean denies;

  /** Completes when the device's last batch has been answered. */
  private volatile CompletableFuture<Void> written = CompletableFuture.allOf();

  /** How many states of the size that the device was last sent are read together. */
  private volatile int statesPerRound = 8;

  OpenSession(String id, Principal who, DeviceRecord record, Frame.Hello hello, long now) {
    this.id = id;
    this.who = who;
    this.record = record;
    this.since = now;
    this.session = new GatewaySession(hello);
    this.activity =
        new Activity(id, record.isEnrolled() ? record.by() : who.name(), who, hello, now);
  }

  String id() {
    return id;
  }

  Principal who() {
    return who;
  }

  /** Returns the device's entry in the registry as it was when the session began. */
  DeviceRecord record() {
    return record;
  }

  Activity activity() {
    return activity;
  }

  /** Returns the cluster's time at which the session began. */
  long since() {
    return since;
  }

  SessionHistory history() {
    return history;
  }

  synchronized Comparisons comparisons() {
    if (comparisons == null) {
      comparisons = new Comparisons();
    }
    return comparisons;
  }

  boolean can(String capability) {
    return hello().can().contains(capability);
  }

  synchronized boolean hasCode(String type) {
    return session.hasCode(type);
  }

  int statesPerRound() {
    return statesPerRound;
  }

  void statesPerRound(int states) {
    statesPerRound = states;
  }

  void denies(boolean something) {
    denies = something;
  }

  /**
   * Returns whether the device should reconnect, in case its application has a token with wider
   * scopes by now. A client of release 2 does not notice denials, so it would never do so itself.
   */
  boolean needsNewToken(long now) {
    return denies
        && now - since >= TOKEN_AGE_MILLIS
        && !can(Capabilities.PROBLEMS)
        && !DeviceRecord.isReader(device(), who);
  }

  /** Returns {@link Checkpoint#scopes} for the checkpoints of this session. */
  int narrowedBy() {
    return denies ? Scoped.fingerprint(who.scopes()) : 0;
  }

  void writing(CompletableFuture<Void> answered) {
    written = answered;
  }

  /** Completes when the device's last batch has been answered, or after a moment. */
  CompletionStage<Void> afterWrites() {
    return written.copy().completeOnTimeout(null, WRITE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Tells whether what is sent now arrives after all verdicts; only a link keeps the order. */
  boolean hasSentVerdicts() {
    return hasLink() && written.isDone();
  }

  DecidedBatches batches() {
    return batches;
  }

  /** Returns the estimated heap of the session, without its connection. */
  long bytes() {
    return with(GatewaySession::bytes) + batches.bytes();
  }

  /** Returns false if somebody already waits for a majority to have the writes to a partition. */
  synchronized boolean startWatching(int partition) {
    long before = watched;
    watched |= 1L << partition;
    return watched != before;
  }

  synchronized void stopWatching(int partition) {
    watched &= ~(1L << partition);
  }

  /** Notes that a wanted partition is closed. Returns true each time that has lasted so long. */
  synchronized boolean hasWaitedForPartition(long millis, long now) {
    boolean isOver = outageSince != 0 && now - outageSince >= millis;
    if (isOver || outageSince == 0) {
      outageSince = now;
    }
    return isOver;
  }

  /** Returns whether the device wants entities of a partition, or was given positions in it. */
  boolean uses(PartitionLayout layout, int partition) {
    VersionVector given =
        history
            .known()
            .merge(Stamp.rowsOf(history.pending()))
            .merge(with(GatewaySession::unsafeRows));
    return Logs.byPartition(layout, given).containsKey(partition)
        || with(GatewaySession::want).byPartition(layout).containsKey(partition);
  }

  String device() {
    return activity.device();
  }

  synchronized Frame.Hello hello() {
    return session.hello();
  }

  /** Replaces what the device wants, and wakes the polls for what it wanted before. */
  void hello(Frame.Hello again, long now) {
    List<CompletableFuture<Void>> woken;
    synchronized (this) {
      session.hello(again);
      activity.hello(again, now);
      woken = List.copyOf(polls);
    }
    woken.forEach(poll -> poll.complete(null));
  }

  /** Tells whether a hello has come since {@code want} was read. */
  @SuppressWarnings("ReferenceEquality") // each hello makes a new one
  synchronized boolean hasReplaced(Wanted want) {
    return session.want() != want;
  }

  synchronized <T extends @Nullable Object> T with(Function<GatewaySession, T> use) {
    return use.apply(session);
  }

  synchronized void decided(List<Verdict> verdicts) {
    session.decided(verdicts);
    activity.decided(verdicts);
  }

  /** Notes that a majority has these rows. */
  void safe(SessionToken rows) {
    announce(() -> session.safe(rows));
  }

  void roomChanged(String room) {
    announce(() -> changedRooms.putIfAbsent(room, false));
  }

  void evicted(String room) {
    announce(() -> changedRooms.put(room, true));
  }

  /** Withdraws the notice of an eviction, as the device has joined again. */
  synchronized void joined(String room) {
    changedRooms.remove(room, true);
  }

  synchronized Map<String, Boolean> takeChangedRooms() {
    Map<String, Boolean> rooms = new LinkedHashMap<>(changedRooms);
    changedRooms.clear();
    return rooms;
  }

  /** Ends the session, and tells the device why if it is listening. */
  void end(Frame.Problem why) {
    // In one step: a poll that saw only the disconnection would return without the reason.
    announce(
        () -> {
          end = why;
          activity.disconnected();
        });
  }

  synchronized Frame.@Nullable Problem end() {
    return end;
  }

  synchronized boolean hasLink() {
    return link != null;
  }

  synchronized void attach(SyncLink to, String transport) {
    link = to;
    activity.connected(transport);
  }

  /** Returns false if the session has moved to another link. */
  boolean detach(SyncLink from) {
    synchronized (this) {
      if (link != from) {
        return false;
      }
      link = null;
    }
    announce(activity::disconnected); // a waiting poll would hold the socket's memory
    return true;
  }

  private void announce(Runnable change) {
    List<CompletableFuture<Void>> woken;
    SyncLink pushing;
    synchronized (this) {
      change.run();
      woken = hasNews() ? List.copyOf(polls) : List.of();
      pushing = link;
    }
    if (pushing != null) {
      pushing.wake();
    }
    woken.forEach(poll -> poll.complete(null));
  }

  /** Tells whether a waiting {@code got} is to be answered although no state has changed. */
  synchronized boolean hasNews() {
    return end != null
        || activity.isDisconnected()
        || session.hasNews()
        || (link == null && !changedRooms.isEmpty());
  }

  /**
   * Completes {@code poll} when there is news, or when later ones displace it; to be {@linkplain
   * #forget forgotten} afterwards.
   */
  void wakeOnNews(CompletableFuture<Void> poll) {
    announce(() -> polls.add(poll));
    CompletableFuture<Void> displaced;
    synchronized (this) {
      displaced = polls.size() > MAX_POLLS ? polls.remove(0) : null;
    }
    if (displaced != null) {
      displaced.complete(null);
    }
  }

  /** Returns false if the poll was displaced, and must not wait again. */
  synchronized boolean forget(CompletableFuture<Void> poll) {
    return polls.removeIf(other -> other == poll);
  }

  @Override
  public String toString() {
    return "sync=" + id + " device=" + device();
  }
}
