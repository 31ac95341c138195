package dev.converge.replica.replay;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.entity.internal.types.EventRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Replays an exported history in two ways: with the incremental fold that nodes use, with most
 * events delivered late, and with the specification, which sorts the events first. Both must
 * produce the same state and the same decisions.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public final class Replay<S, E> {
  /**
   * The specification's cost is quadratic: longer histories are folded by {@link IndexedFold}
   * alone.
   */
  public static final int MAX_NAIVE = 20_000;

  private final EntityModel<S, E> model;
  private final PayloadReader<E> payloads;
  private final Function<S, byte[]> stateBytes;

  /** Decodes event payloads. */
  public interface PayloadReader<E> {
    /**
     * Decodes the payload of an event.
     *
     * @param schemaVersion the payload's schema version
     * @throws RuntimeException if the payload cannot be decoded
     */
    E read(int schemaVersion, byte[] payload);
  }

  /**
   * The result of a replay.
   *
   * @param events the number of distinct events in the history
   * @param state the resulting state
   * @param stateHash SHA-256 of the state's bytes, in hexadecimal
   * @param folded the events in fold order, each with its conflict decision
   * @param compared whether the specification was also run
   * @param difference the first difference between the two folds, if any
   * @param missing up to 100 events that other events depend on but that are not in the history. If
   *     there are any, the history starts late or has gaps, and the state may differ from that of
   *     the replicas
   */
  public record Outcome<S, E>(
      int events,
      S state,
      String stateHash,
      List<Folded<E>> folded,
      boolean compared,
      Optional<String> difference,
      List<Dot> missing) {
    /** Returns whether the history is complete and the two folds, if compared, agree. */
    public boolean isSound() {
      return difference.isEmpty() && missing.isEmpty();
    }
  }

  /**
   * Creates a replayer for an entity.
   *
   * @param model the entity's model
   * @param stateBytes a canonical encoding of states: equal states must produce equal bytes
   */
  public Replay(
      EntityModel<S, E> model, PayloadReader<E> payloads, Function<S, byte[]> stateBytes) {
    this.model = model;
    this.payloads = payloads;
    this.stateBytes = stateBytes;
  }

  /**
   * Folds a history. Costs O(n log n), and O(n²) for the specification up to {@link #MAX_NAIVE}
   * events.
   *
   * @throws HistoryException if a payload cannot be read, or two rows contradict each other
   * @throws dev.converge.engine.fold.FoldException if the entity's handler or resolver throws
   */
  public Outcome<S, E> run(History history) {
    List<ReplicatedEvent<E>> events = events(history);
    return fold(events, batches(events), options(history), events.size() <= MAX_NAIVE);
  }

  /**
   * Folds a complete history once, without the specification. Each call of the entity's code is
   * made twice, to detect code that is not deterministic. Costs O(n log n).
   *
   * @throws HistoryException if the history has a gap, an event does not match its hash, a payload
   *     cannot be read, or two rows contradict each other
   * @throws dev.converge.engine.fold.FoldException if the entity's handler or resolver throws, or
   *     returns different results for the same input
   */
  public Outcome<S, E> runChecked(History history) {
    requireIntact(history);
    List<ReplicatedEvent<E>> events = events(history);
    return fold(events, List.of(events), options(history).withChecks(), false);
  }

  private static FoldOptions options(History history) {
    return new FoldOptions(history.type() + "/" + history.id(), false);
  }

  private static void requireIntact(History history) {
    CausalContext held = CausalContext.empty();
    for (HistoryRow row : history.rows()) {
      held = held.with(row.event().dot());
    }
    for (HistoryRow row : history.rows()) {
      EventRecord event = row.event();
      if (!event.hasItsHash()) {
        throw new HistoryException(
            "event " + event.dot() + " does not match its hash: the file was modified", null);
      }
      if (!held.vector().contains(event.dot()) || !held.covers(event.context())) {
        throw new HistoryException(
            "the history has a gap before event "
                + event.dot()
                + "; if its oldest events were compacted, they are in the archive",
            null);
      }
    }
  }

  private Outcome<S, E> fold(
      List<ReplicatedEvent<E>> events,
      List<List<ReplicatedEvent<E>>> batches,
      FoldOptions options,
      boolean compared) {
    IndexedFold<S, E> indexed = new IndexedFold<>(model, options);
    batches.forEach(indexed::insert);
    S state = indexed.state();
    HistoryPage<E> page = indexed.history(0, Math.max(1, events.size()));
    Optional<String> difference = Optional.empty();
    if (compared) {
      NaiveFold.Result<S, E> naive = NaiveFold.fold(model, events, options);
      difference = difference(naive, state, page.events());
    }
    return new Outcome<>(
        events.size(),
        state,
        Sha256.hex(stateBytes.apply(state)),
        page.events(),
        compared,
        difference,
        missing(events));
  }

  private List<ReplicatedEvent<E>> events(History history) {
    Map<Dot, ReplicatedEvent<E>> events = new HashMap<>();
    List<ReplicatedEvent<E>> inOrder = new ArrayList<>();
    for (HistoryRow row : history.rows()) {
      EventRecord record = row.event();
      ReplicatedEvent<E> event = event(record);
      ReplicatedEvent<E> other = events.putIfAbsent(record.dot(), event);
      if (other == null) {
        inOrder.add(event);
      } else if (!other.hash().equals(event.hash())) {
        throw new HistoryException("two different events have the dot " + record.dot(), null);
      }
    }
    return inOrder;
  }

  private ReplicatedEvent<E> event(EventRecord record) {
    E payload;
    try {
      payload = payloads.read(record.schemaVersion(), record.payload());
    } catch (RuntimeException e) {
      throw new HistoryException(
          "the payload of event " + record.dot() + " cannot be read: " + e.getMessage(), e);
    }
    return record.event(payload);
  }

  /**
   * Returns the order of a bad network: as much of one replica as can come, then of the next, and
   * so on, so that most events are late. What nothing makes ready comes last.
   */
  private static <E> List<List<ReplicatedEvent<E>>> batches(List<ReplicatedEvent<E>> events) {
    Map<ReplicaId, Deque<ReplicatedEvent<E>>> queues = new TreeMap<>();
    List<ReplicatedEvent<E>> sorted = new ArrayList<>(events);
    sorted.sort(Comparator.comparing(ReplicatedEvent::dot));
    sorted.forEach(
        event -> queues.computeIfAbsent(event.replica(), _ -> new ArrayDeque<>()).add(event));
    List<List<ReplicatedEvent<E>>> batches = new ArrayList<>();
    CausalContext held = CausalContext.empty();
    boolean more = true;
    while (more) {
      more = false;
      for (Deque<ReplicatedEvent<E>> queue : queues.values()) {
        List<ReplicatedEvent<E>> batch = new ArrayList<>();
        for (ReplicatedEvent<E> next = queue.peek();
            next != null && held.covers(next.context());
            next = queue.peek()) {
          batch.add(queue.remove());
          held = held.with(next.dot());
        }
        if (!batch.isEmpty()) {
          batches.add(batch);
          more = true;
        }
      }
    }
    batches.add(queues.values().stream().flatMap(Deque::stream).toList());
    return batches;
  }

  private Optional<String> difference(
      NaiveFold.Result<S, E> naive, S state, List<Folded<E>> indexed) {
    List<Folded<E>> specified = naive.history();
    for (int i = 0; i < Math.min(specified.size(), indexed.size()); i++) {
      Folded<E> a = specified.get(i);
      Folded<E> b = indexed.get(i);
      if (!a.dot().equals(b.dot()) || !a.decision().equals(b.decision())) {
        return Optional.of(
            "at position "
                + i
                + " the specification has "
                + a.dot()
                + " "
                + a.decision()
                + ", but the fold has "
                + b.dot()
                + " "
                + b.decision());
      }
    }
    if (specified.size() != indexed.size()) {
      return Optional.of(
          "the specification folds "
              + specified.size()
              + " events, but the fold has "
              + indexed.size());
    }
    String hash = Sha256.hex(stateBytes.apply(naive.state()));
    return hash.equals(Sha256.hex(stateBytes.apply(state)))
        ? Optional.empty()
        : Optional.of(
            "the decisions are equal but the states differ; check that the event"
                + " handler is pure");
  }

  private static <E> List<Dot> missing(List<ReplicatedEvent<E>> events) {
    CausalContext held = CausalContext.empty();
    CausalContext named = CausalContext.empty();
    for (ReplicatedEvent<E> event : events) {
      held = held.with(event.dot());
      named = named.merge(event.context());
    }
    List<Dot> missing = new ArrayList<>();
    named.forEachBeyond(
        held,
        dot -> {
          if (missing.size() < 100) {
            missing.add(dot);
          }
        });
    return missing;
  }
}
