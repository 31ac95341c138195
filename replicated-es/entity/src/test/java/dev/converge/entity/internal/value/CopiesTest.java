package dev.converge.entity.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.GSet;
import dev.converge.crdt.LWWMap;
import dev.converge.crdt.MVRegister;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.sequence.RGA;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@SuppressWarnings({"JdkObsolete", "JavaUtilDate"}) // applications use these
class CopiesTest {
  record Line(String item, BigDecimal price, Optional<Instant> due, List<UUID> holds) {}

  record Link(Link before, int number) {}

  @Test
  void an_immutable_value_is_its_own_copy() {
    Line line =
        new Line("tea", BigDecimal.TEN, Optional.of(Instant.EPOCH), List.of(new UUID(1, 2)));
    Object state =
        Collections.unmodifiableMap(new TreeMap<>(Map.of(DayOfWeek.MONDAY, Set.of(line))));
    assertThat(Copy.of(state).value()).isSameAs(state);
  }

  @Test
  void a_long_immutable_list_of_links_is_not_walked_to_its_end() {
    Link last = null;
    for (int i = 0; i < 20_000; i++) {
      last = new Link(last, i);
      assertThat(Copy.of(last).value() == last).isTrue();
    }
  }

  @Test
  void the_mutable_classes_of_the_jdk_keep_their_class_and_content() {
    List<Integer> numbers = List.of(17, 2, 35);
    Queue<Integer> queue = new PriorityQueue<>(Comparator.reverseOrder());
    queue.addAll(numbers);
    Map<DayOfWeek, List<Integer>> map = Map.of(DayOfWeek.MONDAY, new ArrayList<>(numbers));
    for (Object value :
        List.of(
            queue,
            new LinkedList<>(numbers),
            new HashSet<>(numbers),
            new CopyOnWriteArrayList<>(numbers),
            new ConcurrentLinkedQueue<>(numbers),
            new ConcurrentSkipListSet<>(numbers),
            EnumSet.of(DayOfWeek.MONDAY),
            new EnumMap<>(map),
            new ConcurrentHashMap<>(map),
            new TreeMap<>(map),
            new LinkedHashMap<>(map),
            new AtomicReference<>(map),
            new AtomicBoolean(true),
            new LongAdder(),
            new Date(5),
            BitSet.valueOf(new long[] {5}))) {
      Object copy = Copy.of(value).value();
      assertThat(copy).isNotSameAs(value).hasSameClassAs(value).hasToString(value.toString());
      assertThat(Differences.find(Differences.Mode.STATE, value, copy)).isNull();
    }
  }

  /** These are walked, because nothing declares their elements. */
  @Test
  void a_crdt_is_immutable_unless_an_element_is_not() {
    List<Function<List<Object>, Object>> crdts =
        List.of(
            all -> merged(all, GSet.empty(), (it, replica, element) -> it.merge(it.add(element))),
            all ->
                merged(
                    all,
                    ORSet.empty(),
                    (it, replica, element) -> it.merge(it.add(replica, element))),
            all -> merged(all, MVRegister.empty(), MVRegister::withValue),
            all ->
                merged(
                    all,
                    RGA.empty(),
                    (it, replica, element) -> it.withInserted(replica, 0, element)),
            all ->
                merged(
                    all,
                    LWWMap.<String, Object>empty(),
                    (it, replica, element) ->
                        it.with(replica, HybridTimestamp.ZERO, "" + element, element)));
    List<Object> elements = new ArrayList<>(IntStream.range(0, 2_000).boxed().toList());
    assertThat(crdts).allMatch(crdt -> Immutability.isProved(crdt.apply(elements)));
    elements.add(new Tree());
    assertThat(crdts).noneMatch(crdt -> Immutability.isProved(crdt.apply(elements)));
  }

  interface Addition<T> {
    T apply(T crdt, ReplicaId replica, Object element);
  }

  private static <T extends Crdt<T>> T merged(List<Object> elements, T empty, Addition<T> add) {
    List<T> replicas = new ArrayList<>(List.of(empty, empty));
    for (int i = 0; i < elements.size(); i++) {
      replicas.set(
          i % 2, add.apply(replicas.get(i % 2), new ReplicaId("r" + i % 2, 1), elements.get(i)));
    }
    return replicas.get(0).merge(replicas.get(1));
  }

  @Test
  void a_hash_map_keeps_the_order_that_its_capacity_gives() {
    Map<Integer, int[]> map = new HashMap<>(1 << 10);
    Stream.of(100, 17, 3).forEach(key -> map.put(key, new int[0]));
    Map<Integer, int[]> copy = Copies.of(map);
    Stream.of(map, copy).forEach(it -> it.put(64, new int[0]));
    assertThat(copy.keySet()).containsExactly(3, 17, 64, 100);
  }

  record Counting(List<String> words, int copies) {
    Counting {
      copies++;
    }
  }

  @Test
  void a_record_whose_constructor_changes_its_arguments_is_opaque() {
    assertThat(Copies.obstacle(new Counting(new ArrayList<>(), 0))).contains("Counting");
  }

  @Test
  void the_advice_for_a_view_is_to_copy_it() {
    List<Integer> all = new ArrayList<>(List.of(1, 2, 3));
    assertThat(Copies.obstacle(new Viewing(all.subList(1, 2)))).contains("List.copyOf(view)");
    assertThat(Copies.obstacle(new Viewing(List.copyOf(all.subList(1, 2))))).isNull();
  }

  record Viewing(List<Integer> numbers) {}

  static final class Tree {
    Tree parent;
    final Set<Tree> children = new HashSet<>();
    int[] weights = {1};
  }

  @Test
  void cycles_are_copied_and_compared() {
    Tree root = new Tree();
    for (int i = 0; i < 5; i++) {
      Tree child = new Tree();
      child.parent = root;
      child.weights[0] = i;
      root.children.add(child);
    }
    Tree copy = Copies.of(root);
    assertThat(copy.children).hasSize(5).allMatch(child -> child.parent == copy);
    assertThat(Differences.find(Differences.Mode.REPEATED, root, copy)).isNull();
    copy.weights[0]++;
    assertThat(Differences.find(Differences.Mode.REPEATED, root, copy)).endsWith("Tree.weights");
  }

  static final class WithKeys {
    final Map<String, Integer> map = new HashMap<>();
    final Set<String> keys = Collections.unmodifiableSet(map.keySet());
  }

  @Test
  void a_value_whose_copy_would_behave_differently_is_left_as_it_is() {
    WithKeys state = new WithKeys();
    assertThat(Copies.of(state)).isSameAs(state);
    assertThat(Copies.obstacle(state)).contains("WithKeys.keys", "HashMap$KeySet");
  }
}
