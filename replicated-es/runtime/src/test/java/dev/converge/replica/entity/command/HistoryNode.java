package dev.converge.replica.entity.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.Board;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.entity.BoardVariant;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.HistoryFold;
import dev.converge.replica.entity.storage.JournalFold;
import dev.converge.replica.entity.storage.OldEvents;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.entity.storage.PastEvent;
import dev.converge.replica.entity.storage.ReaderStates;
import dev.converge.replica.entity.storage.TentativeSnapshots;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One entity at one node, with a journal in memory: what the actor does, without one. */
@SuppressWarnings("NullAway.Init") // the constructor loads the entity
public final class HistoryNode {
  public static final String KEY = Board.TYPE.key("b");
  private static final String DEVICE = "~phone.run.";

  public final ReplicaId self;
  public final MemoryLog log;
  final NodeClock clock;
  final Map<ReplicaId, VersionVector> confirmed = new HashMap<>();
  final Map<ReplicaId, Promise> promises = new HashMap<>();

  /** The vector that local events count as seen. */
  VersionVector floor = VersionVector.empty();

  /** Floors that all have announced, each with the ends of the logs at that moment. */
  final Map<VersionVector, VersionVector> announced = new HashMap<>();

  /** What was stable at some moments, each with the ends of the logs then. No floor follows it. */
  final Map<VersionVector, VersionVector> stableBefore = new HashMap<>();

  private final ReplicatedEntity<Board.Command, Board.Event, Board.State> entity;
  private final EntityKind<Board.Command, Board.Event, Board.State> kind;
  private final EntityStorage<Board.State, Board.Event> archive;
  private final FoldLimits limits;
  private OldEvents old;
  private final AtomicLong nanos = new AtomicLong();
  private final ReaderStates readerStates = new ReaderStates(nanos::get, 1 << 20);
  private TentativeSnapshots<Board.State, Board.Event> tentative;

  public LiveEntity<Board.Command, Board.Event, Board.State> live;
  private HybridTimestamp finalSoFar = HybridTimestamp.ZERO;
  private VersionVector retainedAfter;
  int inexactFolds;
  int tailsRead;
  int checkpointsUsed;

  public HistoryNode(String name, LongSupplier wallMillis) {
    this(name, wallMillis, new Board(), FoldLimits.DEFAULT);
  }

  public HistoryNode(
      String name,
      LongSupplier wallMillis,
      ReplicatedEntity<Board.Command, Board.Event, Board.State> entity,
      FoldLimits limits) {
    this.entity = entity;
    this.limits = limits;
    kind = EntityKind.of(Board.TYPE, entity);
    self = ReplicaId.of(name);
    log = new MemoryLog(self);
    clock = new NodeClock(wallMillis, () -> 0);
    archive = new EntityStorage<>(KEY, kind, log, log, new OptionalSteps(() -> 0), () -> true);
    load(List.of(), false);
  }

  private void load(Collection<RefoldNeed> needs, boolean mayDefer) {
    live = new LiveEntity<>(kind, "b", entity, fold(needs, mayDefer), clock);
    old = new OldEvents(log, key -> false, readerStates, limits, 3);
  }

  private EntityMemory<Board.State, Board.Event> fold(
      Collection<RefoldNeed> needs, boolean mayDefer) {
    JournalFold<Board.State, Board.Event> fold =
        archive.load(
            new EntityStorage.Load(
                needs, limits, mayDefer, Long.MAX_VALUE, Integer.MAX_VALUE, () -> true));
    tentative = fold.tentative();
    return fold.finish();
  }

  /** Returns another memory of the entity, beside the live one. */
  public EntityMemory<Board.State, Board.Event> foldAgain() {
    return archive.load(EntityStorage.Load.complete(List.of(), limits)).finish();
  }

  /** Evicts what exceeds the limits, as the actor does after each batch. */
  void trim() {
    live.memory().trim(limits.tailBytes());
    if (live.memory().isTentative()) {
      tentative.offer(live.memory(), () -> Long.MAX_VALUE, 0);
    }
  }

  /**
   * Runs a command as somebody who had seen this much; null for all. Some are requests that were
   * sent to other nodes as well.
   */
  public void run(Board.Command command, @Nullable VersionVector seen, Random random) {
    String name = (random.nextBoolean() ? "r" : DEVICE) + (1 + random.nextInt(20));
    OriginId request = random.nextInt(3) == 0 ? new OriginId(name) : null;
    VersionVector all = seen == null ? null : seen.merge(floor);
    write(() -> live.run(command, new CommandRequest(request, all, 1L)), random);
  }

  /** Runs a command of an author who has seen nothing but the own earlier requests. */
  void blind(OriginId name, List<OriginId> own, Board.Command command, Random random) {
    CommandRequest request =
        new CommandRequest(
            name, VersionVector.empty(), null, own, null, null, null, null, VersionVector.empty());
    write(() -> live.run(command, request), random);
  }

  /** Sends a device's writes, possibly again. */
  void writesOfDevice(Board.Command command, Random random) {
    for (int number = 1; number <= 9; number++) {
      OriginId name = new OriginId(DEVICE + number);
      write(() -> live.run(command, new CommandRequest(name, null, 1L)), random);
    }
  }

  /** Counts the device's writes that were reduced to their numbers. */
  long numbersAlone() {
    return live.memory().replica().checkpoint().numbered().size();
  }

  /** Runs a command as a request of this name. */
  public void request(String name, Board.Command command, Random random) {
    CommandRequest named = new CommandRequest(new OriginId(name), null, null);
    write(() -> live.run(command, named), random);
  }

  void decide(OpenConflict<Board.Event> conflict, Choice<Board.Command> choice, Random random) {
    write(
        () -> {
          try {
            return live.decide(
                conflict.escalation().id(),
                choice,
                new CommandRequest(null, conflict.token().positions().merge(floor), null));
          } catch (CommandRefusedException e) {
            return live.run(new Board.Command("x", List.of()), CommandRequest.PLAIN);
          }
        },
        random);
  }

  private void write(Supplier<CommandResult<Board.State>> decide, Random random) {
    CommandResult<Board.State> decided;
    List<RefoldNeed> needs = new ArrayList<>();
    while (true) {
      try {
        decided = decide.get();
        break;
      } catch (RefoldNeededException e) {
        inexactFolds += live.isSpoiled() ? 1 : 0;
        needs.add(e.wanted());
        retainedAfter = e.wanted().author() == null ? null : e.wanted().author().seen();
        assertThat(needs).as("the search for a checkpoint ends").hasSizeLessThan(20);
        refold(needs);
      }
    }
    List<LoggedEvent> stored = new ArrayList<>();
    for (EventRecord record : decided.events()) {
      // Rows of other entities lie between.
      long lsn = log.held().get(self) + 1 + random.nextInt(2);
      stored.add(commit(row(self, lsn, log.held(), EventRecordCodec.encode(record))));
    }
    checkAuthorsState(decided);
    live.take(stored);
    assertThat(live.memory().hasDeferred()).isFalse();
    trim();
  }

  /** Checks that a command saw the naive fold of the events in its context. */
  private void checkAuthorsState(CommandResult<Board.State> decided) {
    if (entity instanceof BoardVariant && !decided.events().isEmpty()) {
      EventRecord first = decided.events().get(0);
      String text = kind.schema().decode(first.payload(), first.schemaVersion()).text();
      if (text.contains(" saw ")) {
        List<ReplicatedEvent<Board.Event>> seen =
            events().stream().filter(event -> first.context().contains(event.dot())).toList();
        assertThat(text).endsWith(BoardVariant.saw(NaiveFold.fold(kind.model(), seen).state()));
      }
    }
  }

  private static LogRow row(ReplicaId origin, long lsn, VersionVector after, byte[] encoded) {
    return new LogRow(origin, lsn, after, new LogEntry.Event(KEY, encoded), 0);
  }

  private LoggedEvent commit(LogRow row) {
    LogRow placed = log.add(row);
    return LoggedEvent.of(placed, (LogEntry.Event) placed.entry());
  }

  /** Stores some of what another holds, and takes it in. */
  public void receive(HistoryNode other, Random random) {
    List<LoggedEvent> stored = new ArrayList<>();
    int most = 1 + random.nextInt(8);
    for (LogRow row : other.log.rows) {
      if (stored.size() < most && row.lsn() > log.held().get(row.origin())) {
        stored.add(commit(row));
      }
    }
    take(stored);
    confirmed.merge(other.self, other.log.held(), VersionVector::merge);
    other.promises.forEach((origin, promise) -> {
      if (log.held().get(origin) >= promise.lsn()) {
        promises.merge(origin, promise, (a, b) -> a.time().compareTo(b.time()) < 0 ? b : a);
      }
    });
  }

  private void take(List<LoggedEvent> rows) {
    live.take(rows);
    RefoldNeed missed = live.memory().missed();
    if (missed != null) {
      inexactFolds++;
      refold(List.of(missed));
    } else if (live.memory().hasDeferred()) {
      refold(live.memory().deferred().wants());
    }
    trim();
  }

  private void refold(List<RefoldNeed> needs) {
    tailsRead++;
    if (live.isSpoiled()) {
      load(needs, false);
    } else {
      live.replace(fold(needs, false));
    }
    assertThat(live.memory().hasDeferred()).isFalse();
  }

  void promise() {
    promises.put(self, new Promise(log.held().get(self), clock.promisable()));
  }

  /** Returns the time up to which all events were stable before the logs that have come since. */
  private HybridTimestamp unrepeatable(HybridTimestamp finalTime) {
    VersionVector old = VersionVector.empty();
    for (Map.Entry<VersionVector, VersionVector> one : stableBefore.entrySet()) {
      old = log.held().covers(one.getValue()) ? old.merge(one.getKey()) : old;
    }
    long time = finalTime.packed();
    for (LogRow row : log.rows) {
      if (row.lsn() > old.get(row.origin())) {
        time = Math.min(time, ((LogEntry.Event) row.entry()).record().time().packed() - 1);
      }
    }
    return HybridTimestamp.ofPacked(time);
  }

  void advance(List<HistoryNode> all) {
    retainedAfter = null;
    advanceRetaining(all);
  }

  /** Keeps the events that the last late author had not seen, until the next advance. */
  void advanceRetaining(List<HistoryNode> all) {
    HybridTimestamp time = new HybridTimestamp(HybridTimestamp.MAX_MILLIS, 0);
    VersionVector stable = log.held();
    for (HistoryNode one : all) {
      Promise promise = promises.getOrDefault(one.self, new Promise(0, HybridTimestamp.ZERO));
      time = promise.time().compareTo(time) < 0 ? promise.time() : time;
      stable =
          one == this
              ? stable
              : stable.meet(confirmed.getOrDefault(one.self, VersionVector.empty()));
    }
    // A floor counts once all that was written before the announcements has come.
    VersionVector counted = VersionVector.empty();
    for (Map.Entry<VersionVector, VersionVector> one : announced.entrySet()) {
      counted = log.held().covers(one.getValue()) ? counted.merge(one.getKey()) : counted;
    }
    finalSoFar = finalSoFar.max(time);
    live.advance(
        new Frontier(time, stable, counted, unrepeatable(time)), Long.MAX_VALUE, retainedAfter);
    retainedAfter = null;
    assertThat(live.cameTooLate()).isEmpty();
  }

  void checkpoint() {
    if (live.memory().isTentative()) {
      tentative.leaves(live.memory());
      return;
    }
    EntitySnapshot<Board.State, Board.Event> checkpoint = live.memory().snapshot();
    SnapshotCodec<Board.State, Board.Event> form = Objects.requireNonNull(kind.snapshotCodec());
    byte[] bytes = form.encode(checkpoint);
    assertThat(form.decode(bytes)).isEqualTo(checkpoint);
    log.save(KEY, checkpoint.position(), bytes);
  }

  /** Loses its memory, and some of its checkpoints. */
  void restart(Random random) {
    while (log.checkpoints.size() > 3) {
      log.checkpoints.pollFirstEntry();
    }
    if (random.nextInt(3) == 0) {
      log.checkpoints.pollLastEntry();
    }
    // A crash can lose any block of results.
    Random crash = new Random(log.rows.size());
    log.results.values().removeIf(row -> crash.nextInt(4) == 0);
    load(List.of(), true);
    take(List.of());
    if (live.released() > 0) {
      checkpointsUsed++;
    }
  }

  private List<ReplicatedEvent<Board.Event>> events() {
    List<ReplicatedEvent<Board.Event>> events = new ArrayList<>();
    for (LoggedEvent row :
        log.rows.stream().map(row -> LoggedEvent.of(row, (LogEntry.Event) row.entry())).toList()) {
      events.add(kind.schema().read(KEY, row).event());
    }
    return events;
  }

  /** Checks the state against a fold of all events. */
  void check() {
    NaiveFold.Result<Board.State, Board.Event> naive = NaiveFold.fold(kind.model(), events());
    assertThat(live.state()).isEqualTo(naive.state());
    assertThat(live.conflicts().stream().map(OpenConflict::escalation).toList())
        .isEqualTo(naive.conflicts());
    checkOld(naive.history());
  }

  /** Checks the history of released events against the naive fold. */
  private void checkOld(List<Folded<Board.Event>> naive) {
    HistoryFold.Position gone = live.gone();
    int from = 0;
    while (from < gone.events()) {
      int limit = 1 + naive.size() % 7;
      List<Folded<Board.Event>> events = old(from, limit);
      assertThat(events).hasSizeGreaterThanOrEqualTo((int) Math.min(limit, gone.events() - from));
      for (int i = 0; i < events.size(); i++) {
        assertShows(events.get(i), naive.get(from + i), gone.finalTime());
      }
      Dot dot = events.get(events.size() - 1).dot();
      from += events.size();
      assertShows(
          old.find(archive, Set.of(dot), List.of(), false, gone).get(0).outcome(),
          naive.get(from - 1),
          gone.finalTime());
    }
    checkOldStates(naive, gone);
  }

  /** Checks the states after some events, for readers with and without their previous state. */
  private void checkOldStates(List<Folded<Board.Event>> naive, HistoryFold.Position gone) {
    Random random = new Random(naive.size());
    for (int at = random.nextInt(9); at < gone.events(); at += 1 + random.nextInt(9)) {
      nanos.addAndGet(TimeUnit.MINUTES.toNanos(random.nextInt(2)));
      readerStates.expire();
      Set<Dot> dots =
          new HashSet<>(List.of(naive.get(at).dot(), naive.get(random.nextInt(at + 1)).dot()));
      var found = old.find(archive, dots, List.of(), true, gone);
      assertThat(found)
          .extracting(one -> one.outcome().dot())
          .hasSameElementsAs(dots)
          .hasSameSizeAs(dots);
      for (PastEvent<Board.State, Board.Event> one : found) {
        var prefix = naive.stream().limit(one.index() + 1).map(Folded::event).toList();
        assertShows(one.outcome(), naive.get((int) one.index()), gone.finalTime());
        var folded =
            isCommandStored(prefix.getLast(), naive) ? withLastCommandEnded(prefix) : prefix;
        assertThat(one.state()).isEqualTo(NaiveFold.fold(kind.model(), folded).state());
        assertThat(log.rows)
            .filteredOn(row -> row.lsn() <= one.lsns().get(row.origin()))
            .hasSameSizeAs(prefix);
      }
    }
  }

  /** Returns whether a history has the last event of an event's command. */
  private static boolean isCommandStored(
      ReplicatedEvent<Board.Event> event, List<Folded<Board.Event>> history) {
    Dot last =
        new Dot(event.dot().replica(), event.dot().sequence() + event.fields().eventsAfter());
    return history.stream().anyMatch(it -> it.dot().equals(last));
  }

  /** Ends a command that a prefix divides, because a fold would set it aside as incomplete. */
  private static List<ReplicatedEvent<Board.Event>> withLastCommandEnded(
      List<ReplicatedEvent<Board.Event>> prefix) {
    int start = prefix.size();
    ReplicaId origin = prefix.getLast().dot().replica();
    while (start > 0
        && prefix.get(start - 1).fields().eventsAfter() > 0
        && prefix.get(start - 1).dot().replica().equals(origin)) {
      start--;
    }
    List<ReplicatedEvent<Board.Event>> events = new ArrayList<>(prefix);
    for (int i = start; i < events.size(); i++) {
      ReplicatedEvent<Board.Event> event = events.get(i);
      EventFields fields = event.fields().inCommand(i - start, events.size() - start);
      events.set(i, EventRecord.of(event, new byte[0]).with(fields).event(event.payload()));
    }
    return events;
  }

  /** Returns a page of what has left memory. */
  List<Folded<Board.Event>> old(int from, int limit) {
    return old.page(archive, from, limit, Long.MAX_VALUE, live.gone()).stream()
        .map(PastEvent::outcome)
        .toList();
  }

  /** Loses the stored results. */
  void forget() {
    old.invalidate(KEY);
  }

  /** Checks an old event; only beyond the window may its list of rivals be abbreviated. */
  private void assertShows(
      Folded<Board.Event> shown, Folded<Board.Event> naive, HybridTimestamp finalTime) {
    boolean mayBeShort = limits.window() < log.rows.size();
    assertThat(shown)
        .isEqualTo(
            new Folded<>(
                naive.event(),
                naive.decision(),
                mayBeShort ? shown.concurrentWith() : naive.concurrentWith(),
                naive.duplicateOf(),
                shown.isFinal()));
    assertThat(naive.concurrentWith()).containsAll(shown.concurrentWith());
    if (shown.event().time().compareTo(finalTime) <= 0) {
      assertThat(shown.isFinal()).isTrue();
    } else if (shown.isFinal()) {
      // A mark may know more than an entity that was just loaded.
      assertThat(shown.event().time()).isLessThanOrEqualTo(finalSoFar);
    }
  }
}
