package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.entity.internal.DefaultLevels;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.HistoryWithStates;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.replica.entity.command.BulkRef;
import dev.converge.replica.entity.command.CommandGuard;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.command.Guardable;
import dev.converge.replica.entity.command.IssuedKey;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.command.Observation;
import dev.converge.replica.entity.command.OrderedRef;
import dev.converge.replica.entity.command.SessionRef;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import dev.converge.replica.entity.storage.PastEvent;
import dev.converge.replica.journal.MissingData;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Timeouts;
import dev.converge.replica.trace.WriteTraces;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A reference to the local replica of an entity. It waits for the requested consistency level. */
public final class LocalRef<C, E, S>
    implements Guardable<C, E, S>,
        BulkRef<C, E, S>,
        OrderedRef<C>,
        SessionRef<C, S>,
        ActorLink.Source {
  /** The linearizable commands that an entity completes within one timeout, at the least. */
  private static final int TURNS_PER_TIMEOUT = 20;

  private final EntityRuntime runtime;
  private final PartitionId partition;
  private final EntityType<C, E, S> type;
  private final String key;
  private final String id;
  private final @Nullable Supplier<CompletionStage<CommandGuard<S>>> guards;

  /** Receives the writes instead of the entity, if they are parts of a batch or a bulk write. */
  private final @Nullable Consumer<EntityMsg.Write> batch;

  /** The command or batch that this reference serves, if that passes through a hook. */
  private final CommandHook.@Nullable Call call;

  /** Creates a reference to the entity of an id. */
  public LocalRef(
      EntityRuntime runtime, PartitionId partition, EntityType<C, E, S> type, String id) {
    this(runtime, partition, type, type.key(id), id, null, null, null);
  }

  private LocalRef(
      EntityRuntime runtime,
      PartitionId partition,
      EntityType<C, E, S> type,
      String key,
      String id,
      @Nullable Supplier<CompletionStage<CommandGuard<S>>> guards,
      @Nullable Consumer<EntityMsg.Write> batch,
      CommandHook.@Nullable Call call) {
    this.runtime = runtime;
    this.partition = partition;
    this.type = type;
    this.key = key;
    this.id = id;
    this.guards = guards;
    this.batch = batch;
    this.call = call;
  }

  @Override
  public EntityRef<C, E, S> guardedBy(Supplier<CompletionStage<CommandGuard<S>>> guards) {
    return new LocalRef<>(runtime, partition, type, key, id, guards, batch, call);
  }

  @Override
  public EntityRef<C, E, S> inBulk() {
    return inBatch(write -> runtime.giveInBulk(key, write));
  }

  /** Returns a reference whose write goes to the coordinator of a batch. */
  LocalRef<C, E, S> inBatch(Consumer<EntityMsg.Write> coordinator) {
    return new LocalRef<>(runtime, partition, type, key, id, guards, coordinator, call);
  }

  LocalRef<C, E, S> within(CommandHook.@Nullable Call outer) {
    return new LocalRef<>(runtime, partition, type, key, id, guards, batch, outer);
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public ActorLink attach(ActorLink.Actor actor) {
    return runtime.actors().attach(key, actor);
  }

  /** The time that is left for a request. */
  private final class Deadline {
    private final long at;
    private final Duration limit;

    Deadline(@Nullable Duration limit) {
      this.limit = limit == null ? runtime.settings().askTimeout() : limit;
      this.at = runtime.nanoTime() + this.limit.toNanos();
    }

    Duration left() {
      return Duration.ofNanos(Math.max(1_000_000, at - runtime.nanoTime()));
    }
  }

  @Override
  public CompletionStage<EntityAnswer<S>> run(C command, RunOptions options) {
    return run(command, null, false, options);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> runAfter(
      SessionToken session, C command, RunOptions options) {
    // These reach the entity as other messages, or read it before.
    if (type.isLinearizable() || runtime.actors().handles(key) || IssuedKey.in(options) != null) {
      return SessionRef.afterRead(this, session, options, () -> run(command, options));
    }
    return SessionWait.reach(runtime, partition, session, options.limit())
        .thenCompose(Context.current().wrapFunction(_ -> run(command, null, true, options)));
  }

  private CompletionStage<EntityAnswer<S>> run(
      C given,
      @Nullable Predicate<EntityAnswer<?>> condition,
      boolean isInSession,
      RunOptions options) {
    CommandHook hook = runtime.commandHook();
    Object command = given;
    if (hook != null && hook.covers(type)) {
      if (call == null) {
        return hook.around(
            _ -> true, outer -> within(outer).run(given, condition, isInSession, options));
      }
      command = call.prepare(id, given, options);
    }
    Object prepared = command;
    return write(
        options,
        (request, response, progress) ->
            new EntityMsg.Run(
                prepared,
                condition == null ? request : request.onlyIf(condition),
                response,
                progress,
                isInSession));
  }

  /**
   * Allows one request timeout for each batch of waiting work, as a worker does for its groups. The
   * commands of a burst may need a commit each, and its end must not expire in the inbox.
   */
  @Override
  public CompletionStage<?> runInOrder(C command) {
    if (runtime.actors().handles(key)) {
      return runtime.actors().tell(key, command);
    }
    int batches = 1 + runtime.waiting(key) / Inbox.BATCH;
    if (type.isLinearizable()) {
      batches += runtime.sequencer().waiting(key) / TURNS_PER_TIMEOUT;
    }
    return batches == 1
        ? run(command)
        : run(
            command,
            RunOptions.DEFAULT.withLimit(runtime.settings().askTimeout().multipliedBy(batches)));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> runIf(
      Predicate<EntityAnswer<S>> condition, C command, RunOptions options) {
    CommandHook hook = runtime.commandHook();
    if (condition instanceof CommandRow.Step<S> step && hook != null && hook.covers(type)) {
      step.runsAtOnce = hook.runsAtOnce(command);
    }
    Predicate<EntityAnswer<?>> test = present -> condition.test(typed(present));
    WriteLevel level = options.level();
    if (type.isLinearizable()
        || level instanceof WriteLevel.Local
        || condition instanceof Observation) {
      return run(command, test, false, options);
    }
    String refusal = DefaultLevels.conditionRefusal(type, level, batch != null);
    if (refusal != null) {
      return CompletableFuture.failedFuture(new CommandRefusedException(refusal));
    }
    // The response is final without a further wait.
    return run(
        command,
        new CommandRequest.Ordered(test),
        false,
        level.isFinal() ? options.withLevel(WriteLevel.local()) : options);
  }

  @Override
  @SuppressWarnings("unchecked") // the actor of this type casts it back
  public CompletionStage<EntityAnswer<S>> decide(
      Dot conflict, Choice<C> choice, RunOptions options) {
    return write(
        options,
        (request, response, progress) ->
            new EntityMsg.Decide(conflict, (Choice<Object>) choice, request, response, progress));
  }

  /** Creates the message of a write. */
  private interface Message {
    EntityMsg.Write of(
        CommandRequest request,
        CompletableFuture<EntityAnswer<Object>> response,
        WriteProgress progress);
  }

  private static boolean isLocal(WriteLevel level) {
    return level instanceof WriteLevel.Local || level instanceof WriteLevel.Default;
  }

  private CompletionStage<EntityAnswer<S>> write(RunOptions asked, Message message) {
    WriteLevel level = DefaultLevels.write(type, asked.level());
    RunOptions options = level.equals(asked.level()) ? asked : asked.withLevel(level);
    Deadline deadline = new Deadline(call == null ? options.limit() : call.limit(options.limit()));
    IssuedKey issued = IssuedKey.in(options);
    if (issued == null) {
      return write(options, options.request(), deadline, message);
    }
    return new IssuedRetry(runtime, type, key, issued, options.author(), deadline.limit)
        .original()
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(
                Failures.cause(error) instanceof EntityErasedException
                    ? error
                    : WriteProgress.unknown(error, options.request())))
        .thenCompose(original ->
            original.isPresent()
                ? awaitReplication(
                    this.<EntityAnswer<S>>typed(original.get()), options.level(), deadline)
                : write(issued.retry(options), options.request(), deadline, message));
  }

  /**
   * Runs a write, whose progress explains any failure.
   *
   * @param name the request id as the caller knows it
   */
  private CompletionStage<EntityAnswer<S>> write(
      RunOptions options, @Nullable OriginId name, Deadline deadline, Message message) {
    String why = runtime.parts().replicas().refusesWrites();
    if (why != null) {
      return CompletableFuture.failedFuture(new EntityUnavailableException(why, null));
    }
    Span span = runtime.traces().command(type.name(), id);
    WriteProgress progress = new WriteProgress();
    CompletionStage<EntityAnswer<S>> response =
        afterSession(
                options, span, deadline, (request, result) -> message.of(request, result, progress))
            .exceptionallyCompose(
                error -> CompletableFuture.failedFuture(progress.failure(error, name)));
    return span == null
        ? response
        : response.whenComplete(
            (_, error) -> WriteTraces.end(span, error == null ? null : Failures.cause(error)));
  }

  private CompletionStage<EntityAnswer<S>> afterSession(
      RunOptions options,
      @Nullable Span span,
      Deadline deadline,
      BiFunction<CommandRequest, CompletableFuture<EntityAnswer<Object>>, EntityMsg.Write>
          message) {
    SessionToken token = options.seen();
    VersionVector sent = token == null ? null : SessionWait.rowsOf(runtime, partition, token);
    if (sent != null && runtime.parts().replicas().isGivenUp(sent)) {
      return CompletableFuture.failedFuture(new HistoryGivenUpException());
    }
    // The part of the client's token that some node can still have.
    VersionVector seen =
        sent == null ? VersionVector.empty() : runtime.parts().replicas().reachable(sent);
    CompletionStage<EntityAnswer<S>> written =
        (sent == null
                ? write(options, null, span, deadline, message)
                : SessionWait.seen(
                        runtime,
                        sent,
                        "the history that the client has seen",
                        deadline.left(),
                        deadline.limit)
                    // The wait may have brought the join record of a replica that the token names.
                    .thenCompose(_ ->
                        write(
                            options,
                            runtime.log().lineage().expand(seen),
                            span,
                            deadline,
                            message)))
            .thenApply(this::requireStillWritable);
    return isLocal(options.level())
        ? written
        : written.thenCompose(response -> awaitReplication(response, options.level(), deadline));
  }

  /**
   * Checks that the replica was not retired, nor its database replaced, during the write. Such a
   * write may lie beyond the cut-off, and counts only once it is recovered under the new
   * incarnation.
   */
  private EntityAnswer<S> requireStillWritable(EntityAnswer<S> response) {
    String why = runtime.parts().replicas().refusesWrites();
    if (why != null && !response.written().isEmpty()) {
      throw storedButUnconfirmed(why);
    }
    return response;
  }

  static EntityUnavailableException storedButUnconfirmed(String refusal) {
    return new EntityUnavailableException(
        "the write is stored on this node, but the node has stopped accepting writes ("
            + refusal
            + ")",
        null);
  }

  private CompletionStage<EntityAnswer<S>> write(
      RunOptions options,
      @Nullable VersionVector seen,
      @Nullable Span span,
      Deadline deadline,
      BiFunction<CommandRequest, CompletableFuture<EntityAnswer<Object>>, EntityMsg.Write>
          message) {
    CommandRequest request =
        options.request() == null
                && seen == null
                && options.notAfter() == null
                && options.author() == null
                && options.attribution().isEmpty()
                && span == null
            ? CommandRequest.PLAIN
            : new CommandRequest(
                    options.request(),
                    seen,
                    options.commandHash(),
                    options.own(),
                    options.notAfter(),
                    options.author(),
                    span,
                    null,
                    runtime.parts().replicas().ownFloor())
                .attributed(options.attribution());
    CompletableFuture<EntityAnswer<Object>> response = new CompletableFuture<>();
    if (guards == null) {
      return give(message.apply(request, response), response, deadline);
    }
    return guards
        .get()
        .thenCompose(guard ->
            this.<EntityAnswer<Object>, EntityAnswer<S>>give(
                message.apply(request.guardedBy(guard), response), response, deadline));
  }

  /**
   * Erases the entity with its history, for good. See {@link dev.converge.pekko.Entities#erase}.
   */
  public CompletionStage<Erasure> erase(String reason, RunOptions options) {
    Erasure.checkReason(reason);
    Deadline deadline = new Deadline(options.limit());
    CompletionStage<Erasure> erased =
        known().isPresent()
            ? CompletableFuture.completedFuture(known().get())
            : eraseWithCopies(reason);
    return isLocal(options.level())
        ? erased
        : erased.thenCompose(erasure -> awaitReplication(erasure, options.level(), deadline));
  }

  /** The copies go first, because only the entity's events name them. */
  private CompletionStage<Erasure> eraseWithCopies(String reason) {
    Settlements settlements = runtime.settlements();
    return settlements == null
        ? erase(reason)
        : settlements.eraseCopiesOf(key).thenCompose(_ -> erase(reason));
  }

  private Optional<Erasure> known() {
    return runtime.log().erasure(key).map(Erasure::of);
  }

  private CompletionStage<Erasure> erase(String reason) {
    String why = runtime.parts().replicas().refusesWrites();
    if (why != null) {
      return CompletableFuture.failedFuture(new EntityUnavailableException(why, null));
    }
    CompletableFuture<EventRecord> response = new CompletableFuture<>();
    return this.<EventRecord, EventRecord>give(
            new EntityMsg.Erase(reason, response), response, new Deadline(null))
        .thenApply(Erasure::of)
        .exceptionallyCompose(
            error -> // another request erased it first
            known()
                    .<CompletionStage<Erasure>>map(CompletableFuture::completedFuture)
                    .orElseGet(() ->
                        CompletableFuture.failedFuture(
                            Failures.cause(error).getClass() == EntityUnavailableException.class
                                ? new WriteOutcomeUnknownException(
                                    Failures.cause(error).getMessage() + "; repeat the erasure",
                                    null,
                                    error)
                                : error)));
  }

  private CompletionStage<Erasure> awaitReplication(
      Erasure erasure, WriteLevel level, Deadline deadline) {
    if (level.isFinal()) {
      return runtime
          .awaitFinal(erasure.time(), deadline.left())
          .handle((_, error) -> {
            if (error != null) {
              throw erasedHere(
                  "within "
                      + deadline.limit.toMillis()
                      + " ms it did not become final, which needs every replica that is not suspended",
                  error);
            }
            return erasure;
          });
    }
    ReplicaId by = erasure.dot().replica();
    VersionVector rows = VersionVector.empty().with(by, runtime.log().held().get(by));
    return awaitReplication(erasure, rows, level, deadline, LocalRef::erasedHere);
  }

  private static RuntimeException erasedHere(String reason, Throwable error) {
    return new WriteOutcomeUnknownException(
        "the entity is erased on this node and the erasure will be replicated; " + reason,
        null,
        error);
  }

  private CompletionStage<EntityAnswer<S>> awaitReplication(
      EntityAnswer<S> response, WriteLevel level, Deadline deadline) {
    if (isLocal(level)) {
      return CompletableFuture.completedFuture(response);
    }
    if (level.isFinal()) {
      return awaitOutcome(response, deadline.left()).thenApply(Outcome::answer);
    }
    ReplicaId self = runtime.self();
    VersionVector all = response.token().positions();
    boolean isOwn =
        !response.written().isEmpty()
            && response.written().stream().allMatch(dot -> dot.replica().equals(self));
    VersionVector rows = isOwn ? VersionVector.empty().with(self, all.get(self)) : all;
    return awaitReplication(
        response,
        rows,
        level,
        deadline,
        (reason, _) ->
            new WriteLevelNotReachedException(
                "the write is committed locally and will be replicated; " + reason, response));
  }

  /** Waits until enough replicas have the rows of what was written. */
  private <A> CompletionStage<A> awaitReplication(
      A written,
      VersionVector rows,
      WriteLevel level,
      Deadline deadline,
      BiFunction<String, Throwable, RuntimeException> failure) {
    int count = level instanceof WriteLevel.Replicas some ? some.count() : 0;
    return runtime
        .parts()
        .replicas()
        .heldBy(count, rows, deadline.left())
        .handle((_, error) -> {
          if (error != null) {
            throw failure.apply(
                "within "
                    + deadline.limit.toMillis()
                    + " ms it was not acknowledged by "
                    + (count == 0 ? "a majority of the replicas" : count + " replicas"),
                error);
          }
          return written;
        });
  }

  private CompletionStage<Void> here(VersionVector rows, String what, Deadline deadline) {
    return SessionWait.here(runtime, rows, what, deadline.left(), deadline.limit);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get() {
    return get(DefaultLevels.read(type), null);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get(ReadLevel level, @Nullable Duration limit) {
    Deadline deadline = new Deadline(limit);
    if (level.isLinearizable()) {
      return FinalReads.read(runtime, type, key, deadline.limit)
          .handle((answer, error) ->
              typed(known(answer, error, "the entity did not respond", deadline)));
    }
    if (level instanceof ReadLevel.Session session) {
      return SessionWait.reach(runtime, partition, session.token(), deadline.limit)
          .thenCompose(_ -> read(LiveEntity::response, deadline))
          .thenApply(this::typed);
    }
    if (level instanceof ReadLevel.Majority) {
      return runtime
          .parts()
          .replicas()
          .majorityHolds(deadline.left())
          .handle((held, error) -> {
            if (error != null) {
              throw new EntityUnavailableException(
                  "a majority of the replicas did not respond within "
                      + deadline.limit.toMillis()
                      + " ms",
                  error);
            }
            return held;
          })
          .thenCompose(held -> here(held, "the history held by a majority", deadline))
          .thenCompose(_ -> read(LiveEntity::response, deadline))
          .thenApply(this::typed);
    }
    CompletableFuture<EntityAnswer<?>> response = new CompletableFuture<>();
    return give(new EntityMsg.Query<>(LiveEntity::response, response, true), response, deadline);
  }

  /** Works like {@link FinalStates#at(EntityType, String, VersionVector)}, without blocking. */
  public CompletionStage<Optional<EntityAnswer<S>>> getAt(VersionVector rows) {
    return CompletableFuture.supplyAsync(
        () -> new FinalStates(runtime).at(type, id, rows), runtime.blocking());
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit) {
    return history(from, limit, Long.MAX_VALUE);
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit, long maxBytes) {
    PastStates.checkPage(from, limit);
    Deadline deadline = new Deadline(null);
    return this.<InMemory<?>>read(
            live -> new InMemory<>(live.history(from, limit), live.gone()), deadline)
        .thenCompose(live ->
            live.page().from() > from
                ? CompletableFuture.supplyAsync(
                    () -> old(from, limit, maxBytes, this.<InMemory<E>>typed(live)),
                    runtime.blocking())
                : CompletableFuture.completedFuture(live.page()))
        .thenApply(page -> copyOf(this.<HistoryPage<E>>typed(page)));
  }

  private <A> CompletionStage<A> readPast(
      BiFunction<PastStates<C, E, S>, LiveEntity<C, E, S>, PastStates.Read<A>> query) {
    PastStates<C, E, S> past = new PastStates<>(runtime, type, id);
    return this.<PastStates.Read<A>>read(
            live -> query.apply(past, this.<LiveEntity<C, E, S>>typed(live)), new Deadline(null))
        .thenCompose(PastStates.Read::finish)
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(withNodeName(Failures.cause(error), partition, key)));
  }

  private HistoryPage<E> copyOf(HistoryPage<E> page) {
    List<Folded<E>> events = new ArrayList<>(page.events());
    events.replaceAll(Copies::ofOutcome);
    return new HistoryPage<>(events, page.from(), page.total());
  }

  /** The in-memory part of a page, and the end of the released history. */
  private record InMemory<E>(HistoryPage<E> page, Position gone) {}

  /** Returns a page that reaches back into released history. */
  private HistoryPage<E> old(int from, int limit, long maxBytes, InMemory<E> live) {
    List<PastEvent<S, E>> old =
        runtime.readOld(
            type,
            key,
            storage -> runtime.oldEvents().page(storage, from, limit, maxBytes, live.gone()));
    HistoryPage<E> newer = live.page();
    if (old.isEmpty()) {
      return newer;
    }
    List<Folded<E>> events = new ArrayList<>(old.stream().map(PastEvent::outcome).toList());
    int start = Math.toIntExact(old.get(0).index());
    // A page that ended early does not reach the events in memory.
    int first = start + old.size() - newer.from();
    for (int i = first; first >= 0 && i < newer.events().size() && events.size() < limit; i++) {
      events.add(newer.events().get(i));
    }
    return new HistoryPage<>(events, start, newer.total());
  }

  @Override
  public CompletionStage<HistoryWithStates<E, S>> historyWithStates(int from, int limit) {
    PastStates.checkPage(from, limit);
    return readPast((past, live) -> past.page(live, from, limit));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> stateAt(Instant time) {
    HybridTimestamp end = PastStates.endOf(time);
    return readPast((past, live) -> past.at(live, end));
  }

  @Override
  public CompletionStage<Optional<EntityAnswer<S>>> stateAfter(Dot event) {
    return readPast((past, live) -> past.after(live, event));
  }

  @Override
  public CompletionStage<Optional<Folded<E>>> awaitFinal(Dot event, Duration limit) {
    VersionVector version = VersionVector.empty().with(event.replica(), event.sequence());
    Predicate<LiveEntity<?, ?, ?>> isFinal = finality(version);
    return this.<Optional<?>>await(
            live -> isFinal.test(live) ? live.event(event).map(Copies::ofOutcome) : null,
            "event " + event + " did not become final on this node",
            new Deadline(limit))
        .thenApply(this::typed);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> awaitFinal(VersionVector version, Duration limit) {
    Predicate<LiveEntity<?, ?, ?>> isFinal = finality(version);
    return this.<EntityAnswer<?>>await(
            live -> isFinal.test(live) ? live.response() : null,
            version + " did not become final on this node",
            new Deadline(limit))
        .thenApply(this::typed);
  }

  @Override
  public CompletionStage<Outcome<E, S>> awaitOutcome(
      EntityAnswer<S> written, @Nullable Duration limit) {
    if (!written.id().equals(id)) {
      throw new IllegalArgumentException(
          "the response is that of entity '%s', not of '%s'".formatted(written.id(), id));
    }
    return new FinalWrite<>(runtime, type, written, new Deadline(limit).limit)
        .outcome()
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(withNodeName(Failures.cause(error), partition, key)));
  }

  /** Returns a test that keeps the events' time, which a busy entity forgets before it is final. */
  private static Predicate<LiveEntity<?, ?, ?>> finality(VersionVector version) {
    AtomicReference<HybridTimestamp> from = new AtomicReference<>();
    return live -> {
      from.compareAndSet(null, live.memory().finalFrom(version));
      HybridTimestamp time = from.get();
      return (time != null && live.isFinal(time)) || live.isFinal(version);
    };
  }

  private <A> CompletionStage<A> await(
      Function<LiveEntity<?, ?, ?>, @Nullable A> query, String what, Deadline deadline) {
    CompletableFuture<A> response = new CompletableFuture<>();
    runtime.give(key, new EntityMsg.Await<>(query, response));
    return response
        .orTimeout(deadline.left().toMillis(), TimeUnit.MILLISECONDS)
        .handle((value, error) -> known(value, error, what, deadline));
  }

  @Override
  public CompletionStage<List<OpenConflict<E>>> conflicts() {
    return this.<List<?>>read(LiveEntity::conflicts, new Deadline(null)).thenApply(this::typed);
  }

  @Override
  public Flow.Publisher<EntityAnswer<S>> changes() {
    return subscriber -> {
      Feed<S> feed =
          new Feed<>(Objects.requireNonNull(subscriber, "subscriber"), runtime.executor());
      feed.begin();
      CompletionStage<?> readable =
          runtime.log().missingData() == null
              ? CompletableFuture.allOf()
              : read(_ -> true, new Deadline(null));
      readable.whenComplete((_, error) -> {
        if (error == null) {
          runtime.give(key, new EntityMsg.Subscribe(feed));
        } else {
          feed.ended().completeExceptionally(Failures.cause(error));
        }
      });
    };
  }

  private <A> CompletionStage<A> read(Function<LiveEntity<?, ?, ?>, A> query, Deadline deadline) {
    CompletableFuture<A> response = new CompletableFuture<>();
    return give(new EntityMsg.Query<>(query, response), response, deadline);
  }

  /** Restores the static type of the actor's answer, which holds the entity type's own objects. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private <A> A typed(Object response) {
    return (A) response;
  }

  private <A, B> CompletionStage<B> give(
      EntityMsg.Work work, CompletableFuture<A> response, Deadline deadline) {
    MissingData missing = work instanceof EntityMsg.Query<?> ? runtime.log().missingData() : null;
    if (missing == null) {
      return giveNow(work, response, deadline);
    }
    CompletableFuture<Boolean> timeout =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, deadline.left().toMillis(), TimeUnit.MILLISECONDS);
    return CompletableFuture.anyOf(missing.waitEnds(), timeout)
        .thenCompose(_ -> {
          requireConfirmed(runtime.log());
          return giveNow(work, response, deadline);
        });
  }

  @SuppressWarnings("unchecked") // as above
  private <A, B> CompletionStage<B> giveNow(
      EntityMsg.Work work, CompletableFuture<A> response, Deadline deadline) {
    if (batch != null && work instanceof EntityMsg.Write write) {
      batch.accept(write);
    } else if (work instanceof EntityMsg.Query<?> query) {
      runtime.coldReads().read(type, key, query);
    } else {
      runtime.give(key, work);
    }
    if (work instanceof EntityMsg.Write write
        && (type.isLinearizable()
            || write.request().isOrdered()
            || (batch instanceof BatchRun.Slot slot && slot.batch() instanceof DecidedBatch))) {
      return (CompletionStage<B>) awaitTurn(response, deadline);
    }
    runtime.backlog().add(1);
    boolean isRead = work instanceof EntityMsg.Query<?>;
    return (CompletionStage<B>)
        Timeouts.within(deadline.left(), response)
            .handle((value, error) -> {
              runtime.backlog().finish(1);
              if (isRead && error == null) {
                requireConfirmed(runtime.log());
              }
              return known(value, error, "the entity did not respond", deadline);
            });
  }

  /** Waits for a linearizable command, which is no backlog while it waits for other nodes. */
  private <A> CompletionStage<A> awaitTurn(CompletableFuture<A> response, Deadline deadline) {
    return Timeouts.within(deadline.left(), response)
        .handle((value, error) -> {
          if (error instanceof TimeoutException) {
            throw new EntityUnavailableException(
                "the linearizable command was not decided within %s ms; %s"
                    .formatted(deadline.limit.toMillis(), FinalReads.NEEDS_ALL),
                error);
          }
          return known(value, error, "the entity did not respond", deadline);
        });
  }

  private <A> A known(
      @Nullable A value, @Nullable Throwable error, String what, Deadline deadline) {
    Throwable cause = error == null ? null : Failures.cause(error);
    if (cause instanceof TimeoutException) {
      throw new EntityUnavailableException(
          what + " within " + deadline.limit.toMillis() + " ms", cause);
    }
    if (cause != null) {
      throw withNodeName(cause, partition, key) instanceof RuntimeException e
          ? e
          : new EntityUnavailableException(String.valueOf(cause), cause);
    }
    return Objects.requireNonNull(value, "response");
  }

  /**
   * Refuses a read that may be stale because another process may have taken over the journal, or
   * because the journal lacks data. A write needs no such check: its commit verifies the owner.
   */
  public static void requireConfirmed(ReplicaLog log) {
    MissingData missing = log.missingData();
    if (missing != null) {
      throw new EntityUnavailableException(missing.reason() + "; retry, or use another node", null);
    }
    if (!log.isConfirmed()) {
      throw new EntityUnavailableException(
          "this node cannot confirm that it still owns its journal; retry, or use another node",
          null);
    }
  }

  /** Makes the error of an erased entity name the node that erased it, instead of its replica. */
  static Throwable withNodeName(Throwable error, PartitionId partition, String key) {
    Erasure erasure =
        error instanceof EntityErasedException erased ? erased.erasure().orElse(null) : null;
    return erasure == null || partition.isWhole()
        ? error
        : new EntityErasedException(
            Keys.shown(key), erasure, partition.nodeName(erasure.dot().replica().name()));
  }
}
