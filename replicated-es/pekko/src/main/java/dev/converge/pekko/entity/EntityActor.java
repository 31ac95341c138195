package dev.converge.pekko.entity;

import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCode;
import dev.converge.engine.replica.TailNeededException;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.journal.DamagedRowException;
import dev.converge.pekko.journal.FencedException;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.wire.Erased;
import dev.converge.pekko.wire.LoggedEvent;
import dev.converge.pekko.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One live entity: work in, journal writes out, then answers. What to write and what it means is
 * {@link LiveEntity}'s and the engine's business.
 *
 * <p>It stores own events only. Others' are stored by the node, and come through the {@link Inbox}
 * when they are, as do its own, with their places. Nothing is answered before what it rests on is
 * stored. It writes to the node's log by itself, not by Pekko's {@code EventSourcedBehavior}: see
 * docs/how-it-works.md, "The journal".
 *
 * <table>
 * <caption>The life of the actor</caption>
 * <tr><th>is</th><th>on</th><th>becomes</th></tr>
 * <tr><td>loading</td><td>what was read from the journal</td><td>ready; stopped if a row is
 * damaged</td></tr>
 * <tr><td>ready</td><td>work with events</td><td>storing</td></tr>
 * <tr><td>ready</td><td>a row or command that needs what has left memory</td><td>loading</td></tr>
 * <tr><td>ready</td><td>a command whose events cannot be folded</td><td>loading</td></tr>
 * <tr><td>storing</td><td>the commit</td><td>ready, or loading</td></tr>
 * <tr><td>any</td><td>failure of the journal, a damaged row, too many rows</td><td>stopped</td></tr>
 * </table>
 */
final class EntityActor<C, E, S> implements Mailbox.Actor {
  private static final Logger LOG = LoggerFactory.getLogger(EntityActor.class);

  private final EntityKind<C, E, S> kind;
  private final ReplicatedEntity<C, E, S> entity;
  private final String id;
  private final String key;
  private final EntityHost host;
  private final EntityHandle slot;
  private final EntityStorage<S, E> archive;
  private final Publishing<S> publishing;
  private final Checkpointing<S, E> checkpointing;

  /** Null while it loads for the first time. */
  private @Nullable LiveEntity<C, E, S> live;

  /** Rows that were taken from the inbox and wait for the tail. */
  private List<LoggedEvent> heldRows = List.of();

  private boolean loading;
  private boolean stopping;
  private boolean hasStopped;

  /** The write in progress, or null. */
  private @Nullable Storing<C, E, S> storing;

  /** The last reported failure of the fold; null if it succeeded. */
  private @Nullable FoldException broken;

  /** The size limit of the next batch; see {@link #reload}. */
  private int batchLimit = Integer.MAX_VALUE;

  /** The last reported answer to whether the entity has conflicts; null before the first report. */
  private @Nullable Boolean conflicts;

  private boolean waitsForFrontier;
  private @Nullable Runnable minting;

  /** A batch being written, and the tail that the entity needs before it can continue. */
  private record Storing<C, E, S>(Batch<C, E, S> batch, @Nullable TailWanted tail) {}

  private EntityActor(EntityType<C, E, S> type, String id, EntityHost host, EntityHandle slot) {
    this.entity = type.factory().apply(id);
    this.kind = EntityKind.of(type, entity);
    this.id = id;
    this.key = type.key(id);
    this.host = host;
    this.slot = slot;
    slot.isWatched = type.escalates();
    this.archive = new EntityStorage<>(key, kind, host.log(), host.checkpoints());
    this.publishing = new Publishing<>(slot);
    this.checkpointing = new Checkpointing<>(key, kind, host);
    load();
  }

  private void load() {
    read(
        host.log().mayHave(key) ? host.blocking() : Runnable::run,
        () -> {
          if (host.log().isErased(key)) {
            throw erased();
          }
          return new EntityMsg.Loaded(archive.load(host.self()));
        });
  }

  private EntityErasedException erased() {
    return EntityRuntime.erased(host.log(), key);
  }

  /** Returns the actor of an entity; null if its type's code fails, see {@code slot.reason}. */
  static <C, E, S> Mailbox.@Nullable Actor create(
      EntityType<C, E, S> type, String id, EntityHost host, EntityHandle slot) {
    try {
      return new EntityActor<>(type, id, host, slot);
    } catch (Throwable e) {
      slot.reason = codeFailed(slot.key, host, e);
      return null;
    }
  }

  /**
   * Raises the alarm for an entity that its type's code cannot load, and returns the caller's
   * exception. It is one to retry: the request is not at fault, and another node may have other
   * code.
   */
  private static RuntimeException codeFailed(String key, EntityHost host, Throwable thrown) {
    RuntimeException failure =
        UserCode.failure("its factory, emptyState, a codec or an upcaster", thrown);
    String message =
        EntityRuntime.shown(key)
            + " cannot be loaded: "
            + failure.getMessage()
            + "; correct the code of its type";
    if (host.failing(key, message)) {
      LOG.error("{}", message, thrown);
    }
    return new EntityUnavailableException(message, failure);
  }

  @Override
  public boolean receive(EntityMsg message) {
    try {
      if (message instanceof EntityMsg.WorkCame) {
        onWork();
      } else if (message instanceof EntityMsg.Stored stored) {
        onStored(stored);
      } else if (message instanceof EntityMsg.FrontierMoved) {
        onFrontierMoved();
      } else if (message instanceof EntityMsg.Loaded loaded) {
        onLoaded(loaded);
      } else if (message instanceof EntityMsg.TailRead read) {
        onTailRead(read);
      } else if (message instanceof EntityMsg.ReadFailed failed) {
        onReadFailed(failed.error());
      } else if (message instanceof EntityMsg.Stop) {
        onStop();
      }
    } catch (Throwable e) {
      // An error of the type's code must not reach Pekko's dispatcher, which would end the JVM.
      stop(codeFailed(key, host, e));
    }
    return !hasStopped;
  }

  @Override
  public boolean awaitsJournal() {
    return loading || storing != null;
  }

  @Override
  public void stopped() {
    endMinting();
    host.waitsForFrontier(slot, false);
  }

  private void onReadFailed(Throwable failure) {
    boolean isStorage =
        failure instanceof JournalException
            || failure instanceof UnreadableException
            || failure instanceof EntityUnavailableException
            || host.log().isErased(key);
    stop(isStorage ? reason(failure) : codeFailed(key, host, failure));
  }

  private RuntimeException reason(Throwable failure) {
    return host.log().isErased(key) ? erased() : unreadable(failure);
  }

  /** Maps a journal read failure to the caller's exception. */
  static RuntimeException unreadable(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IncompatibleDataException incompatible) {
        return incompatible;
      }
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof DamagedRowException || cause instanceof UnreadableException) {
        return new EntityDamagedException(
            cause.getMessage() + "; the entity answers again when it is repaired");
      }
    }
    return new EntityUnavailableException("the journal failed: " + failure.getMessage(), failure);
  }

  /** Ends this actor by its own decision; what is in the inbox is dealt with by the registry. */
  private void stop(@Nullable RuntimeException why) {
    stopping = true;
    slot.reason = why;
    slot.tell(new EntityMsg.Stop());
  }

  private void read(Executor executor, Supplier<EntityMsg> read) {
    loading = true;
    CompletableFuture.supplyAsync(read, executor)
        .exceptionally(error -> new EntityMsg.ReadFailed(Failures.cause(error)))
        .thenAccept(slot::tell);
  }

  @SuppressWarnings("unchecked") // from the archive of this entity
  private void onLoaded(EntityMsg.Loaded loaded) {
    loading = false;
    EntityMemory<S, E> memory = (EntityMemory<S, E>) loaded.memory();
    live = new LiveEntity<>(kind, id, entity, memory, host.clock(), host::level);
    checkpointing.loaded(memory);
    tellFolded(memory);
    slot.changed = true;
    onWork();
  }

  /** Decides all waiting work in order, stores it in one batch, and then answers. */
  private void onWork() {
    LiveEntity<C, E, S> present = live;
    if (present == null || loading || stopping || storing != null) {
      return;
    }
    if (host.log().isErased(key)) {
      stop(erased());
      return;
    }
    Frontier frontier = host.frontier();
    List<EntityMsg.Work> batch = slot.takeWork();
    if (!takeRows(present)) {
      slot.backlog = batch;
      return;
    }
    Batch<C, E, S> commit = new Batch<>(key, present, publishing);
    TailWanted wanted = null;
    int size = Math.min(batch.size(), batchLimit);
    batchLimit = Integer.MAX_VALUE;
    if (size < batch.size()) {
      slot.backlog = new ArrayList<>(batch.subList(size, batch.size()));
    }
    for (int i = 0; i < size && wanted == null; i++) {
      EntityMsg.Work work = batch.get(i);
      if (minting == null && (work instanceof EntityMsg.Write || work instanceof EntityMsg.Erase)) {
        minting = host.clock().writing();
      }
      try {
        commit.deal(work);
      } catch (TailWantedException e) {
        wanted = e.wanted();
        slot.backlog = new ArrayList<>(batch.subList(i, batch.size()));
      }
      if (present.isSpoiled()) {
        reload(batch, i);
        return;
      }
    }
    if (commit.events().isEmpty()) {
      endMinting();
      end(present, commit, frontier, wanted);
      return;
    }
    slot.committing = batch.subList(0, batch.size() - slot.backlog.size());
    storing = new Storing<>(commit, wanted);
    // What comes meanwhile, its own rows first of all, is looked at when it is stored.
    slot.inbox.attended();
    Consumer<@Nullable Throwable> span = host.traces().commits(key, commit.followed());
    host.log()
        .write(key, commit.events())
        .whenComplete(
            (done, error) -> {
              Throwable cause = error == null ? null : Failures.cause(error);
              span.accept(cause);
              slot.tell(new EntityMsg.Stored(cause));
            });
  }

  /**
   * Abandons a batch in which a command's events could not be folded, and loads the entity again.
   * The work before that command is then committed by itself, so that further failing commands
   * cannot delay it indefinitely.
   *
   * @param failed the index of the command, which has been answered
   */
  private void reload(List<EntityMsg.Work> batch, int failed) {
    endMinting();
    slot.backlog = batch;
    batchLimit = failed + 1;
    live = null;
    load();
  }

  private void onStored(EntityMsg.Stored stored) {
    endMinting();
    slot.inbox.unattended();
    Storing<C, E, S> under = storing;
    LiveEntity<C, E, S> present = live;
    storing = null;
    Throwable failure = stored.error();
    if (under == null || present == null) {
      return;
    }
    if (failure != null) {
      slot.fenced = failure instanceof FencedException;
      slot.reason = reason(failure);
      hasStopped = true;
      return;
    }
    slot.committing = List.of();
    Frontier after = host.frontier();
    // Own rows are in the inbox by now, with their places.
    takeRows(present);
    end(present, under.batch(), after, under.tail());
    if (stopping) {
      onStop();
    }
  }

  private void endMinting() {
    if (minting != null) {
      minting.run();
      minting = null;
    }
  }

  private void end(
      LiveEntity<C, E, S> present,
      Batch<C, E, S> commit,
      Frontier frontier,
      @Nullable TailWanted wanted) {
    boolean isSettled = heldRows.isEmpty();
    if (isSettled) {
      present.knows(frontier);
    }
    // Before events that the answers speak of leave memory.
    commit.answer();
    if (!stopping && wanted != null && !loading) {
      loadTail(present.needs(wanted));
    }
    if (!stopping) {
      if (commit.hasLooks() || waitsForFrontier) {
        settle(present, frontier);
      } else {
        slot.changed = true;
        tellConflicts(present);
      }
    }
    // After that, so that what is final is seen to be.
    commit.look();
    watchFrontier();
    if (!stopping
        && !loading
        && (!slot.inbox.isEmpty() || slot.inbox.hasRows() || !slot.backlog.isEmpty())
        && slot.inbox.mustTell()) {
      slot.tell(new EntityMsg.WorkCame());
    }
  }

  /** Requests prompt frontier updates while callers wait for finality. */
  private void watchFrontier() {
    boolean waits = !slot.waiters.isEmpty() || !slot.feeds.isEmpty();
    if (waits != waitsForFrontier) {
      waitsForFrontier = waits;
      slot.isWatched = waits || kind.type().escalates();
      slot.isAwaited = waits;
      host.waitsForFrontier(slot, waits);
    }
  }

  private void tellConflicts(LiveEntity<C, E, S> present) {
    try {
      boolean open = present.hasConflicts();
      if (conflicts == null || open != conflicts) {
        conflicts = open;
        host.conflicts(key, open);
      }
      folded(null);
    } catch (FoldException e) {
      folded(e);
    }
  }

  /** Reports the result of a load, which replaces any alarm from an earlier one. */
  private void tellFolded(EntityMemory<S, E> memory) {
    try {
      var unused = memory.replica().state();
      broken = null;
      host.failing(key, null);
    } catch (FoldException e) {
      folded(e);
    }
  }

  /** Raises or clears the alarm for a fold that fails. */
  private void folded(@Nullable FoldException failure) {
    if (!Objects.equals(failure, broken)) {
      broken = failure;
      if (host.failing(key, failure == null ? null : String.valueOf(failure.getMessage()))) {
        LOG.error("{} cannot be folded", key, failure);
      }
    }
  }

  /**
   * Takes in the rows that came.
   *
   * @return whether work can go on
   */
  private boolean takeRows(LiveEntity<C, E, S> present) {
    List<LoggedEvent> rows = slot.inbox.takeRows();
    if (host.log().isErased(key)) {
      if (!loading) {
        takeFormer(present, rows);
      }
      stop(erased());
      return false;
    }
    if (slot.inbox.rowsLost()) {
      LOG.info("more rows of {} came than it could take in; it reads its journal again", key);
      stop(null);
      return false;
    }
    if (!heldRows.isEmpty()) {
      List<LoggedEvent> all = new ArrayList<>(heldRows);
      all.addAll(rows);
      rows = all;
    }
    if (rows.isEmpty()) {
      return true;
    }
    if (loading) {
      heldRows = rows;
      return false;
    }
    try {
      TailWanted wanted = present.take(rows);
      heldRows = wanted == null ? List.of() : rows;
      if (wanted != null) {
        loadTail(present.needs(wanted));
      }
      return wanted == null;
    } catch (UnreadableException e) {
      LOG.error("{} stops: {}", key, e.getMessage());
      stop(reason(e));
      return false;
    }
  }

  /** Takes in the rows committed before the erasure, on which pending answers depend. */
  private void takeFormer(LiveEntity<C, E, S> present, List<LoggedEvent> rows) {
    try {
      present.take(rows.stream().filter(row -> !Erased.shows(row.record())).toList());
    } catch (UnreadableException | WireException e) {
      LOG.debug("{} is erased, whatever was wrong with it", key, e);
    }
  }

  private void onFrontierMoved() {
    slot.frontierTold.set(false);
    LiveEntity<C, E, S> present = live;
    if (present != null && !loading && !stopping && storing == null) {
      Frontier frontier = host.frontier();
      if (takeRows(present)) {
        settle(present, frontier);
        watchFrontier();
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
    slot.changed = false;
    if (!loading && !stopping && heldRows.isEmpty()) {
      try {
        Unsettled waitsFor = present.unsettled();
        if (waitsFor != null && waitsFor.isMovedBy(frontier)) {
          present.advance(frontier, host.holdBehind(kind.type()));
        }
        checkpointing.settled(present.memory());
        tellConflicts(present);
        slot.cameTooLate = present.memory().replica().fold().cameTooLate();
      } catch (FoldException e) {
        folded(e);
      }
    }
    slot.parked = present.memory().parked().count();
    slot.unsettled = present.unsettled();
    publishing.changed(present);
    // The frontier may have moved while this was not yet to be seen.
    Frontier now = host.frontier();
    if (!now.equals(frontier)) {
      slot.frontierMoved(now);
    }
  }

  private void loadTail(List<TailWanted> wanted) {
    read(host.blocking(), () -> new EntityMsg.TailRead(archive.tail(wanted)));
  }

  @SuppressWarnings("unchecked") // from the archive of this entity
  private void onTailRead(EntityMsg.TailRead read) {
    loading = false;
    LiveEntity<C, E, S> present = live;
    if (present == null) {
      return;
    }
    try {
      EntityStorage.Tail<S, E> tail = (EntityStorage.Tail<S, E>) read.tail();
      present.memory().restore(tail.start(), tail.rows());
      checkpointing.restored();
    } catch (TailNeededException e) {
      loadTail(present.needs(new TailWanted(e.needed(), null)));
      return;
    } catch (UnreadableException e) {
      stop(reason(e));
      return;
    } catch (IllegalArgumentException e) {
      withoutTail(present, e);
    }
    // At once: a frontier that came first would let the tail go again.
    onWork();
  }

  /** Handles a required tail that the journal no longer has. */
  private void withoutTail(LiveEntity<C, E, S> present, IllegalArgumentException why) {
    present.dropNeeds();
    if (!heldRows.isEmpty()) {
      LOG.error(
          "an event of {} follows what is long gone from the journal ({}); it is folded with what"
              + " there is, and replicas may differ",
          key,
          why.getMessage());
      present.memory().takeWithoutTail(heldRows);
      heldRows = List.of();
    } else if (!slot.backlog.isEmpty()) {
      EntityMsg.Work first = slot.backlog.get(0);
      if (first instanceof EntityMsg.Write write && write.request().seen() != null) {
        present.tailIsGone(write.request());
      } else {
        slot.backlog.remove(0);
        first
            .answer()
            .completeExceptionally(
                new EntityUnavailableException(
                    "the journal no longer has the events of "
                        + EntityRuntime.shown(key)
                        + " that this write is concurrent with",
                    why));
      }
    }
  }

  private void onStop() {
    stopping = true;
    if (storing != null) {
      return; // until it is known what became of that
    }
    slot.clean = true;
    if (live != null && slot.reason == null && !loading && heldRows.isEmpty()) {
      checkpointing.leaves(live.memory());
    }
    hasStopped = true;
  }
}
