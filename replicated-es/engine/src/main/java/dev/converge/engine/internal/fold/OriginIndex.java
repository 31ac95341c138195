package dev.converge.engine.internal.fold;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of the events that count for each request: those of the execution that starts first in
 * the total order, and of the first execution after that one is forgotten. Numbered requests are
 * reduced to their numbers once no future event can repeat them.
 */
final class OriginIndex<S, E> {
  private final long remembered;
  private final DuplicateEvents repeated;
  private final Map<OriginId, Uses<S, E>> byRequest = new HashMap<>();

  /** The keys of {@link #byRequest} that may be firings of timers. */
  private final Set<OriginId> firings = new HashSet<>();

  /** Counted requests that have left memory, in the total order. */
  private final ArrayDeque<CountedRequest> released = new ArrayDeque<>();

  /** Counted numbered requests that have left memory, in the total order. */
  private final ArrayDeque<CountedRequest> numbered = new ArrayDeque<>();

  /** Numbered requests that no future event can repeat. */
  private NumberedRequests settled = NumberedRequests.NONE;

  /** The time of the last sweep for expired settled requests. */
  private long sweptMillis;

  /** The vector seen by all when requests were last settled. */
  private @Nullable VersionVector settledTo;

  private HybridTimestamp settledUntil = HybridTimestamp.ZERO;

  /**
   * Creates an empty index.
   *
   * @param remembered for how many milliseconds of event time a request is remembered
   * @param repeated is told what events stand for
   */
  OriginIndex(long remembered, DuplicateEvents repeated) {
    this.remembered = remembered;
    this.repeated = repeated;
  }

  /** The events of one request. */
  private static final class Uses<S, E> {
    /** The last execution of which something that counted has left memory, as far as that went. */
    @Nullable Execution released;

    /** The last execution that counts; null while there is no entry, as it is that above then. */
    @Nullable Execution last;

    /** The entries in memory, in the total order. */
    final List<Entry<S, E>> entries = new ArrayList<>(1);
  }

  /** An execution that counts. Requests with one event, most of them, need no map. */
  private static final class Execution {
    private final CountedRequest first;
    private @Nullable Map<Integer, Dot> others;

    Execution(CountedRequest first) {
      this.first = first;
    }

    Execution copy() {
      Execution copy = new Execution(first);
      copy.others = others == null ? null : new HashMap<>(others);
      return copy;
    }

    boolean has(OriginId id) {
      return id.execution().equals(first.id().execution());
    }

    /** Returns the event with this number, or null. */
    @Nullable Dot event(int number) {
      if (number == first.id().number()) {
        return first.dot();
      }
      return others == null ? null : others.get(number);
    }

    List<Dot> events() {
      if (others == null) {
        return List.of(first.dot());
      }
      TreeMap<Integer, Dot> all = new TreeMap<>(others);
      all.put(first.id().number(), first.dot());
      return List.copyOf(all.values());
    }

    /** Returns the event with this one's number, or else the first. */
    Dot like(OriginId id) {
      Dot same = event(id.number());
      return same == null ? first.dot() : same;
    }

    /** Takes in an event; gives the one that counts in its place, or null if it counts. */
    @Nullable Dot take(OriginId id, Dot dot) {
      if (!has(id)) {
        return first.dot();
      }
      Dot before = event(id.number());
      if (before == null) {
        others = others == null ? new HashMap<>() : others;
        others.put(id.number(), dot);
      }
      return before;
    }
  }

  /**
   * Takes in an entry; gives those that counted so far and no longer do, or count as another. O(1)
   * behind all others of its request, else O(events of the request).
   */
  List<Entry<S, E>> add(Entry<S, E> entry) {
    OriginId id = entry.event.originId();
    if (id == null) {
      return List.of();
    }
    Uses<S, E> uses = byRequest.get(id.request());
    if (uses == null) {
      uses = usesOf(id.request());
      recall(uses, id.request(), entry.event);
    }
    int at = -Collections.binarySearch(uses.entries, entry) - 1;
    uses.entries.add(at, entry);
    if (at == uses.entries.size() - 1) {
      uses.last = next(uses.last == null ? start(uses) : uses.last, entry, id);
      return List.of();
    }
    return recount(uses, entry);
  }

  private Uses<S, E> usesOf(OriginId request) {
    if (MissedFirings.isFiring(request)) {
      firings.add(request);
    }
    return byRequest.computeIfAbsent(request, it -> new Uses<>());
  }

  private void remove(OriginId request) {
    byRequest.remove(request);
    firings.remove(request);
  }

  /** Returns the first event of each firing of a timer that counts. */
  Stream<CountedRequest> firings() {
    return firings.stream()
        .flatMap(request -> {
          Execution last = lastExecution(request);
          return last == null ? Stream.empty() : Stream.of(last.first);
        });
  }

  /** Works like {@link #add} for a present entry that has now lost, or no longer has. */
  List<Entry<S, E>> reconsider(Entry<S, E> entry) {
    OriginId id = entry.event.originId();
    return id == null
        ? List.of()
        : recount(Objects.requireNonNull(byRequest.get(id.request())), entry);
  }

  private List<Entry<S, E>> recount(Uses<S, E> uses, Entry<S, E> entry) {
    List<Entry<S, E>> changed = new ArrayList<>();
    Execution execution = start(uses);
    for (Entry<S, E> other : uses.entries) {
      Dot before = other.insteadOf;
      execution = next(execution, other, Objects.requireNonNull(other.event.originId()));
      if (other != entry && !Objects.equals(before, other.insteadOf)) {
        changed.add(other);
      }
    }
    uses.last = execution;
    return changed;
  }

  /**
   * Takes a request of which the number alone is left for one that may be repeated, if an event
   * does so all the same. Its author held the one that counts and could not read it, as with events
   * of a newer schema.
   */
  private void recall(Uses<S, E> uses, OriginId request, ReplicatedEvent<E> event) {
    List<Dot> known = settled.find(request);
    if (!known.stream().allMatch(event.context().vector()::contains)) {
      leaves(
          uses,
          new CountedRequest(request, known.get(0), event.time(), event.fields().commandHash()));
    }
  }

  /** Returns the execution that counts before the first entry, to go on with. */
  private static @Nullable Execution start(Uses<?, ?> uses) {
    return uses.released == null ? null : uses.released.copy();
  }

  /** Decides about the next entry; gives the execution that counts after it. */
  private @Nullable Execution next(@Nullable Execution before, Entry<S, E> entry, OriginId id) {
    HybridTimestamp time = entry.event.time();
    Dot dot = entry.event.dot();
    if (entry.isLost || before == null || !remembers(remembered, before.first.time(), time)) {
      entry.insteadOf = null;
      repeated.put(dot, null);
      return entry.isLost ? before : new Execution(CountedRequest.of(id, entry.event));
    }
    entry.insteadOf = before.take(id, dot);
    boolean standsForAnother = entry.insteadOf != null && FoldRules.seesRepeated(entry.event);
    repeated.put(dot, standsForAnother ? before.like(id) : null);
    return before;
  }

  /**
   * Returns the event that counts for a request (the last if there are several), or null. For
   * {@linkplain OriginId#isPart one of several events}, returns that event, or the first of the
   * execution that counts in place of its own.
   */
  @Nullable Dot last(OriginId id) {
    List<Dot> found = found(id);
    return found.isEmpty() ? null : found.get(0);
  }

  /**
   * Returns dots whose presence implies the request's counted event: that of {@link #last}, unless
   * only the request's number is left. Empty if the request is unknown.
   */
  List<Dot> found(OriginId id) {
    Execution last = lastExecution(id);
    if (last == null) {
      return settled.find(id.request());
    }
    Dot part = id.isPart() && last.has(id) ? last.event(id.number()) : last.first.dot();
    return part == null ? List.of() : List.of(part);
  }

  /**
   * Returns all events that count for a request, in their order; or as {@link #found}. O(events of
   * the request).
   */
  List<Dot> events(OriginId request) {
    Execution last = lastExecution(request);
    return last == null ? settled.find(request) : last.events();
  }

  List<Dot> eventsOfRequests(Predicate<OriginId> chosen) {
    List<Dot> events = new ArrayList<>();
    byRequest.keySet().stream().filter(chosen).forEach(request -> events.addAll(events(request)));
    return events;
  }

  private @Nullable Execution lastExecution(OriginId id) {
    Uses<S, E> uses = byRequest.get(id.request());
    if (uses == null) {
      return null;
    }
    return uses.last == null ? uses.released : uses.last;
  }

  /**
   * Returns the hash of the command that counts for a request, the last if there are several; or
   * null.
   */
  @Nullable Long commandHash(OriginId id) {
    Execution last = lastExecution(id);
    return last == null ? null : last.first.commandHash();
  }

  /** Returns whether a request that counted at one time is known at another, not earlier. */
  static boolean remembers(long remembered, HybridTimestamp counted, HybridTimestamp now) {
    return now.millis() - counted.millis() <= remembered;
  }

  /** Releases the first entry in the total order from memory. */
  void release(Entry<S, E> entry) {
    OriginId id = entry.event.originId();
    Uses<S, E> uses = id == null ? null : byRequest.get(id.request());
    if (id == null || uses == null) {
      return;
    }
    uses.entries.remove(0);
    if (entry.duplicateOf() == null && !entry.isLost) {
      leaves(uses, CountedRequest.of(id, entry.event));
    }
    if (uses.entries.isEmpty()) {
      uses.last = null;
      if (uses.released == null) {
        remove(id.request());
      }
    }
  }

  /** Restores a previously released request; calls must follow the total order. */
  void remember(CountedRequest counted) {
    leaves(usesOf(counted.id().request()), counted);
  }

  private void leaves(Uses<S, E> uses, CountedRequest counted) {
    Execution of = uses.released;
    if (of == null
        || !remembers(remembered, of.first.time(), counted.time())
        || !of.has(counted.id())) {
      uses.released = new Execution(counted);
    } else {
      of.take(counted.id(), counted.dot());
    }
    (isNumbered(counted) ? numbered : released).add(counted);
  }

  /**
   * Returns whether a request may later be reduced to its number. That needs a command hash:
   * versions that cannot read the reduced form write no hashes, and may have to read this data as
   * long as others write none either.
   */
  private static boolean isNumbered(CountedRequest counted) {
    return counted.commandHash() != null && counted.id().request().author() != null;
  }

  /** Returns whether there may be something to {@link #settle}. */
  boolean hasNumbered() {
    return !numbered.isEmpty();
  }

  /**
   * Keeps only the numbers of requests that no event to come can repeat: its author would have seen
   * the event that counts, hence known the request. Costs O(those that have a number, and more than
   * that).
   *
   * @param seen what every event in memory, and to come, has seen
   * @param asked the events that are asked for by their requests still
   */
  void settle(VersionVector seen, Supplier<Set<Dot>> asked) {
    if (seen.equals(settledTo)) {
      return;
    }
    settledTo = seen;
    settle((dot, time) -> seen.contains(dot), asked);
  }

  /** Works like {@link #settle(VersionVector, Supplier)} for the requests up to a time. */
  void settleUpTo(HybridTimestamp until, Supplier<Set<Dot>> asked) {
    if (!until.equals(settledUntil)) {
      settledUntil = until;
      settle((dot, time) -> time.compareTo(until) <= 0, asked);
    }
  }

  private void settle(BiPredicate<Dot, HybridTimestamp> isUnrepeatable, Supplier<Set<Dot>> asked) {
    Set<Dot> open = asked.get();
    List<CountedRequest> leaving = new ArrayList<>();
    for (int left = numbered.size(); left > 0; left--) {
      CountedRequest one = numbered.remove();
      OriginId request = one.id().request();
      Uses<S, E> uses = byRequest.get(request);
      if (uses == null || uses.released == null || !isKnown(one)) {
        continue; // it went with the first event of its request, or was forgotten
      }
      List<Dot> events = uses.released.events();
      if (uses.entries.isEmpty()
          && events.stream()
              .allMatch(dot -> isUnrepeatable.test(dot, one.time()) && !open.contains(dot))) {
        events.forEach(dot -> leaving.add(new CountedRequest(request, dot, one.time())));
        remove(request);
      } else {
        numbered.add(one);
      }
    }
    settled = leaving.isEmpty() ? settled : settled.with(leaving);
  }

  /** Restores a checkpoint's {@link #settle settled} requests. */
  void remember(NumberedRequests requests) {
    settled = requests;
  }

  /** Returns the requests that were reduced to their numbers. */
  NumberedRequests settled() {
    return settled;
  }

  /** Forgets what no event at or after {@code time} can repeat. O(forgotten). */
  void forget(HybridTimestamp time) {
    forget(released, time);
    forget(numbered, time);
    if (time.millis() - sweptMillis > remembered / 32) {
      sweptMillis = time.millis();
      settled = settled.since(time, remembered);
    }
  }

  private void forget(ArrayDeque<CountedRequest> counted, HybridTimestamp time) {
    for (CountedRequest oldest = counted.peek();
        oldest != null && !remembers(remembered, oldest.time(), time);
        oldest = counted.peek()) {
      counted.remove();
      OriginId request = oldest.id().request();
      Uses<S, E> uses = byRequest.get(request);
      // An execution is known as long as its first event, on every replica.
      if (uses != null && uses.released != null && oldest.equals(uses.released.first)) {
        uses.released = null;
        if (uses.entries.isEmpty()) {
          remove(request);
        }
      }
    }
  }

  /**
   * Returns the released requests that are still remembered, in the total order. O(remembered · log
   * of that).
   */
  Collection<CountedRequest> released() {
    return listOf(
        Stream.concat(released.stream(), numbered.stream())
            .filter(this::isKnown)
            .sorted(Comparator.comparing(CountedRequest::time).thenComparing(CountedRequest::dot)));
  }

  private boolean isKnown(CountedRequest counted) {
    Uses<S, E> uses = byRequest.get(counted.id().request());
    return uses != null
        && uses.released != null
        && uses.released.has(counted.id())
        && counted.dot().equals(uses.released.event(counted.id().number()));
  }
}
