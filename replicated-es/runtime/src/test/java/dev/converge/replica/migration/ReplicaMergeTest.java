package dev.converge.replica.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.migration.OldEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/**
 * Journals of simulated replicas, which receive each other's events in any order, as Pekko's do.
 */
class ReplicaMergeTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  private record Written(String origin, long sequence, Map<String, Long> version) {}

  private final Map<String, List<ReplicatedRow>> journals = new TreeMap<>();

  private Map<String, Long> versionAt(String replica) {
    List<ReplicatedRow> rows = journals.computeIfAbsent(replica, name -> new ArrayList<>());
    return new TreeMap<>(rows.isEmpty() ? Map.of() : rows.get(rows.size() - 1).version());
  }

  private Written write(String replica, long millis) {
    Map<String, Long> version = versionAt(replica);
    long sequence = journals.get(replica).size() + 1L;
    version.put(replica, sequence);
    Written event = new Written(replica, sequence, version);
    journals
        .get(replica)
        .add(
            new ReplicatedRow(
                sequence, version, new OldEvent("T|1|" + replica, sequence, millis, event)));
    return event;
  }

  private void copy(Written event, String replica) {
    Map<String, Long> version = versionAt(replica);
    event.version().forEach((origin, sequence) -> version.merge(origin, sequence, Math::max));
    journals.get(replica).add(new ReplicatedRow(journals.get(replica).size() + 1L, version, null));
  }

  private List<ReplicaMerge.Next> merge() {
    Map<String, LongFunction<List<ReplicatedRow>>> pages = new TreeMap<>();
    journals.forEach((name, rows) ->
        pages.put(
            name, after -> rows.stream().filter(row -> row.sequence() > after).limit(7).toList()));
    ReplicaMerge merge = new ReplicaMerge("T|1", pages);
    List<ReplicaMerge.Next> all = new ArrayList<>();
    for (ReplicaMerge.Next next = merge.next(); next != null; next = merge.next()) {
      all.add(next);
      next.placed(dot(all.size() - 1));
    }
    return all;
  }

  private static Dot dot(int index) {
    return Dot.of(ReplicaId.of("new"), index + 1L);
  }

  @Test
  void each_event_comes_once_with_exactly_what_its_version_vector_covers() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      journals.clear();
      Map<List<String>, List<Written>> inFlight = new HashMap<>();
      List<Written> written = new ArrayList<>();
      for (int step = 0; step < 300; step++) {
        String from = NAMES.get(random.nextInt(3));
        String to = NAMES.get(random.nextInt(3));
        List<Written> link = inFlight.getOrDefault(List.of(from, to), List.of());
        if (from.equals(to)) {
          Written event = write(from, 1_000 + step + 40L * NAMES.indexOf(from)); // skewed clocks
          written.add(event);
          NAMES.forEach(peer ->
              inFlight.computeIfAbsent(List.of(from, peer), key -> new ArrayList<>()).add(event));
        } else if (!link.isEmpty()) {
          copy(link.remove(0), to);
        }
      }

      List<ReplicaMerge.Next> merged = merge();

      assertThat(merged)
          .map(next -> next.event.event())
          .containsExactlyInAnyOrderElementsOf(written);
      assertThat(merged).map(next -> next.millis).isSorted();
      for (int i = 0; i < merged.size(); i++) {
        Map<String, Long> version = ((Written) merged.get(i).event.event()).version();
        CausalContext expected = CausalContext.empty();
        for (int j = 0; j < merged.size(); j++) {
          Written other = (Written) merged.get(j).event.event();
          if (j != i && other.sequence() <= version.getOrDefault(other.origin(), 0L)) {
            expected = expected.with(dot(j));
          }
        }
        assertThat(merged.get(i).context).as("seed %d, event %d", seed, i).isEqualTo(expected);
      }
    }
  }

  @Test
  void concurrent_events_follow_the_order_of_their_times() {
    write("a", 30);
    write("b", 10);
    write("c", 20);

    assertThat(merge())
        .map(next -> next.event.persistenceId())
        .containsExactly("T|1|b", "T|1|c", "T|1|a");
  }

  @Test
  void an_event_that_only_a_copy_names_is_missed() {
    write("a", 1);
    copy(write("a", 2), "b");
    journals.get("a").remove(1);
    assertThatThrownBy(this::merge).hasMessageContaining("no journal has event 2 of T|1|a");

    write("b", 3);
    journals.remove("a");
    assertThatThrownBy(this::merge).hasMessageContaining("no journal has event 2 of T|1|a");
  }

  @Test
  void deleted_events_and_contradictory_journals_are_refused() {
    write("a", 1);
    write("a", 2);
    journals.get("a").remove(0);
    assertThatThrownBy(this::merge).hasMessageContaining("event 1 of T|1|a was deleted");

    for (String name : List.of("a", "b")) {
      journals.put(
          name,
          List.of(new ReplicatedRow(1, Map.of("a", 1L, "b", 1L), new OldEvent(name, 1, 1, ""))));
    }
    assertThatThrownBy(this::merge).hasMessageContaining("each claim to follow the other");
  }
}
