package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.engine.testkit.internal.RandomHistories;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A handler that modifies its state and then throws leaves no trace, whatever the state's kind. */
class SetAsideStatesTest {
  private static final class Log<S> extends ReplicatedEntity<String, String, S> {
    private final Supplier<S> empty;
    private final BiFunction<S, String, S> append;

    Log(Supplier<S> empty, BiFunction<S, String, S> append) {
      this.empty = empty;
      this.append = append;
    }

    @Override
    public S emptyState() {
      return empty.get();
    }

    @Override
    public Effect<String> onCommand(S state, String command) {
      return Effect.persist(command);
    }

    @Override
    public S onEvent(S state, String event, EventContext context) {
      S next = append.apply(state, event);
      if (context.concurrent() && Math.floorMod(next.toString().hashCode(), 3) == 0) {
        throw new IllegalStateException("does not fit");
      }
      return next;
    }
  }

  private static final class Lines {
    final List<String> all = new ArrayList<>();

    Lines add(String line) {
      all.add(line);
      return this;
    }

    @Override
    public String toString() {
      return String.join("", all);
    }
  }

  private final EntityModel<String, String> immutable = new Log<>(() -> "", String::concat).model();
  private final EntityModel<Lines, String> mutable = new Log<>(Lines::new, Lines::add).model();
  private final EntityModel<StringJoiner, String> opaque =
      new Log<>(() -> new StringJoiner(""), StringJoiner::add).model();

  private List<ReplicatedEvent<String>> history(Random random, int size) {
    List<ReplicatedEvent<String>> events =
        new ArrayList<>(
            RandomHistories.of(immutable, (author, it) -> it.nextInt(100) + ";", random, size));
    events.sort(ReplicatedEvent.TOTAL_ORDER);
    return events;
  }

  @Test
  void mutableAndOpaqueStatesGiveTheResultsOfAnImmutableOne() {
    int setAside = 0;
    for (int seed = 0; seed < 25; seed++) {
      Random random = new Random(seed);
      List<ReplicatedEvent<String>> events = history(random, 1 + random.nextInt(50));
      NaiveFold.Result<String, String> expected = NaiveFold.fold(immutable, events);
      setAside += expected.conflicts().size();
      for (EntityModel<?, String> model : List.of(mutable, opaque)) {
        assertThat(NaiveFold.fold(model, events).state()).hasToString(expected.state());
        IndexedFold<?, String> fold = new IndexedFold<>(model);
        RandomHistories.batches(random, events).forEach(fold::insert);
        assertThat(fold.state()).as("seed %d", seed).hasToString(expected.state());
        List<Folded<String>> history = fold.history(0, 99).events();
        assertThat(history).isEqualTo(expected.history());
      }
    }
    assertThat(setAside).isGreaterThan(50);
  }

  private static ReplicatedEvent<String> firstOf(String replica, String payload) {
    Dot dot = new Dot(ReplicaId.of(replica), 1);
    return ReplicatedEvent.of(
        dot,
        new HybridTimestamp(1, 0),
        CausalContext.empty(),
        1,
        null,
        EventFields.NONE,
        payload,
        new byte[0]);
  }

  /** Kotlin and Scala handlers can throw checked exceptions. */
  @SuppressWarnings("unchecked")
  private static <T extends Exception> void raise(Exception thrown) throws T {
    throw (T) thrown;
  }

  @Test
  void aConstantThatTheHandlerModifiesBeforeItThrowsIsRestored() {
    for (Exception thrown : List.of(new IllegalStateException(), new IOException())) {
      Lines empty = new Lines();
      BiFunction<Lines, String, Lines> append =
          (lines, event) -> {
            if (event.equals("misfit")) {
              lines.add(event);
              raise(thrown);
            }
            return lines;
          };
      var fold = new IndexedFold<>(new Log<>(() -> empty, append).model());
      fold.insert(List.of(firstOf("a", "fits"), firstOf("b", "misfit")));

      assertThat(fold.openConflicts()).hasSize(1);
      assertThat(fold.state().all).as("after %s", thrown).isEmpty();
      assertThat(empty.all).isEmpty();
    }
  }

  /** Folds as a node does in bounded memory: each event leaves it, and the journal has the rest. */
  private IndexedFold<StringJoiner, String> streamed(
      List<ReplicatedEvent<String>> events,
      Consumer<IndexedFold<StringJoiner, String>> prepare,
      Runnable onJournal) {
    IndexedFold<StringJoiner, String> fold = new IndexedFold<>(opaque);
    prepare.accept(fold);
    fold.eviction()
        .rebuildWith((VersionVector dots, Consumer<IndexedFold<StringJoiner, String>> next) -> {
          onJournal.run();
          var wanted = events.stream().filter(it -> dots.contains(it.dot())).toList();
          return streamed(wanted, next, onJournal);
        });
    for (ReplicatedEvent<String> event : events) {
      fold.insert(List.of(event));
      fold.eviction().evict(1);
    }
    return fold;
  }

  private List<ReplicatedEvent<String>> historyWithManyMisfits() {
    for (int seed = 0; ; seed++) {
      List<ReplicatedEvent<String>> events = history(new Random(seed), 50);
      if (NaiveFold.fold(immutable, events).conflicts().size() >= 10) {
        return events;
      }
    }
  }

  @Test
  void anOpaqueStateIsRebuiltFromTheJournalOnceForEachEventThatIsSetAside() {
    List<ReplicatedEvent<String>> events = historyWithManyMisfits();
    NaiveFold.Result<String, String> expected = NaiveFold.fold(immutable, events);
    AtomicInteger rebuilds = new AtomicInteger();
    var fold = streamed(events, it -> {}, rebuilds::incrementAndGet);

    assertThat(fold.state()).hasToString(expected.state());
    assertThat(fold.openConflicts()).isEqualTo(expected.conflicts());
    assertThat(rebuilds).hasValueLessThanOrEqualTo(expected.conflicts().size());
  }

  @Test
  void aFailureOfTheJournalDuringACallOfTheHandlerSetsNothingAside() {
    List<ReplicatedEvent<String>> events = historyWithManyMisfits();
    List<Folded<String>> history = NaiveFold.fold(immutable, events).history();
    int next = 30;
    while (history.get(next).effect().isEmpty() || events.get(next).context().size() == next) {
      next++;
    }
    AtomicInteger allowed = new AtomicInteger(Integer.MAX_VALUE);
    Runnable journal =
        () -> {
          if (allowed.getAndDecrement() <= 0) {
            throw new IllegalStateException("the database is down");
          }
        };
    var start = streamed(events.subList(0, next), it -> {}, journal).checkpoint();
    var fold = new IndexedFold<>(opaque, FoldOptions.DEFAULT, start);
    allowed.set(0);
    fold.insert(List.of(events.get(next)));

    assertThatThrownBy(fold::state).hasMessageContaining("the database is down");
  }
}
