package dev.converge.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.guava.GuavaModule;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Ordering;
import dev.converge.entity.internal.StorableTypes;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.value.Copies;
import dev.converge.entity.internal.value.Differences;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.StateCodec;
import io.vavr.collection.Tree;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import io.vavr.control.Either;
import io.vavr.control.Validation;
import io.vavr.jackson.datatype.VavrModule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import scala.collection.mutable.LinkedHashMap;
import scala.collection.mutable.ListBuffer;

/** What the test kit accepts, and whether its advice for the rest works. */
class LossesTest {
  record Sorted(TreeSet<Integer> numbers, TreeMap<Integer, String> names) {}

  record Last(Queue<Integer> numbers) {}

  record Exact(EvictingQueue<Integer> numbers) {}

  record Tags(ImmutableSet<String> all) {}

  record Grouped(LinkedHashMultimap<String, Integer> all) {}

  record Buffers(
      ListBuffer<List<Integer>> lists,
      LinkedHashMap<String, List<Integer>> byName,
      scala.collection.mutable.TreeSet<String> names) {}

  record Card(String number, String branch) {
    @Override
    public String toString() {
      return number;
    }
  }

  record Issued(Card card) {}

  static final class Isbn {
    public final String digits;

    Isbn(int group, int title) {
      digits = group + "-" + title;
    }
  }

  private static <T> Sample<T> of(
      Class<T> type, Supplier<T> empty, BiFunction<T, Integer, T> add, Module... modules) {
    return new Sample<>(type, empty, add, Object::toString, List.of(modules));
  }

  private static <T> EntityType<List<Integer>, Integer, T> state(Sample<T> it) {
    return it.asState().withModules(it.modules().toArray(Module[]::new));
  }

  private static <T> EntityType<List<Integer>, T, Integer> event(Sample<T> it) {
    return it.asEvent().withModules(it.modules().toArray(Module[]::new));
  }

  private static <E, S> S run(EntityType<List<Integer>, E, S> type) {
    var kit = EntityTestKit.of(type, "a", "b");
    var unused = kit.at("a").run(List.of(10, 9, 11));
    kit.deliverAll().assertConverged();
    return kit.at("b").state();
  }

  private interface Reader<T> {
    T read(JsonParser in) throws IOException;
  }

  private static <T> SimpleModule reading(Class<T> type, Reader<T> reader) {
    return new SimpleModule()
        .addDeserializer(
            type,
            new JsonDeserializer<T>() {
              @Override
              public T deserialize(JsonParser in, DeserializationContext context)
                  throws IOException {
                return reader.read(in);
              }
            });
  }

  @Test
  void mutable_collections_of_scala_are_copied_with_their_elements_at_any_size() {
    var all =
        new Buffers(
            new ListBuffer<>(),
            new LinkedHashMap<>(),
            new scala.collection.mutable.TreeSet<>(scala.math.Ordering.String$.MODULE$.reverse()));
    for (int i = 0; i < 2_000; i++) {
      List<Integer> shared = new ArrayList<>(List.of(i));
      all.lists().addOne(shared);
      all.byName().update("n" + i, shared);
      all.names().addOne("n" + i);
    }
    String before = all.toString();
    assertThat(Copies.obstacle(all)).isNull();
    Buffers copy = Copies.of(all);
    assertThat(copy).hasToString(before);
    assertThat(copy.lists().head()).isSameAs(copy.byName().apply("n0"));

    copy.lists().head().add(1);
    copy.lists().addOne(List.of());
    copy.byName().remove("n1");
    copy.names().addOne("z");
    assertThat(copy.names().head()).isEqualTo("z");
    assertThat(all).hasToString(before);
  }

  @Test
  void a_multimap_whose_order_jackson_loses_gets_no_snapshot() {
    var grouped = new Grouped(LinkedHashMultimap.create());
    List.of(1, 2, 3).forEach(n -> grouped.all().put("k" + (n + 1) % 2, n));
    var states = state(of(Grouped.class, () -> grouped, (it, n) -> it, new GuavaModule())).states();
    assertThat(states.decode(states.encode(grouped)).all().values()).containsExactly(1, 3, 2);
    assertThatThrownBy(() -> StoredStates.current(states).encode(grouped))
        .hasMessageContaining("no snapshot");
  }

  private static Sample<Sorted> sorted(Comparator<Integer> order) {
    return of(
        Sorted.class,
        () -> new Sorted(order == null ? TreeSet.empty() : TreeSet.empty(order), TreeMap.empty()),
        (it, n) -> new Sorted(it.numbers().add(n), it.names().put(n, "")),
        new VavrModule());
  }

  @Test
  void the_natural_order_of_vavr_is_stored_and_no_other() {
    assertThat(run(state(sorted(null))).numbers()).containsExactly(9, 10, 11);
    var snapshots = StoredStates.current(state(sorted(null)).states());
    Sorted restored = snapshots.decode(snapshots.encode(sorted(null).value(1)));
    assertThat(snapshots.decode(snapshots.encode(restored))).isEqualTo(restored);
    assertThatThrownBy(() -> run(state(sorted(Comparator.reverseOrder()))))
        .hasMessageContaining("Sorted.numbers");
  }

  record Files(SortedSet<String> names) {}

  record NaturalComparator() implements Comparator<String> {
    @Override
    public int compare(String one, String other) {
      return Integer.compare(one.length(), other.length());
    }
  }

  @Test
  void an_order_is_not_natural_because_of_its_name() {
    var snapshots = StoredStates.current(StateCodec.cbor(Files.class));
    for (Comparator<String> order :
        List.of(new NaturalComparator(), Ordering.<String>natural().reverse())) {
      assertThatThrownBy(() -> snapshots.encode(new Files(new java.util.TreeSet<>(order))))
          .hasMessageContaining("Files.names");
    }
    for (Comparator<String> order :
        List.of(Comparator.<String>naturalOrder(), Ordering.<String>natural())) {
      assertThat(snapshots.encode(new Files(new java.util.TreeSet<>(order)))).isNotEmpty();
    }
  }

  @Test
  void a_collection_in_another_order_is_named_instead_of_its_element() {
    assertThatThrownBy(() -> run(event(sorted(Comparator.reverseOrder()))))
        .hasMessageContaining("holds a io.vavr.collection.TreeSet");
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // a module takes a class without its arguments
  private static Sample<Exact> exact(int limit, boolean hasReader) {
    Module reader =
        reading(
            EvictingQueue.class,
            in -> {
              EvictingQueue queue = EvictingQueue.create(limit);
              queue.addAll(in.readValueAs(List.class));
              return queue;
            });
    return of(
        Exact.class,
        () -> new Exact(EvictingQueue.create(2)),
        (it, n) -> {
          it.numbers().add(n);
          return it;
        },
        hasReader ? reader : new GuavaModule());
  }

  @Test
  void the_advice_for_an_evicting_queue_leads_to_snapshots() {
    var plain =
        state(
            of(
                Last.class,
                () -> new Last(EvictingQueue.create(2)),
                (it, n) -> {
                  it.numbers().add(n);
                  return it;
                }));
    assertThatThrownBy(() -> run(plain)).hasMessageContaining("exact class");
    assertThatThrownBy(() -> run(state(exact(2, false))))
        .hasMessageContainingAll("EvictingQueue", "deserializer", "withModules");
    assertThat(run(state(exact(2, true))).numbers()).containsExactly(9, 11);
    assertThatThrownBy(() -> run(state(exact(3, true)))).hasMessageContaining("maxSize");
  }

  @Test
  void a_serializer_that_drops_a_field_is_named_as_the_only_cause() {
    Module drops =
        reading(Card.class, in -> new Card(in.getText(), null))
            .addSerializer(Card.class, ToStringSerializer.instance);
    var cards =
        of(Issued.class, () -> new Issued(null), (it, n) -> new Issued(new Card("7", "x")), drops);
    for (var type : List.of(event(cards), state(cards))) {
      assertThatThrownBy(() -> run(type))
          .hasMessageContainingAll("Card.branch", "ToStringSerializer")
          .hasMessageNotContaining("comparator");
    }
  }

  @Test
  void the_advice_names_the_method_that_applies() {
    var tags = of(Tags.class, () -> new Tags(ImmutableSet.of()), (it, n) -> it);
    assertThat(StorableTypes.check(state(tags)).toString())
        .contains("withStates(StateCodec)")
        .doesNotContain("withEvents");
    var isbn = of(Isbn.class, () -> new Isbn(1, 2), (it, n) -> it);
    assertThatThrownBy(() -> run(event(isbn))).hasMessageContaining("withMixIn");
  }

  @Test
  void a_structure_may_hold_more_than_it_iterates_over() {
    for (List<Object> pair :
        List.<List<Object>>of(
            List.of(Either.left("a"), Either.left("b")),
            List.of(Validation.invalid("a"), Validation.invalid("b")),
            List.of(Tree.of(1, 2, 3), Tree.of(1, Tree.of(2, Tree.of(3)))))) {
      for (Differences.Mode mode : Differences.Mode.values()) {
        assertThat(Differences.find(mode, pair.get(0), pair.get(1))).as("%s", pair).isNotNull();
      }
    }
    assertThat(
            Differences.find(
                Differences.Mode.STATE, Either.left(new Isbn(1, 2)), Either.left(new Isbn(1, 2))))
        .isNull();
  }
}
