package dev.converge.node.store.internal;

import static java.math.BigInteger.ONE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Element;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.pekko.NodeClock;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Random chains of operations on every type of the store, against plain Java values. */
class UpdateChainsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final NodeClock CLOCK = new NodeClock(() -> 1_000);

  /** An operation in both of its forms, and the model after it. */
  private record Op<V, M>(Mutation<V> whole, Mutation<V> delta, M after) {}

  /** A type, and the operations that are valid for a model and a small positive number. */
  private record Subject<V extends CausalCrdt<V>, M>(
      StoreType<V> type, M empty, BiFunction<M, Integer, List<Op<V, M>>> operations) {}

  private static <V extends CausalCrdt<V>, M> Subject<V, M> subject(
      StoreType<V> type, M empty, BiFunction<M, Integer, List<Op<V, M>>> operations) {
    return new Subject<>(type, empty, operations);
  }

  private static <V, M> Op<V, M> op(Mutation<V> whole, Mutation<V> delta, M after) {
    return new Op<>(whole, delta, after);
  }

  private static Subject<?, ?> subjectOf(String type) {
    return switch (type) {
      case "gcounter" ->
          subject(
              StoreType.GCOUNTER,
              0,
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.withIncrement(w.replica(), n),
                          (v, w) -> v.increment(w.replica(), n),
                          m + n)));
      case "pncounter" ->
          subject(
              StoreType.PNCOUNTER,
              0,
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.withIncrement(w.replica(), n),
                          (v, w) -> v.increment(w.replica(), n),
                          m + n),
                      op(
                          (v, w) -> v.withDecrement(w.replica(), n),
                          (v, w) -> v.decrement(w.replica(), n),
                          m - n),
                      op((v, w) -> v.withoutContent(), (v, w) -> v.clear(), 0)));
      case "boundedcounter" ->
          subject(
              StoreType.BOUNDEDCOUNTER,
              0,
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.withIncrement(w.replica(), BigInteger.TWO),
                          (v, w) -> v.increment(w.replica(), BigInteger.TWO),
                          m + 2),
                      op(
                          (v, w) -> v.withDecrement(w.replica(), ONE),
                          (v, w) -> v.decrement(w.replica(), ONE),
                          m - 1),
                      op(
                          (v, w) -> v.withTransfer(w.replica(), ReplicaId.of("c"), ONE),
                          (v, w) -> v.transfer(w.replica(), ReplicaId.of("c"), ONE),
                          m)));
      case "gset" ->
          subject(
              StoreType.GSET,
              Set.<Integer>of(),
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.with(w.replica(), Element.of(n)),
                          (v, w) -> v.add(w.replica(), Element.of(n)),
                          set(m, it -> it.add(n)))));
      case "orset" ->
          subject(
              StoreType.ORSET,
              Set.<Integer>of(),
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.with(w.replica(), Element.of(n)),
                          (v, w) -> v.add(w.replica(), Element.of(n)),
                          set(m, it -> it.add(n))),
                      op(
                          (v, w) -> v.without(Element.of(n)),
                          (v, w) -> v.remove(Element.of(n)),
                          set(m, it -> it.remove(n)))));
      case "rwset" ->
          subject(
              StoreType.RWSET,
              Set.<Integer>of(),
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.with(w.replica(), Element.of(n)),
                          (v, w) -> v.add(w.replica(), Element.of(n)),
                          set(m, it -> it.add(n))),
                      op(
                          (v, w) -> v.without(w.replica(), Element.of(n)),
                          (v, w) -> v.remove(w.replica(), Element.of(n)),
                          set(m, it -> it.remove(n)))));
      case "lwwset" ->
          subject(
              StoreType.LWWSET,
              Set.<Integer>of(),
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.with(w.replica(), w.now(), Element.of(n)),
                          (v, w) -> v.add(w.replica(), w.now(), Element.of(n)),
                          set(m, it -> it.add(n))),
                      op(
                          (v, w) -> v.without(w.replica(), w.now(), Element.of(n)),
                          (v, w) -> v.remove(w.replica(), w.now(), Element.of(n)),
                          set(m, it -> it.remove(n)))));
      case "lwwregister" ->
          subject(
              StoreType.LWWREGISTER,
              0,
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.withValue(w.replica(), w.now(), json(n)),
                          (v, w) -> v.set(w.replica(), w.now(), json(n)),
                          n)));
      case "mvregister" ->
          subject(
              StoreType.MVREGISTER,
              List.<Integer>of(),
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.withValue(w.replica(), json(n)),
                          (v, w) -> v.set(w.replica(), json(n)),
                          List.of(n))));
      case "ewflag" ->
          subject(
              StoreType.EWFLAG,
              false,
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.withEnabled(w.replica()),
                          (v, w) -> v.enable(w.replica()),
                          true),
                      op((v, w) -> v.withDisabled(), (v, w) -> v.disable(), false)));
      case "dwflag" ->
          subject(
              StoreType.DWFLAG,
              false,
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.withEnabled(w.replica()),
                          (v, w) -> v.enable(w.replica()),
                          true),
                      op(
                          (v, w) -> v.withDisabled(w.replica()),
                          (v, w) -> v.disable(w.replica()),
                          false)));
      case "lwwmap" ->
          subject(
              StoreType.LWWMAP,
              Map.<String, Integer>of(),
              (m, n) ->
                  List.of(
                      op(
                          (v, w) -> v.with(w.replica(), w.now(), field(n), json(n)),
                          (v, w) -> v.put(w.replica(), w.now(), field(n), json(n)),
                          map(m, it -> it.put(field(n), n))),
                      op(
                          (v, w) -> v.without(field(n)),
                          (v, w) -> v.remove(field(n)),
                          map(m, it -> it.remove(field(n))))));
      case "ormap" ->
          subject(
              StoreType.ORMAP,
              Map.<String, Integer>of(),
              (m, n) ->
                  List.of(
                      op(
                          (v, w) ->
                              v.withUpdate(
                                  field(n),
                                  f ->
                                      f.withUpdate(
                                          w.replica(),
                                          CausalPNCounter.type(),
                                          c ->
                                              c.withIncrement(w.replica(), n + 1L)
                                                  .withDecrement(w.replica(), 1))),
                          (v, w) ->
                              v.update(
                                  field(n),
                                  f ->
                                      f.update(
                                          w.replica(),
                                          CausalPNCounter.type(),
                                          c -> c.increment(w.replica(), n))),
                          map(m, it -> it.merge(field(n), n, Integer::sum))),
                      op(
                          (v, w) -> v.without(field(n)),
                          (v, w) -> v.remove(field(n)),
                          map(m, it -> it.remove(field(n))))));
      case "rga" ->
          subject(
              StoreType.RGA,
              List.<Integer>of(),
              (m, n) -> {
                int at = n % (m.size() + 1);
                int count = Math.min(1, m.size() - at);
                return List.of(
                    op(
                        (v, w) -> v.withInserted(w, at, List.of(json(n))),
                        (v, w) -> v.insert(w, at, List.of(json(n))),
                        list(m, it -> it.add(at, n))),
                    op(
                        (v, w) -> v.withDeleted(w, at, count),
                        (v, w) -> v.delete(w, at, count),
                        list(m, it -> it.subList(at, at + count).clear())));
              });
      case "text" ->
          subject(
              StoreType.TEXT,
              "",
              (m, n) -> {
                int at = n % (m.length() + 1);
                int count = Math.min(2, m.length() - at);
                return List.of(
                    op(
                        (v, w) -> v.withInserted(w, at, "x" + n),
                        (v, w) -> v.insert(w, at, "x" + n),
                        m.substring(0, at) + "x" + n + m.substring(at)),
                    op(
                        (v, w) -> v.withDeleted(w, at, count),
                        (v, w) -> v.delete(w, at, count),
                        m.substring(0, at) + m.substring(at + count)));
              });
      default -> throw new AssertionError("the type " + type + " has no model");
    };
  }

  @TestFactory
  Stream<DynamicTest> aChainIsAppliedCompletelyOrChangesNothing() {
    long first = Long.getLong("converge.seed", 1);
    int cases = Integer.getInteger("converge.histories", 50);
    return StoreType.names().stream()
        .map(type ->
            DynamicTest.dynamicTest(
                type,
                () -> {
                  for (long seed = first; seed < first + cases; seed++) {
                    try {
                      run(subjectOf(type), new Random(seed));
                    } catch (RuntimeException | AssertionError e) {
                      throw new AssertionError(
                          "replay with -Dtest=UpdateChainsTest -Dconverge.seed=" + seed, e);
                    }
                  }
                }));
  }

  private static <V extends CausalCrdt<V>, M> void run(Subject<V, M> subject, Random random) {
    Key<V> key = Key.of("k", subject.type());
    List<LocalBucket> nodes = List.of(bucket(), bucket());
    M model = subject.empty();
    for (int update = 0; update < 20; update++) {
      List<Mutation<V>> chain = new ArrayList<>();
      M expected = model;
      for (int left = random.nextInt(5); left >= 0; left--) {
        List<Op<V, M>> choices = subject.operations().apply(expected, 1 + random.nextInt(8));
        Op<V, M> op = choices.get(random.nextInt(choices.size()));
        chain.add(
            switch (random.nextInt(4)) {
              case 0 -> op.delta();
              case 1 -> (v, w) -> op.delta().apply(v, w).merge(v);
              default -> op.whole();
            });
        expected = op.after();
      }
      int node = random.nextInt(2);
      LocalBucket here = nodes.get(node);
      LocalBucket there = nodes.get(1 - node);
      var before = here.state();
      LocalBucket.Step step;
      try {
        step = here.update(key, chained(chain), new Writer(ReplicaId.of("n" + node), CLOCK), true);
      } catch (NoRightsException e) {
        assertThat(here.state()).isSameAs(before);
        continue;
      }
      model = expected;
      there.join(RandomStates.overTheWire(step.delta()));
      assertThat(key.type().json(step.valueOf(key)))
          .hasToString(JSON.<JsonNode>valueToTree(model).toString());
      assertThat(there.state()).isEqualTo(here.state());
      assertThat(there.digest()).isEqualTo(here.digest());
    }
  }

  @Test
  void aChainOnALargeValueSendsOnlyItsChanges() {
    var key = Key.of("k", StoreType.ORSET);
    Writer writer = new Writer(ReplicaId.of("a"), CLOCK);
    LocalBucket bucket = bucket();
    List<Element> many = IntStream.range(0, 1_000).mapToObj(Element::of).toList();
    bucket.update(key, (set, w) -> set.withAll(w.replica(), many), writer, false);

    LocalBucket.Step step =
        bucket.update(
            key,
            (set, w) -> set.withoutAll(many.subList(0, 2)).with(w.replica(), Element.of("x")),
            writer,
            false);

    assertThat(Buckets.store(step.delta()).size()).isOne();
    assertThat(Buckets.context(step.delta()).size()).isEqualTo(3);
  }

  private static <V> Mutation<V> chained(List<Mutation<V>> chain) {
    return chain.stream().reduce((a, b) -> (v, w) -> b.apply(a.apply(v, w), w)).orElseThrow();
  }

  private static LocalBucket bucket() {
    return new LocalBucket(StoreLimits.DEFAULT, false);
  }

  private static JsonValue json(int n) {
    return JsonValue.parse(String.valueOf(n));
  }

  private static String field(int n) {
    return "f" + n % 3;
  }

  private static Set<Integer> set(Set<Integer> model, Consumer<Set<Integer>> change) {
    return changed(new TreeSet<>(model), change);
  }

  private static List<Integer> list(List<Integer> model, Consumer<List<Integer>> change) {
    return changed(new ArrayList<>(model), change);
  }

  private static Map<String, Integer> map(
      Map<String, Integer> model, Consumer<Map<String, Integer>> change) {
    return changed(new TreeMap<>(model), change);
  }

  private static <T> T changed(T copy, Consumer<T> change) {
    change.accept(copy);
    return copy;
  }
}
