package dev.converge.pekko.entity;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.FoldRules;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.fold.UserCode;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.engine.replica.EntityReplica;
import dev.converge.engine.replica.TailNeededException;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.pekko.CommandUser;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StaleCommands;
import dev.converge.pekko.StaleContextException;
import dev.converge.pekko.replication.HybridClock;
import dev.converge.pekko.replication.ReplicaState;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import dev.converge.pekko.wire.ConfiguredEntity;
import dev.converge.pekko.wire.DeltaEntity;
import dev.converge.pekko.wire.DiscardingEntity;
import dev.converge.pekko.wire.Erased;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.LoggedEvent;
import dev.converge.pekko.wire.RecoveringResolver;
import io.opentelemetry.api.trace.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An entity in memory: the user's entity over the engine's replica. Translates between them; the
 * actor around it stores. Single-threaded, without I/O.
 *
 * <p>Own events count as soon as they are decided, so that the next command is decided on the state
 * with them; they are stored before anybody is told. If they cannot be stored, or cannot be
 * {@linkplain #isSpoiled folded}, this object must be discarded.
 */
final class LiveEntity<C, E, S> {
  /** The {@linkplain ReplicaState#level level} of the set from which on events have fields. */
  private static final int LEVEL_OF_FIELDS = 2;

  private final EntityKind<C, E, S> kind;
  private final String id;
  private final ReplicatedEntity<C, E, S> entity;
  private final HybridClock clock;
  private final IntSupplier level;

  /** The events that were ordered before final ones, found by folds that were replaced since. */
  private final Set<Dot> tooLate = new TreeSet<>();

  /** The LSNs that were stable at the last {@link #advance}. */
  private VersionVector stable = VersionVector.empty();

  /** The time up to which events are known to be final. */
  private HybridTimestamp finalTime = HybridTimestamp.ZERO;

  /**
   * The final time last given to the fold; lags {@link #finalTime} while there is nothing to
   * settle.
   */
  private HybridTimestamp settledTime = HybridTimestamp.ZERO;

  private EntityMemory<S, E> memory;
  private boolean isSpoiled;

  /** The last request for which the journal did not reach back far enough. */
  private @Nullable Request lacksTail;

  LiveEntity(
      EntityKind<C, E, S> kind,
      String id,
      ReplicatedEntity<C, E, S> entity,
      EntityMemory<S, E> memory,
      HybridClock clock,
      IntSupplier level) {
    this.kind = kind;
    this.id = id;
    this.entity = entity;
    this.memory = memory;
    this.clock = clock;
    this.level = level;
    clock.observe(replica().latestTime());
  }

  /** Goes on with a new fold of the journal, which has at least the same events. */
  void replace(EntityMemory<S, E> refolded) {
    tooLate.addAll(cameTooLate());
    refolded.inheritPasts(memory);
    memory = refolded;
    settledTime = HybridTimestamp.ZERO;
    clock.observe(replica().latestTime());
  }

  /** Returns the events that arrived although they are ordered before final ones. */
  List<Dot> cameTooLate() {
    List<Dot> late = replica().fold().cameTooLate();
    for (TailWanted wanted : memory.deferred().wants()) {
      if (wanted.needed() != null && wanted.needed().time().compareTo(settledTime) <= 0) {
        tooLate.add(wanted.needed().dot());
      }
    }
    return tooLate.isEmpty() ? late : Stream.concat(tooLate.stream(), late.stream()).toList();
  }

  private EntityReplica<S, E> replica() {
    return memory.replica();
  }

  EntityMemory<S, E> memory() {
    return memory;
  }

  /**
   * A command's options (see {@link dev.converge.pekko.RunOptions}), span, precondition and guard,
   * and this replica's floor.
   */
  record Request(
      @Nullable OriginId name,
      @Nullable VersionVector seen,
      @Nullable Long commandHash,
      List<OriginId> own,
      @Nullable Long notAfter,
      @Nullable String author,
      @Nullable Span span,
      @Nullable Predicate<EntityAnswer<?>> condition,
      VersionVector floor,
      @Nullable CommandGuard<?> guard) {
    static final Request PLAIN = new Request(null, null, null);

    Request(
        @Nullable OriginId name,
        @Nullable VersionVector seen,
        @Nullable Long commandHash,
        List<OriginId> own,
        @Nullable Long notAfter,
        @Nullable String author,
        @Nullable Span span,
        @Nullable Predicate<EntityAnswer<?>> condition,
        VersionVector floor) {
      this(name, seen, commandHash, own, notAfter, author, span, condition, floor, null);
    }

    Request(@Nullable OriginId name, @Nullable VersionVector seen, @Nullable Long commandHash) {
      this(name, seen, commandHash, List.of(), null, null, null, null, VersionVector.empty());
    }

    Request onlyIf(Predicate<EntityAnswer<?>> test) {
      return new Request(name, seen, commandHash, own, notAfter, author, span, test, floor, guard);
    }

    Request guardedBy(CommandGuard<?> by) {
      return new Request(
          name, seen, commandHash, own, notAfter, author, span, condition, floor, by);
    }

    /** Returns the command's author, who saw the state that {@code seenState} computes. */
    <T> CommandAuthor<T> authorWith(Supplier<T> seenState) {
      return new CommandAuthor<>() {
        @Override
        public T state() {
          return seenState.get();
        }

        @Override
        public boolean hasLoaded() {
          return Request.this.hasLoaded();
        }

        @Override
        public Optional<CommandUser> user() {
          return caller();
        }
      };
    }

    boolean hasLoaded() {
      return seen == null || !seen.isEmpty();
    }

    private Optional<CommandUser> caller() {
      Optional<CommandUser> user = guard == null ? Optional.empty() : guard.user();
      return user.isPresent() || author == null
          ? user
          : Optional.of(new CommandUser(author, Set.of()));
    }
  }

  /**
   * Decides a command, and takes its events in.
   *
   * @throws CommandRefusedException if the entity refuses
   * @throws StaleContextException if its context lacks events below the floor
   * @throws UserCodeException if its events cannot be encoded, decoded or folded
   * @throws TailWantedException if its context needs what has left memory; nothing is done then
   */
  Decided<S> run(C command, Request request) {
    return perform(command, request, (state, author) -> entity.onCommand(state, command, author));
  }

  /** Works like {@link #run}, for a person's decision on a conflict. */
  Decided<S> decide(Dot conflict, Choice<C> choice, Request request) {
    return perform(
        null,
        request,
        (state, author) -> {
          OpenConflict<E> open =
              conflicts().stream()
                  .filter(one -> one.escalation().id().equals(conflict))
                  .findFirst()
                  .orElseThrow(
                      () ->
                          new CommandRefusedException("open conflict " + conflict + " not found"));
          if (choice instanceof Choice.Side<C> side
              && !open.escalation().sides().contains(side.side())) {
            throw new CommandRefusedException(
                side.side()
                    + " is not a side of the conflict; the sides are "
                    + open.escalation().sides());
          }
          return entity.onDecision(state, open, choice);
        });
  }

  /**
   * Writes an event of a former incarnation as an own one, unless its name counts already. What
   * follows from it was decided long ago, so nothing is decided anew.
   *
   * @param notLater see {@link RecoveredWrites#notLater}
   * @throws UnreadableException if its payload cannot be read
   * @throws TailWantedException as in {@link #run}
   */
  Decided<S> bring(EventRecord former, OriginId name, CausalContext seen, Set<Dot> notLater) {
    Optional<Dot> counted = replica().find(name);
    if (counted.isPresent()) {
      return brought(counted.get(), List.of());
    }
    E event = RecoveredWrites.payload(this, former.event(decoded(former)), seen, notLater);
    List<EventRecord> records = mint(List.of(event), name, former.fields(), seen, null, null, null);
    return brought(records.get(0).dot(), records);
  }

  /**
   * Omits the state, which the caller does not use. The event was acknowledged once, so it is
   * stored like a peer's event even if it cannot be folded.
   */
  private Decided<S> brought(Dot dot, List<EventRecord> records) {
    return new Decided<>(kind.model().emptyState(), replica().vector(), List.of(dot), records);
  }

  /**
   * Returns whether the memory contains events of a failed command. The fold cannot take an event
   * back, so the entity must be loaded again.
   */
  boolean isSpoiled() {
    return isSpoiled;
  }

  /**
   * Creates the entity's erasure record. It is not folded, and this object is unusable afterwards.
   */
  EventRecord erase(String reason) {
    if (memory.parked().hasOf(replica().self())) {
      throw new EntityUnavailableException(
          "this node wrote events of the entity with newer code than it now runs;"
              + " upgrade this node",
          null);
    }
    clock.observe(replica().latestTime());
    Dot next = replica().vector().next(replica().self());
    return Erased.record(next, clock.now(), replica().context(), reason);
  }

  private E decoded(EventRecord former) {
    if (!kind.schema().reads(former.schemaVersion())) {
      throw new EntityUnavailableException(
          "event "
              + former.dot()
              + " was written by newer code than this node runs; upgrade this node",
          null);
    }
    return kind.schema().decode(former.payload(), former.schemaVersion());
  }

  /** Decides a command, or with null a decision on a conflict. */
  private Decided<S> perform(
      @Nullable C command, Request request, BiFunction<S, CommandAuthor<S>, Effect<E>> decide) {
    try {
      return decideAndMint(command, request, decide);
    } catch (RuntimeException e) {
      requireExact();
      throw e;
    }
  }

  /** Abandons a command whose outcome may rest on omitted rivals, so that it is run again. */
  private void requireExact() {
    TailWanted missed = memory.missed();
    if (missed != null) {
      isSpoiled = true;
      throw new TailWantedException(missed.forLaterEvents());
    }
  }

  private Decided<S> decideAndMint(
      @Nullable C command, Request request, BiFunction<S, CommandAuthor<S>, Effect<E>> decide) {
    if (memory.parked().hasOf(replica().self())) {
      throw new EntityUnavailableException(
          "this node wrote events of "
              + kind.type().key(id)
              + " with newer code than it now runs; upgrade this node",
          null);
    }
    OriginId name = storedName(request);
    List<Dot> counted = name == null ? List.of() : replica().fold().standsFor(name);
    if (name != null && !counted.isEmpty()) {
      requireSame(name, request);
      return new Decided<>(replica().state(), replica().vector(), counted, List.of());
    }
    CommandGuard.Check<S> check = admit(request);
    requireCondition(request);
    AuthorView<S, E> author =
        request.seen() == null
            ? null
            : new AuthorView<>(memory, request.seen(), request.own(), request.floor());
    boolean usesContext = author != null && (command == null || entity.usesContext(command));
    boolean isStale = author != null && usesContext && (request == lacksTail || author.isStale());
    // Null is everything here. A command that ignores its context need not load old events for it.
    CausalContext context = author == null || isStale ? null : author.context(usesContext);
    Supplier<S> seenState =
        () -> {
          S seen = stateSeenBy(author, context);
          return check == null ? seen : check.disclosed(seen);
        };
    Effect<E> effect;
    try {
      effect =
          author != null && isStale
              ? decideStale(command, author, request)
              : decide.apply(replica().state(), request.authorWith(seenState));
    } catch (IllegalArgumentException e) {
      throw new CommandRefusedException(String.valueOf(e.getMessage()));
    }
    requireExact();
    if (effect instanceof Effect.Refuse<E> refusal) {
      throw new CommandRefusedException(refusal.reason());
    }
    if (check != null && effect instanceof Effect.None<?>) {
      check.unchanged();
    }
    CausalContext stored =
        author != null && context != null && entity instanceof DeltaEntity
            ? author.context(false)
            : context;
    List<EventRecord> records =
        effect instanceof Effect.Persist<E> persist
            ? mint(
                persist.events(), name, fields(request), stored, request.notAfter(), author, check)
            : List.of();
    List<Dot> written = mapped(records, EventRecord::dot);
    Decided<S> decided;
    try {
      decided = new Decided<>(replica().state(), replica().vector(), written, records);
    } catch (FoldException e) {
      isSpoiled = true;
      throw notStored("folding", Objects.requireNonNullElse(e.getCause(), e));
    }
    if (context != null && !written.isEmpty() && (context.isEmpty() || !request.hasLoaded())) {
      requireNotDiscarded(written.get(0), context.isEmpty());
    }
    if (check != null && stored != null && !records.isEmpty()) {
      isSpoiled = true;
      check.resolved(decided.state());
      isSpoiled = false;
    }
    return decided;
  }

  /** Refuses a write that has lost only because its author had not loaded the entity. */
  private void requireNotDiscarded(Dot written, boolean isFirst) {
    Folded<E> folded = event(written).orElse(null);
    String refusal =
        folded != null
                && folded.decision() instanceof Decision.Discard
                && entity instanceof DiscardingEntity discarding
            ? discarding.unloadedRefusal(folded.event().payload(), isFirst)
            : null;
    if (refusal != null) {
      isSpoiled = true;
      throw new CommandRefusedException(refusal);
    }
  }

  @SuppressWarnings("unchecked") // the typed reference that sent the request supplied the guard
  private CommandGuard.@Nullable Check<S> admit(Request request) {
    CommandGuard<S> guard = (CommandGuard<S>) request.guard();
    return guard == null
        ? null
        : guard.admit(state(), !version().isEmpty() || !memory.parked().isEmpty());
  }

  /** Returns the name under which a request already counts, or else its own. */
  private @Nullable OriginId storedName(Request request) {
    OriginId name = request.name();
    if (name == null || request.author() == null || !replica().fold().standsFor(name).isEmpty()) {
      return name;
    }
    OriginId other = CallerKeys.otherName(name, request.author());
    return other != null && !replica().fold().standsFor(other).isEmpty() ? other : name;
  }

  private UserCodeException notStored(String step, Throwable thrown) {
    UserCode.rethrowIfFatal(thrown);
    return new UserCodeException(
        "%s an event of the command to %s/%s threw %s; nothing was stored"
            .formatted(step, kind.type().name(), id, thrown),
        thrown);
  }

  private byte[] encoded(E event) {
    try {
      return kind.schema().encode(event);
    } catch (Throwable e) {
      throw notStored("encoding", e);
    }
  }

  /** Returns an event as peers, and this node after a restart, will read it. */
  private E readBack(byte[] payload, int version) {
    try {
      return kind.schema().decode(payload, version);
    } catch (Throwable e) {
      throw notStored("decoding", e);
    }
  }

  private void requireCondition(Request request) {
    Predicate<EntityAnswer<?>> condition = request.condition();
    // Without a token: earlier commands of this batch have no log positions yet.
    if (condition != null
        && !condition.test(
            new EntityAnswer<>(
                id,
                state(),
                version(),
                false,
                SessionToken.EMPTY,
                List.of(),
                memory.parked().count()))) {
      throw new PreconditionFailedException(kind.type().name(), id);
    }
  }

  private void requireSame(OriginId name, Request request) {
    Long commandHash = request.commandHash();
    Optional<Long> counted = replica().fold().commandHash(name);
    if (commandHash != null && counted.isPresent() && !counted.get().equals(commandHash)) {
      admit(request); // a caller whom the guard rejects must not learn that the name is in use
      throw new RequestReusedException(name);
    }
  }

  /** Maps a command's events; most have one, for which a stream costs more than the work. */
  private static <A, B> List<B> mapped(List<A> events, Function<A, B> mapping) {
    return events.size() == 1
        ? List.of(mapping.apply(events.get(0)))
        : events.stream().map(mapping).toList();
  }

  /**
   * Records that the journal no longer has the events that a request's author has missed.
   *
   * @return whether the request can now be decided, as a stale one
   */
  boolean tailIsGone(Request request) {
    boolean isNew = request.seen() != null && request != lacksTail;
    lacksTail = request;
    return isNew;
  }

  private Effect<E> decideStale(@Nullable C command, AuthorView<S, E> author, Request request) {
    StaleCommands<C, E, S> handler = kind.staleCommands();
    if (command == null) {
      throw stale();
    }
    if (handler == null) {
      Effect<E> effect =
          entity.onCommand(
              state(),
              command,
              request.<S>authorWith(
                  () -> {
                    throw stale();
                  }));
      if (effect instanceof Effect.Persist<E> persist
          && ContextProbe.matters(kind, replica(), persist.events(), clock.now())) {
        throw stale();
      }
      return effect;
    }
    return handler
        .onStaleCommand(state(), command, event -> author.saw(event).orElseThrow(this::stale))
        .orElseThrow(this::stale);
  }

  private StaleContextException stale() {
    return new StaleContextException(kind.type().name(), id);
  }

  /**
   * Returns the event fields for a request; only a declared revision until all replicas read
   * fields.
   */
  private EventFields fields(Request request) {
    if (level.getAsInt() < LEVEL_OF_FIELDS) {
      // A new cluster is at this level until it has formed, and a revision must not be lost there.
      return EventFields.NONE.withRevision(kind.type().revision());
    }
    EventFields fields =
        EventFields.of(FoldRules.NEWEST, request.commandHash())
            .withRevision(kind.type().revision());
    if (entity instanceof ConfiguredEntity configured) {
      fields = fields.withSettings(configured.settings());
    }
    return request.author() == null ? fields : fields.by(request.author());
  }

  private S stateSeenBy(@Nullable AuthorView<S, E> author, @Nullable CausalContext context) {
    if (author == null || context == null) {
      return replica().state();
    }
    if (context.isEmpty()) {
      return kind.model().emptyState();
    }
    return author.state(context);
  }

  private List<EventRecord> mint(
      List<E> events,
      @Nullable OriginId name,
      EventFields fields,
      @Nullable CausalContext seen,
      @Nullable Long notAfter,
      @Nullable AuthorView<S, E> author,
      CommandGuard.@Nullable Check<S> check) {
    TailWanted rivals =
        seen == null ? null : memory.trimmer().wantedBy(seen, FoldLimits.END_OF_TIME);
    if (rivals != null) {
      throw new TailWantedException(rivals);
    }
    // The codec runs first: if it fails, nothing has been minted.
    List<byte[]> payloads = mapped(events, this::encoded);
    int[] versions = new int[events.size()];
    List<E> decoded = new ArrayList<>(events.size());
    for (int i = 0; i < versions.length; i++) {
      versions[i] = kind.schema().versionOf(events.get(i));
      decoded.add(readBack(payloads.get(i), versions[i]));
    }
    clock.observe(replica().latestTime());
    List<ReplicatedEvent<E>> minted = new ArrayList<>(events.size());
    List<EventRecord> records = new ArrayList<>(events.size());
    CausalContext context = seen == null ? replica().context() : seen;
    Dot first = replica().vector().next(replica().self());
    HybridTimestamp time = clock.now(events.size());
    long last = HybridTimestamp.ofPacked(time.packed() + events.size() - 1).millis();
    if (notAfter != null && last > notAfter) {
      throw new CommandTooLateException(last - notAfter);
    }
    if (check != null) {
      // Before minting, because the replica cannot take an event back.
      HybridTimestamp at = time;
      CausalContext after = context;
      check.persisting(() -> preview(decoded, versions, name, fields, at, after));
    }
    for (int i = 0; i < events.size(); i++) {
      ReplicatedEvent<E> event;
      try {
        event =
            replica()
                .mint(
                    decoded.get(i),
                    payloads.get(i),
                    time,
                    versions[i],
                    name == null ? null : name.event(i + 1, events.size(), first),
                    fields,
                    context);
      } catch (TailNeededException e) {
        // Of several events only the first can: the others have seen what it has, and it.
        throw new TailWantedException(TailWanted.of(e.needed()));
      }
      context = context.with(event.dot());
      time = time.next();
      minted.add(event);
      records.add(EventRecord.of(event, payloads.get(i)));
    }
    // The fold also calls equals() of states and decisions, which can throw.
    isSpoiled = true;
    memory.minted(minted, payloads);
    requireExact();
    if (author != null) {
      author.wrote(name, minted);
    }
    isSpoiled = false;
    return records;
  }

  /** Returns the state with events applied that are not minted yet. Changes nothing. */
  private S preview(
      List<E> events,
      int[] versions,
      @Nullable OriginId name,
      EventFields fields,
      HybridTimestamp time,
      CausalContext context) {
    S state = state();
    Dot dot = version().next(self());
    for (int i = 0; i < versions.length; i++) {
      // The bytes only feed the event's hash, which an event handler cannot read.
      ReplicatedEvent<E> event =
          ReplicatedEvent.of(
              dot, time, context, versions[i], name, fields, events.get(i), new byte[0]);
      try {
        state =
            kind.model()
                .apply(state, event.payload(), EventContext.of(event, Decision.apply(), List.of()));
      } catch (Throwable e) {
        throw notStored("folding", e);
      }
      context = context.with(dot);
      dot = new Dot(dot.replica(), dot.sequence() + 1);
      time = time.next();
    }
    return state;
  }

  /**
   * Takes in rows that were committed, own and others'.
   *
   * @throws UnreadableException if a row is damaged
   */
  void take(List<LoggedEvent> rows) {
    memory.take(rows);
    clock.observe(replica().latestTime());
  }

  /**
   * Takes note of how far all replicas are; all rows that this rests on must have been {@linkplain
   * #take taken}.
   *
   * @param ownHold own events behind this LSN stay in memory
   */
  void advance(Frontier frontier, long ownHold) {
    stable = frontier.stable();
    memory.advance(frontier, ownHold);
    knows(frontier);
    settledTime = finalTime;
  }

  /**
   * Takes note of what is final, and lets nothing go yet; all rows that this rests on must have
   * been {@linkplain #take taken}.
   */
  void knows(Frontier frontier) {
    finalTime = finalTime.max(memory.heldBack(frontier.finalTime()));
  }

  /** Returns whether all of these events are here and final. */
  boolean isFinal(VersionVector version) {
    HybridTimestamp time = memory.finalFrom(version);
    return time != null && isFinal(time);
  }

  /** Returns whether all events up to a time are final. */
  boolean isFinal(HybridTimestamp time) {
    return time.compareTo(finalTime) <= 0;
  }

  private boolean allFinal() {
    return memory.parked().isEmpty() && !memory.hasDeferred() && isFinal(replica().vector());
  }

  /** Returns the frontier progress that the entity waits for, or null. */
  @Nullable Unsettled unsettled() {
    if (memory.isTentative()) {
      // The times of evicted events are unknown, so any progress may make one of them final.
      EventPositions.Head last = memory.evicted(stable);
      boolean isSettled = last.time().compareTo(settledTime) <= 0;
      return new Unsettled(
          isSettled ? memory.places().firstAfter(settledTime) : settledTime.next(), last);
    }
    EventPositions.Head head = memory.places().head();
    return head == null ? null : new Unsettled(memory.places().firstAfter(settledTime), head);
  }

  /** Returns whether a conflict waits for a person. */
  boolean hasConflicts() {
    return !replica().openConflicts().isEmpty();
  }

  /** Returns the entity's current state as an answer. */
  EntityAnswer<S> answer() {
    return answer(replica().state(), replica().vector(), allFinal(), List.of(), null);
  }

  /** Builds the answer to a command once its events are stored and their positions known. */
  EntityAnswer<S> answer(Decided<S> decided, Request request) {
    boolean isFinal = memory.parked().isEmpty() && isFinal(decided.version());
    String lost = request.seen() == null ? null : lost(decided.written());
    return answer(decided.state(), decided.version(), isFinal, decided.written(), lost);
  }

  /**
   * Returns why the first of these events did not take effect as written; null if it did, or has
   * left memory.
   */
  private @Nullable String lost(List<Dot> written) {
    Optional<Folded<E>> first;
    try {
      first =
          memory.missed() == null
              ? written.stream().findFirst().flatMap(this::event)
              : Optional.empty();
    } catch (FoldException e) {
      return null; // a peer's event that arrived during the commit; the write is stored
    }
    return first
        .map(Folded::decision)
        .filter(
            decision ->
                decision instanceof Decision.Discard || decision instanceof Decision.Replace)
        .flatMap(Decision::explanation)
        .orElse(null);
  }

  private EntityAnswer<S> answer(
      S state, VersionVector version, boolean isFinal, List<Dot> written, @Nullable String lost) {
    VersionVector seen = memory.places().lsnsOf(version);
    return new EntityAnswer<>(
        id,
        state,
        version,
        isFinal,
        SessionToken.of(seen),
        written,
        memory.parked().count(),
        placeOf(written, seen),
        replica().latestTime(),
        lost);
  }

  /** Returns the log positions of these events, or an upper bound for those released long ago. */
  private SessionToken placeOf(List<Dot> written, VersionVector seen) {
    VersionVector dots = VersionVector.empty();
    for (Dot dot : written) {
      dots = dots.with(dot.replica(), dot.sequence());
    }
    VersionVector places = written.isEmpty() ? dots : memory.places().lsnsOf(dots);
    for (Dot dot : written) {
      if (places.get(dot.replica()) == 0) {
        places = places.with(dot.replica(), seen.get(dot.replica()));
      }
    }
    return SessionToken.of(places);
  }

  HistoryPage<E> history(int from, int limit) {
    return replica().fold().historySoFar(from, limit);
  }

  /** Returns the number of released events. */
  long released() {
    return replica().fold().released();
  }

  /** Returns the end of what has left memory. */
  Stretch.Place gone() {
    return new Stretch.Place(
        released(),
        replica().fold().releasedVector(),
        memory.isTentative() ? finalTime : FoldLimits.END_OF_TIME);
  }

  Optional<Folded<E>> event(Dot dot) {
    return replica().eventByDot(dot);
  }

  List<OpenConflict<E>> conflicts() {
    SessionToken token = SessionToken.of(memory.places().lsnsOf(replica().vector()));
    List<OpenConflict<E>> open = new ArrayList<>();
    for (Escalation escalation : replica().openConflicts()) {
      open.add(
          new OpenConflict<>(
              kind.type().name(), id, escalation, replica().sides(escalation.id()), token));
    }
    return open;
  }

  /** Returns the entity's resolver if it adjusts recovered writes. */
  @SuppressWarnings("unchecked") // it resolves this entity's events
  @Nullable RecoveringResolver<S, E> recovering() {
    return entity.conflicts() instanceof RecoveringResolver<?, ?> resolver
        ? (RecoveringResolver<S, E>) resolver
        : null;
  }

  String shown() {
    return kind.type().name() + "/" + id;
  }

  ReplicaId self() {
    return replica().self();
  }

  S state() {
    return replica().state();
  }

  VersionVector version() {
    return replica().vector();
  }
}
