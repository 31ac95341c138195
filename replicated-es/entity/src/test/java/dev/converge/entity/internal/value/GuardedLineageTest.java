package dev.converge.entity.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A fold without a journal, whose state is immutable, mutable and opaque in turn. */
class GuardedLineageTest {
  private static final EntityModel<Object, Integer> MODEL =
      GuardedModel.of(
          GuardedLineageTest.class,
          new EntityModel<>() {
            @Override
            public Object emptyState() {
              return new StringJoiner("");
            }

            @Override
            public Object apply(Object state, Integer event, EventContext context) {
              return next(state, event);
            }

            @Override
            public ConflictResolver<Object, Integer> conflicts() {
              return Resolvers.none();
            }
          });

  @SuppressWarnings("UnnecessaryStringBuilder") // it is the mutable state
  private static Object next(Object state, int event) {
    String text = event + ",";
    return switch (event) {
      case 0 -> state + text;
      case 1 -> new StringBuilder(state + text);
      case 2 -> new StringJoiner("").add(state + text);
      default ->
          state instanceof StringJoiner joiner
              ? joiner.add(text)
              : state instanceof StringBuilder builder ? builder.append(text) : state + text;
    };
  }

  private static String loop(Iterable<ReplicatedEvent<Integer>> events) {
    Object state = new StringJoiner("");
    for (ReplicatedEvent<Integer> event : events) {
      state = next(state, event.payload());
    }
    return state.toString();
  }

  static IntStream seeds() {
    return IntStream.range(0, 20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void every_state_of_the_fold_is_that_of_a_plain_loop(int seed) {
    Random random = new Random(seed);
    List<ReplicatedEvent<Integer>> all = new ArrayList<>();
    for (int i = 1; i <= 120; i++) {
      // A replica for each event allows any order of arrival.
      Dot dot = Dot.of(new ReplicaId("r" + i, 1), 1);
      var time = new HybridTimestamp(i, 0);
      all.add(
          ReplicatedEvent.of(
              dot, time, CausalContext.empty(), 1, null, random.nextInt(50), new byte[0]));
    }
    List<ReplicatedEvent<Integer>> missing = new ArrayList<>(all);
    TreeSet<ReplicatedEvent<Integer>> held = new TreeSet<>(ReplicatedEvent.TOTAL_ORDER);
    IndexedFold<Object, Integer> fold = new IndexedFold<>(MODEL);
    while (!missing.isEmpty()) {
      var event = missing.remove(random.nextInt(3) > 0 ? Math.min(2, missing.size() - 1) : 0);
      held.add(event);
      fold.insert(List.of(event));
      assertThat(fold.state()).hasToString(loop(held));
      assertThat(fold.stateAfter(event.dot()).orElseThrow())
          .hasToString(loop(held.headSet(event, true)));
      if (random.nextInt(25) == 0 && !missing.isEmpty()) {
        var complete = held.headSet(missing.get(0));
        VersionVector stable = VersionVector.empty();
        for (ReplicatedEvent<Integer> one : complete) {
          stable = stable.with(one.replica(), 1);
        }
        fold.markFinal(complete.isEmpty() ? HybridTimestamp.ZERO : complete.last().time());
        fold.release(stable, List.of());
        assertThat(fold.stateSeenBy(CausalContext.of(stable))).hasToString(loop(complete));
        var again = new IndexedFold<>(MODEL, FoldOptions.DEFAULT, fold.checkpoint());
        again.insert(held);
        assertThat(again.state()).hasToString(loop(held));
        fold = random.nextBoolean() ? fold : again;
      }
    }
  }
}
