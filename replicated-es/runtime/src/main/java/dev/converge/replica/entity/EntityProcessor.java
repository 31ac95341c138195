package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.memory.Unsettled;
import dev.converge.replica.entity.storage.EntityErrors;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.JournalFold;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The actor of one live entity: takes work, writes its events to the journal, and then responds.
 * {@link LiveEntity} and the engine decide what to write.
 *
 * <p>It stores only local events; the node stores those of other replicas. Both arrive in the
 * {@link Inbox} after their commit, with their positions. No response is sent before the events
 * that it depends on are stored. It writes to the node's log directly, not through Pekko's {@code
 * EventSourcedBehavior}: see replicated-es/DESIGN.md, "The journal".
 *
 * <table>
 * <caption>State transitions</caption>
 * <tr><th>is</th><th>on</th><th>becomes</th></tr>
 * <tr><td>loading</td><td>what was read from the journal</td><td>ready; stopped if a row is
 * damaged</td></tr>
 * <tr><td>ready</td><td>work with events</td><td>storing</td></tr>
 * <tr><td>ready</td><td>a row or command that needs what has left memory</td><td>loading, or ready
 * during a long fold; see {@link Refolder}</td></tr>
 * <tr><td>ready</td><td>a command whose events cannot be folded</td><td>loading</td></tr>
 * <tr><td>ready</td><td>a part of a batch</td><td>held; see {@link HeldEntity}</td></tr>
 * <tr><td>held</td><td>the batch's commit, or its release</td><td>ready, or loading</td></tr>
 * <tr><td>storing</td><td>the commit</td><td>ready, or loading</td></tr>
 * <tr><td>any</td><td>failure of the journal, a damaged row, too many rows</td><td>stopped</td></tr>
 * </table>
 */
final class EntityProcessor<C, E, S> implements Mailbox.Actor {
  private static final Logger LOG = Loggers.of(EntityProcessor.class);

  private final EntityKind<C, E, S> kind;
  private final ReplicatedEntity<C, E, S> entity;
  private final boolean mayReplyFromHandler;
  private final String id;
  private final String key;
  private final EntityHost host;
  private final EntityHandle handle;
  private final ActorState state;
  private final EntityAlarms alarms;
  private final Refolder<S, E> refolder;
  private final PostponedWork postponed;
  private final ChangePublisher<S> publisher;
  private final SnapshotSchedule<S, E> snapshots;

  /** Null while it loads for the first time. */
  private @Nullable LiveEntity<C, E, S> live;

  private boolean stopping;
  private boolean hasStopped;
  private boolean hasLoggedLongFold;

  /** The write in progress, or null. */
  private @Nullable Storing<C, E, S> storing;

  /** The size limit of the next batch; see {@link #reload}. */
  private int batchLimit = Integer.MAX_VALUE;

  private boolean waitsForFrontier;
  private @Nullable Runnable minting;

  /**
   * Work being written, and whether the next command needs a fold of the journal.
   *
   * @param hold the part for which a batch holds the entity; null if the actor writes by itself
   */
  private record Storing<C, E, S>(
      WorkBatch<C, E, S> batch, boolean wantsFold, EntityMsg.@Nullable Hold hold) {}

  private EntityProcessor(
      EntityType<C, E, S> type, String id, EntityHost host, EntityHandle handle, ActorState state) {
    this.entity = type.factory().apply(id);
    this.mayReplyFromHandler = entity.mayReplyFromHandler();
    this.id = id;
    this.key = type.key(id);
    this.host = host;
    this.handle = handle;
    this.state = state;
    this.postponed = new PostponedWork(handle.inbox.capacity);
    this.alarms = new EntityAlarms(key, host);
    this.kind =
        EntityKind.checked(type, entity, host.handlerChecks(type.name()), alarms::mayDiverge);
    state.isWatched = type.escalates();
    EntityStorage<S, E> storage =
        new EntityStorage<>(
            key,
            kind,
            host.log(),
            host.checkpoints(),
            host.optionalSteps(),
            () -> !host.isRefolding(key));
    this.refolder = new Refolder<>(storage, host, handle);
    this.publisher = new ChangePublisher<>(key, state, host);
    this.snapshots = new SnapshotSchedule<>(storage, host);
    refolder.start(List.of(), true);
  }

  private EntityErasedException erased() {
    return EntityErrors.erased(host.log(), key);
  }

  /** Returns the actor of an entity; null if its type's code fails, see {@code state.reason}. */
  static <C, E, S> Mailbox.@Nullable Actor create(
      EntityType<C, E, S> type, String id, EntityHost host, EntityHandle handle, ActorState state) {
    try {
      return new EntityProcessor<>(type, id, host, handle, state);
    } catch (Throwable e) {
      state.reason = EntityAlarms.codeFailed(handle.key, host, e);
      return null;
    }
  }

  @Override
  public boolean receive(EntityMsg message) {
    try {
      switch (message) {
        case EntityMsg.WorkArrived _ -> onWork();
        case EntityMsg.Stored stored -> onStored(stored);
        case EntityMsg.Released released -> onReleased(released.need());
        case EntityMsg.FrontierMoved _ -> onFrontierMoved();
        case EntityMsg.Loaded loaded -> onLoaded(loaded);
        case EntityMsg.FoldIsLong isLong -> onFoldIsLong(isLong.hasManyRows());
        case EntityMsg.CaughtUp caughtUp -> onCaughtUp(caughtUp);
        case EntityMsg.ReadFailed failed -> onReadFailed(failed.error());
        case EntityMsg.Stop _ -> onStop();
        case EntityMsg.Work _ ->
            throw new IllegalArgumentException("work must arrive in the inbox");
      }
    } catch (Throwable e) {
      // An error of the type's code must not reach Pekko's dispatcher, which would end the JVM.
      onReadFailed(e); // an opaque state is rebuilt from the journal within a turn
    }
    return !hasStopped;
  }

  @Override
  public boolean awaitsJournal() {
    // A held entity waits for others, which must be able to start.
    return refolder.isBlocking() || (storing != null && storing.hold() == null);
  }

  @Override
  public void stopped() {
    endMinting();
    state.hasUnfoldedRows = !refolder.isIdle() || (live != null && live.memory().hasDeferred());
    refolder.cancel();
    postponed.returnTo(state);
    host.waitsForFrontier(handle, false);
  }

  private void onReadFailed(Throwable failure) {
    if (failure instanceof JournalFold.TooLargeException) {
      LOG.error("{}", failure.getMessage());
    }
    boolean isStorage =
        failure instanceof JournalException
            || failure instanceof UnreadableException
            || failure instanceof EntityUnavailableException
            || failure instanceof JournalFold.TooLargeException
            || host.log().isErased(key);
    stop(isStorage ? reason(failure) : EntityAlarms.codeFailed(key, host, failure));
  }

  private RuntimeException reason(Throwable failure) {
    return host.log().isErased(key) ? erased() : EntityErrors.unreadable(failure);
  }

  /** Stops this actor. The registry handles the work that remains in the inbox. */
  private void stop(@Nullable RuntimeException why) {
    stopping = true;
    state.reason = why;
    handle.tell(new EntityMsg.Stop());
  }

  @SuppressWarnings("unchecked") // from the storage of this entity
  private void onLoaded(EntityMsg.Loaded loaded) {
    refolder.ended();
    JournalFold<S, E> fold = (JournalFold<S, E>) loaded.fold();
    EntityMemory<S, E> memory = fold.finish();
    snapshots.loaded(fold, live != null);
    if (live == null) {
      live = new LiveEntity<>(kind, id, entity, memory, host.clock(), host::isInSet);
    } else {
      live.replace(memory);
    }
    if (memory.missed() == null) {
      alarms.loaded(memory);
    }
    state.hasChanged = true;
    postponed.returnTo(state);
    // Immediately: a frontier update that came first would release events that a command needs.
    onWork();
  }

  private void onFoldIsLong(boolean hasManyRows) {
    // One merge takes many folds while the late replica is still catching up.
    if (hasManyRows && (!hasLoggedLongFold || live == null)) {
      hasLoggedLongFold = true;
      LOG.info(
          "folding {} in the background; {} requests are waiting",
          key,
          live == null ? "all" : "some");
    }
    refolder.isLong(hasManyRows);
    postponed.returnTo(state);
    onWork();
  }

  @SuppressWarnings("unchecked") // from the storage of this entity
  private void onCaughtUp(EntityMsg.CaughtUp caughtUp) {
    refolder.caughtUp((JournalFold<S, E>) caughtUp.fold());
    if (storing == null && !stopping) {
      refolder.finishIfCaughtUp();
    }
  }

  /** Starts or finishes a fold of the journal if the memory lacks something. */
  private void refoldIfNeeded(EntityMemory<S, E> memory, boolean isWantedByCommand) {
    if (stopping) {
      return;
    }
    if (refolder.isIdle() && (isWantedByCommand || memory.hasDeferred())) {
      refolder.start(memory.deferred().wants(), false);
    } else {
      refolder.finishIfCaughtUp();
    }
  }

  /**
   * Discards the memory if a decision in it needed omitted conflicting events; returns whether it
   * did.
   */
  private boolean reloadIfInexact(LiveEntity<C, E, S> present) {
    RefoldNeed missed = present.memory().missed();
    if (missed != null) {
      LOG.info(
          "reloading {} because a decision needs concurrent events that were evicted"
              + " from memory",
          key);
      discard(List.of(missed));
    }
    return missed != null;
  }

  /** Discards the memory and loads it again; a long fold in progress will do for that. */
  private void discard(List<RefoldNeed> needs) {
    live = null;
    if (refolder.isIdle()) {
      refolder.start(needs, true);
    } else {
      refolder.finishIfCaughtUp();
    }
  }

  /** Decides all waiting work in order, stores it in one batch, and then responds. */
  private void onWork() {
    LiveEntity<C, E, S> present = live;
    if (present == null || refolder.isBlocking() || stopping || storing != null) {
      return;
    }
    if (host.log().isErased(key)) {
      stop(erased());
      return;
    }
    Frontier frontier = host.frontier();
    List<EntityMsg.Work> batch = state.takeWork(handle.inbox);
    if (!takeRows(present) || reloadIfInexact(present)) {
      state.backlog = batch;
      return;
    }
    batch = postponed.admit(batch, present.memory(), !refolder.isIdle(), host::ownFloor);
    WorkBatch<C, E, S> commit = new WorkBatch<>(key, present, publisher);
    boolean wanted = false;
    int size = Math.min(batch.size(), batchLimit);
    if (size < batch.size()) {
      state.backlog = new ArrayList<>(batch.subList(size, batch.size()));
    }
    for (int i = 0; i < size && !wanted; i++) {
      EntityMsg.Work work = batch.get(i);
      if (work instanceof EntityMsg.Hold hold && !hold.response().isDone()) {
        state.backlog = new ArrayList<>(batch.subList(Math.max(1, i), batch.size()));
        if (i == 0) {
          handOver(present, commit, hold);
          return;
        }
        break; // the work before it is committed first
      }
      // A handler that can reply by itself must see only committed events, and follow the earlier
      // replies. Nor may a later command spoil its batch, because it would then reply again.
      boolean runsAlone =
          size > 1
              && mayReplyFromHandler
              && work instanceof EntityMsg.Run run
              && ReplyChannels.mayBeIn(run.command());
      if (runsAlone && i > 0) {
        state.backlog = new ArrayList<>(batch.subList(i, batch.size()));
        break;
      }
      if (minting == null && (work instanceof EntityMsg.Write || work instanceof EntityMsg.Erase)) {
        minting = host.clock().writing();
      }
      wanted = !process(present, commit, work);
      if (present.isSpoiled()) {
        reload(batch, wanted ? Math.max(1, i) : i + 1);
        return;
      }
      if (wanted) {
        state.backlog = new ArrayList<>(batch.subList(i, batch.size()));
      } else if (runsAlone || commit.isFull()) {
        state.backlog = new ArrayList<>(batch.subList(i + 1, batch.size()));
        break;
      }
    }
    batchLimit = wanted ? batchLimit : Integer.MAX_VALUE;
    if (commit.events().isEmpty()) {
      endMinting();
      end(present, commit, frontier, wanted);
      return;
    }
    state.committing = batch.subList(0, batch.size() - state.backlog.size());
    storing = new Storing<>(commit, wanted, null);
    // What arrives meanwhile, including this batch's rows, is handled after the commit.
    handle.inbox.attended();
    Consumer<@Nullable Throwable> span = host.traces().commits(key, commit.followed());
    host.write(key, commit.events())
        .whenComplete((_, error) -> {
          Throwable cause = error == null ? null : Failures.cause(error);
          span.accept(cause);
          handle.tell(new EntityMsg.Stored(cause));
        });
  }

  private void handOver(
      LiveEntity<C, E, S> present, WorkBatch<C, E, S> commit, EntityMsg.Hold hold) {
    batchLimit = Integer.MAX_VALUE;
    storing = new Storing<>(commit, false, hold);
    handle.inbox.attended();
    hold.holder().accept(new HeldEntity<>(present, commit, handle::tell));
  }

  private void onReleased(@Nullable RefoldNeededException need) {
    Storing<C, E, S> held = Objects.requireNonNull(storing);
    LiveEntity<C, E, S> present = Objects.requireNonNull(live);
    boolean wantsFold =
        need != null && awaitsFold(present, Objects.requireNonNull(held.hold()), need);
    if (!present.isSpoiled()) {
      storing = new Storing<>(held.batch(), wantsFold, null);
      onStored(new EntityMsg.Stored(null));
      return;
    }
    storing = null;
    handle.inbox.unattended();
    if (stopping) {
      live = null;
      onStop();
    } else {
      discard(List.of());
    }
  }

  /** Decides a piece of work; returns false if it needs a fold of the journal first. */
  private boolean process(
      LiveEntity<C, E, S> present, WorkBatch<C, E, S> commit, EntityMsg.Work work) {
    try {
      commit.process(work);
      return true;
    } catch (RefoldNeededException e) {
      return !awaitsFold(present, work, e) && process(present, commit, work);
    }
  }

  /**
   * Returns whether work has to wait for a fold of the journal. If no fold can meet its need, it is
   * marked as stale, to be decided again, or else it fails.
   */
  private boolean awaitsFold(
      LiveEntity<C, E, S> present, EntityMsg.Work work, RefoldNeededException need) {
    if (!present.memory().cannotMeet(need.wanted())) {
      refolder.wantedBy(work, need.wanted());
      postponed.arrived(work, present.memory());
      return true;
    }
    if (!(work instanceof EntityMsg.Write write && present.decider().markStale(write.request()))) {
      work.response()
          .completeExceptionally(
              new EntityUnavailableException(
                  "the journal no longer contains the events of "
                      + Keys.shown(key)
                      + " that are concurrent with this write",
                  null));
    }
    return false;
  }

  /**
   * Abandons a batch in which a command's events could not be folded, and loads the entity again.
   * The work before that command is then committed by itself, so that further failing commands
   * cannot delay it indefinitely.
   *
   * @param limit the size of the next batch
   */
  private void reload(List<EntityMsg.Work> batch, int limit) {
    endMinting();
    state.backlog = batch;
    batchLimit = limit;
    discard(List.of());
  }

  private void onStored(EntityMsg.Stored stored) {
    endMinting();
    handle.inbox.unattended();
    Storing<C, E, S> under = storing;
    LiveEntity<C, E, S> present = live;
    storing = null;
    Throwable failure = stored.error();
    if (under == null || present == null) {
      return;
    }
    if (failure != null) {
      state.fenced = failure instanceof FencedException;
      state.reason = reason(failure);
      hasStopped = true;
      return;
    }
    state.committing = List.of();
    Frontier after = host.frontier();
    // The batch's rows are in the inbox by now, with their positions.
    takeRows(present);
    end(present, under.batch(), after, under.wantsFold());
    if (stopping) {
      onStop();
    } else if (live == present && !handle.isOutdated.get()) {
      host.stateReader().stored(kind.type().name(), key, present.memory());
    }
  }

  private void endMinting() {
    if (minting != null) {
      minting.run();
      minting = null;
    }
  }

  private void end(
      LiveEntity<C, E, S> present, WorkBatch<C, E, S> commit, Frontier frontier, boolean wanted) {
    if (!stopping) {
      present.knows(frontier);
    }
    // Before the events that the responses refer to leave memory.
    commit.respond();
    if (present.memory().missed() != null) {
      state.backlog.addAll(0, commit.queries());
      reloadIfInexact(present);
      return;
    }
    if (!stopping) {
      if (commit.hasQueries() || waitsForFrontier) {
        settle(present, frontier);
      } else {
        state.hasChanged = true;
        alarms.reportConflicts(present, !refolder.isIdle());
      }
    }
    // After settling, so that queries see which events are final.
    commit.runQueries();
    watchFrontier();
    trim(present);
    refoldIfNeeded(present.memory(), wanted);
    if (!stopping
        && !refolder.isBlocking()
        && (!handle.inbox.isEmpty() || handle.inbox.hasRows() || !state.backlog.isEmpty())
        && handle.inbox.mustNotify()) {
      handle.tell(new EntityMsg.WorkArrived());
    }
  }

  /** Evicts the events that exceed the entity's share of memory, and reports its size. */
  private void trim(LiveEntity<C, E, S> present) {
    if (stopping) {
      return; // it may lack the positions of its own events
    }
    EntityMemory<S, E> memory = present.memory();
    try {
      if (!refolder.keepsEventsForBatch()) {
        memory.trim(refolder.tailBytes());
        snapshots.trimmed(memory);
      }
    } catch (FoldException e) {
      alarms.folded(e);
    }
    state.weighs(EntityMemory.BASE_BYTES + memory.bytes());
  }

  /** Requests prompt frontier updates while callers wait for finality. */
  private void watchFrontier() {
    boolean waits = !state.waiters.isEmpty() || !state.feeds.isEmpty();
    if (waits != waitsForFrontier) {
      waitsForFrontier = waits;
      state.isWatched = waits || kind.type().escalates();
      state.isAwaited = waits;
      host.waitsForFrontier(handle, waits);
    }
  }

  /**
   * Applies the rows that have arrived.
   *
   * @return whether work can continue
   */
  private boolean takeRows(LiveEntity<C, E, S> present) {
    CommittedRows.Taken taken = handle.inbox.rows.take();
    List<LoggedEvent> rows = taken.rows();
    if (host.log().isErased(key)) {
      takeFormer(present, rows);
      stop(erased());
      return false;
    }
    if (handle.inbox.rows.areOwnLost()) {
      LOG.info("{} received more rows than it can buffer; reloading it from the journal", key);
      stop(null);
      return false;
    }
    try {
      if (!rows.isEmpty()) {
        present.memory().deferDropped(taken.firstDropped(), taken.lastDropped());
        present.take(rows);
        // Before any response, so that its caller finds the entity in the node's status.
        state.parked = present.memory().parked().count();
        if (state.unsettled == null) {
          state.unsettled = present.unsettled();
        }
      }
      return true;
    } catch (UnreadableException e) {
      LOG.error("stopping {}: {}", key, e.getMessage());
      stop(reason(e));
      return false;
    }
  }

  /** Applies the rows committed before the erasure, on which pending responses depend. */
  private void takeFormer(LiveEntity<C, E, S> present, List<LoggedEvent> rows) {
    try {
      present.take(rows.stream().filter(row -> !Erased.shows(row.record())).toList());
    } catch (UnreadableException | WireException e) {
      LOG.debug("ignoring unreadable rows of {} because it is erased", key, e);
    }
  }

  private void onFrontierMoved() {
    handle.isFrontierNotified.set(false);
    LiveEntity<C, E, S> present = live;
    if (present != null && !refolder.isBlocking() && !stopping && storing == null) {
      Frontier frontier = host.frontier();
      if (takeRows(present) && !reloadIfInexact(present)) {
        settle(present, frontier);
        watchFrontier();
        trim(present);
        refoldIfNeeded(present.memory(), false);
      }
    }
  }

  /**
   * Applies the consequences of new rows and of the frontier, once the rows it depends on are taken
   * in.
   *
   * @param frontier read before those rows were taken
   */
  private void settle(LiveEntity<C, E, S> present, Frontier frontier) {
    boolean isPostponed = refolder.keepsEventsForBatch();
    state.hasChanged = isPostponed;
    if (!stopping && !isPostponed) {
      try {
        present.memory().evictLate();
        Unsettled waitsFor = present.unsettled();
        VersionVector retainedAfter = refolder.retainedAfter();
        if (waitsFor != null && waitsFor.isMovedBy(frontier)) {
          present.advance(frontier, host.holdBehind(kind.type(), key), retainedAfter);
        }
        // Otherwise the snapshot could be older than the last one.
        if (retainedAfter == null) {
          snapshots.settled(present.memory(), frontier);
        }
        alarms.reportConflicts(present, !refolder.isIdle());
        state.cameTooLate = present.cameTooLate();
      } catch (FoldException e) {
        alarms.folded(e);
      }
    }
    state.parked = present.memory().parked().count();
    state.unsettled = present.unsettled();
    publisher.changed(present);
    // The frontier may have moved before this status was visible to other threads.
    Frontier now = host.frontier();
    if (!now.equals(frontier)) {
      handle.frontierMoved(now);
    }
  }

  private void onStop() {
    stopping = true;
    if (storing != null) {
      return; // until the outcome of the write is known
    }
    state.clean = true;
    if (live != null && state.reason == null && refolder.isIdle() && !live.memory().hasDeferred()) {
      snapshots.leaves(live.memory());
    }
    hasStopped = true;
  }
}
