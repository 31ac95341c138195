package dev.converge.pekko.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    assertThat(new Copies().whole(state)).isSameAs(state);
  }

  @Test
  void a_long_immutable_list_of_links_is_not_walked_to_its_end() {
    Link last = null;
    for (int i = 0; i < 20_000; i++) {
      last = new Link(last, i);
      assertThat(new Copies().whole(last) == last).isTrue();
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
      Object copy = new Copies().whole(value);
      assertThat(copy).isNotSameAs(value).hasSameClassAs(value).hasToString(value.toString());
      assertThat(Differences.find(Differences.Mode.STATE, value, copy)).isNull();
    }
  }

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
    assertThatThrownBy(() -> new Copies().whole(state)).hasMessageContaining("HashMap$KeySet");
  }
}
