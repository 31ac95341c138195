package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryCompactedException;
import dev.converge.pekko.HistoryWithStates;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.storage.EntityErrors;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import dev.converge.replica.entity.storage.PastEvent;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the past states of one entity. A read begins with one query of the live entity, which fixes
 * the set of events. Those that have left memory are then read from the stored results of {@link
 * dev.converge.replica.entity.storage.OldEvents}, where a time is found by bisection. A repeated
 * read therefore costs O(log events), in bounded memory.
 */
public final class PastStates<C, E, S> {
  /** Bounds how long a page occupies the entity, which computes each state separately. */
  private static final int MAX_PAGE = 100;

  /** The bytes of states, or of encoded events, after which a page ends. */
  private static final long PAGE_BYTES = 4 << 20;

  /** The old states that are read at once, before their size is known. */
  private static final int CHUNK = 10;

  private static final Instant LATEST = Instant.ofEpochMilli(HybridTimestamp.MAX_MILLIS);

  private final EntityRuntime runtime;
  private final EntityType<C, E, S> type;
  private final String id;
  private final String key;

  /** The rest of a read, which no longer needs the live entity. */
  interface Read<A> {
    CompletionStage<A> finish();
  }

  PastStates(EntityRuntime runtime, EntityType<C, E, S> type, String id) {
    this.runtime = runtime;
    this.type = type;
    this.id = id;
    this.key = type.key(id);
  }

  /**
   * Returns the last timestamp in the millisecond of an instant, or in the nearest possible one.
   */
  public static HybridTimestamp endOf(Instant time) {
    Instant capped = time.isAfter(LATEST) ? LATEST : time;
    long millis = capped.isBefore(Instant.EPOCH) ? 0 : capped.toEpochMilli();
    return new HybridTimestamp(millis, HybridTimestamp.MAX_COUNTER);
  }

  /** Validates the arguments of a page of history. */
  public static void checkPage(int from, int limit) {
    if (from < 0 || limit < 1) {
      throw new IllegalArgumentException("from must be at least 0 and limit at least 1");
    }
  }

  Read<EntityAnswer<S>> at(LiveEntity<C, E, S> live, HybridTimestamp time) {
    EntityMemory<S, E> memory = live.memory();
    Certainty certainty = certainty(live, time);
    HybridTimestamp latest = memory.replica().latestTime();
    if (latest.compareTo(time) <= 0) {
      return done(answer(memory, live.state(), live.version(), latest, certainty));
    }
    EntityAnswer<S> recent = inMemory(live, event -> event.time().compareTo(time) <= 0, time);
    if (recent != null) {
      return done(recent);
    }
    Position gone = live.gone();
    return gone.events() == 0
        ? done(from(EntityMemory.nothing(live.kind().model()), certainty))
        : inJournal(storage -> oldAt(storage, time, gone, certainty));
  }

  Read<Optional<EntityAnswer<S>>> after(LiveEntity<C, E, S> live, Dot dot) {
    Position gone = live.gone();
    if (gone.dots().contains(dot)) {
      long parked = live.memory().parked().count();
      return inJournal(storage -> {
        PastEvent<S, E> event = withState(storage, dot, gone, "after this event");
        boolean isFinal = event.outcome().isFinal();
        return Optional.of(from(event, new Certainty(isFinal, isFinal ? 0 : parked)));
      });
    }
    if (live.memory().parked().contains(dot)) {
      throw new EntityUnavailableException(
          "only newer code can read this event of %s; upgrade this node, or use another"
              .formatted(Keys.shown(key)),
          null);
    }
    return done(
        live.event(dot)
            .map(Folded::event)
            .map(last -> inMemory(live, it -> isUpTo(it, last), last.time())));
  }

  private static boolean isUpTo(ReplicatedEvent<?> event, ReplicatedEvent<?> last) {
    int order = event.time().compareTo(last.time());
    return order < 0 || (order == 0 && event.dot().compareTo(last.dot()) <= 0);
  }

  Read<HistoryWithStates<E, S>> page(LiveEntity<C, E, S> live, int from, int wanted) {
    int limit = Math.min(wanted, MAX_PAGE);
    Position gone = live.gone();
    int firstRecent = Math.toIntExact(Math.max(from, gone.events()));
    HistoryPage<E> recent = live.history(firstRecent, limit);
    IndexedFold<S, E> fold = live.memory().replica().fold();
    long stateBytes = live.memory().stateSize().bytes();
    Page newer = new Page(recent.from(), recent.total(), limit);
    for (Folded<E> event : recent.events()) {
      if (!newer.isFull()) {
        newer.add(event, fold.stateAfter(event.dot()).orElseThrow(), stateBytes);
      }
    }
    if (from >= gone.events()) {
      return done(newer.result());
    }
    return inJournal(storage -> {
      Page page = oldPage(storage, from, gone, newer);
      for (int i = 0;
          page.next() == newer.from + i && i < newer.events.size() && !page.isFull();
          i++) {
        page.add(newer.events.get(i), newer.states.get(i), stateBytes);
      }
      return page.result();
    });
  }

  /** A page that is being filled. */
  private final class Page {
    final int from;
    final int total;
    final int limit;
    final List<Folded<E>> events = new ArrayList<>();
    final List<S> states = new ArrayList<>();
    private long bytes;

    Page(int from, int total, int limit) {
      this.from = from;
      this.total = total;
      this.limit = limit;
    }

    int next() {
      return from + events.size();
    }

    boolean isFull() {
      return events.size() >= limit || bytes >= PAGE_BYTES;
    }

    void add(Folded<E> event, S state, long stateBytes) {
      events.add(Copies.ofOutcome(event));
      states.add(Copies.of(state));
      bytes += stateBytes;
    }

    HistoryWithStates<E, S> result() {
      return new HistoryWithStates<>(new HistoryPage<>(events, from, total), states);
    }
  }

  private Page oldPage(EntityStorage<S, E> storage, int from, Position gone, Page newer) {
    List<PastEvent<S, E>> old =
        runtime.oldEvents().page(storage, from, newer.limit, PAGE_BYTES, gone);
    int first = old.isEmpty() ? newer.from : Math.toIntExact(old.getFirst().index());
    Page page = new Page(first, newer.total, newer.limit);
    for (int i = 0; i < old.size() && !page.isFull(); i += CHUNK) {
      List<Dot> dots =
          old.subList(i, Math.min(i + CHUNK, old.size())).stream()
              .map(it -> it.outcome().dot())
              .toList();
      List<PastEvent<S, E>> found = withStates(storage, dots, gone);
      if (found.size() < dots.size()) {
        throw new EntityUnavailableException(
            Keys.shown(key) + " was compacted while it was read; retry the request", null);
      }
      for (PastEvent<S, E> event : found) {
        if (!page.isFull()) {
          page.add(event.outcome(), Objects.requireNonNull(event.state()), event.stateBytes());
        }
      }
    }
    return page;
  }

  /** Whether a state is final, and the number of unreadable events that it may lack. */
  private record Certainty(boolean isFinal, long parked) {}

  private Certainty certainty(LiveEntity<C, E, S> live, HybridTimestamp time) {
    boolean isFinal = runtime.isInSet() && live.isFinal(time);
    return new Certainty(isFinal, isFinal ? 0 : live.memory().parked().count());
  }

  /** Returns the entity after a prefix of its history; null if that does not end in memory. */
  private @Nullable EntityAnswer<S> inMemory(
      LiveEntity<C, E, S> live, Predicate<ReplicatedEvent<E>> isIncluded, HybridTimestamp end) {
    IndexedFold<S, E> fold = live.memory().replica().fold();
    VersionVector version = fold.releasedVector();
    ReplicatedEvent<E> last = null;
    for (ReplicatedEvent<E> event : fold.eventsInMemory()) {
      if (!isIncluded.test(event)) {
        break;
      }
      version = version.with(event.dot().replica(), event.dot().sequence());
      last = event;
    }
    // A commuting type applies a late event on top of evicted ones that follow it.
    if (last == null || live.gone().dots().contains(last.dot())) {
      return null;
    }
    S state = fold.stateAfter(last.dot()).orElseThrow();
    return answer(live.memory(), state, version, last.time(), certainty(live, end));
  }

  private EntityAnswer<S> oldAt(
      EntityStorage<S, E> storage, HybridTimestamp time, Position gone, Certainty certainty) {
    String when = "at " + Instant.ofEpochMilli(time.millis());
    Dot last = null;
    long low = 0;
    long firstLater = gone.events();
    while (low < firstLater) {
      int middle = Math.toIntExact((low + firstLater) >>> 1);
      List<PastEvent<S, E>> found =
          runtime.oldEvents().page(storage, middle, 1, Long.MAX_VALUE, gone);
      long index = found.isEmpty() ? firstLater : found.getFirst().index();
      if (index < firstLater && found.getFirst().outcome().event().time().compareTo(time) <= 0) {
        last = found.getFirst().outcome().dot();
        low = index + 1;
      } else {
        firstLater = Math.min(firstLater, index);
        if (index > middle) { // compaction has removed all earlier events
          last = null;
          break;
        }
      }
    }
    if (last != null) {
      return from(withState(storage, last, gone, when), certainty);
    }
    EntitySnapshot<S, E> start = firstLater == 0 ? storage.nothing() : storage.earliest();
    if (start.fold().size() != firstLater || start.fold().time().compareTo(time) > 0) {
      throw compacted(
          when,
          "; its states are known from " + Instant.ofEpochMilli(start.fold().time().millis()));
    }
    return from(start, certainty);
  }

  private PastEvent<S, E> withState(
      EntityStorage<S, E> storage, Dot dot, Position gone, String when) {
    return withStates(storage, List.of(dot), gone).stream()
        .findFirst()
        .orElseThrow(() -> compacted(when, ""));
  }

  private List<PastEvent<S, E>> withStates(
      EntityStorage<S, E> storage, List<Dot> dots, Position gone) {
    return runtime.oldEvents().find(storage, Set.copyOf(dots), List.of(), true, gone);
  }

  private HistoryCompactedException compacted(String when, String since) {
    return new HistoryCompactedException(
        ("this node cannot read the state of %s %s, because compaction has removed its events%s. Read a later state,"
                + " and raise converge.entities.retention to keep future events for longer")
            .formatted(Keys.shown(key), when, since));
  }

  private static <A> Read<A> done(A result) {
    return () -> CompletableFuture.completedFuture(result);
  }

  /** An erasure during the read takes precedence over its result, and over missing events. */
  private <A> Read<A> inJournal(Function<EntityStorage<S, E>, A> read) {
    return () ->
        CompletableFuture.supplyAsync(() -> runtime.readOld(type, key, read), runtime.blocking())
            .handleAsync(
                (result, error) -> {
                  if (runtime.isErased(key)) {
                    throw EntityErrors.erased(runtime.log(), key);
                  }
                  if (error != null) {
                    throw new CompletionException(Failures.cause(error));
                  }
                  return result;
                },
                runtime.blocking());
  }

  private EntityAnswer<S> from(EntitySnapshot<S, E> snapshot, Certainty certainty) {
    FoldCheckpoint<S, E> fold = snapshot.fold();
    return answer(fold.state(), fold.vector(), snapshot.covered(), fold.time(), certainty);
  }

  private EntityAnswer<S> from(PastEvent<S, E> event, Certainty certainty) {
    S state = Objects.requireNonNull(event.state());
    return answer(state, event.version(), event.lsns(), event.outcome().event().time(), certainty);
  }

  private EntityAnswer<S> answer(
      EntityMemory<S, E> memory,
      S state,
      VersionVector version,
      HybridTimestamp time,
      Certainty certainty) {
    return answer(
        state, memory.shown(version), memory.positions().lsnsOf(version), time, certainty);
  }

  private EntityAnswer<S> answer(
      S state,
      VersionVector version,
      VersionVector lsns,
      HybridTimestamp time,
      Certainty certainty) {
    return new EntityAnswer<>(
        id,
        Copies.of(state),
        version,
        certainty.isFinal(),
        SessionToken.of(lsns),
        List.of(),
        certainty.parked(),
        SessionToken.EMPTY,
        time,
        null);
  }
}
