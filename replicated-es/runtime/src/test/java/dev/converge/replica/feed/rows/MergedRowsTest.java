package dev.converge.replica.feed.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.feed.rows.FinalRows.FinalRow;
import dev.converge.replica.feed.rows.FinalRows.Page;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The merge of partitions against a sort. {@code -Dconverge.seed=N} runs one random history. */
class MergedRowsTest {
  /** A node with its own compaction and caches. */
  private static final class Node {
    final List<MemoryJournal> journals = new ArrayList<>();
    final TreeSet<FeedPlace> compacted = new TreeSet<>();
    final MergedRows rows;
    List<EventIndex> indexes = List.of();
    boolean isCurrent = true;

    /** Whether the caches may still know a compacted event. */
    boolean isStale;

    Node(int partitions, long pageBytes) {
      rows = new MergedRows(FeedScope.merged(partitions), pageBytes);
      for (int i = 0; i < partitions; i++) {
        journals.add(new MemoryJournal());
      }
      restart();
    }

    void restart() {
      indexes = journals.stream().map(journal -> new EventIndex(journal, journal)).toList();
      isStale = false;
    }

    FeedPlace add(int partition, int node, long millis) {
      return journals.get(partition).addEvent(replica(partition, node), millis);
    }

    void compact(FeedPlace event) {
      journals.forEach(journal -> journal.compact(event));
      compacted.add(event);
      isStale = true;
    }

    MergedRows.View view(long finalMillis) {
      return new MergedRows.View(indexes, new HybridTimestamp(finalMillis, 0), isCurrent, false);
    }

    Page page(long finalMillis, FeedCursor from, int limit) {
      return rows.page(view(finalMillis), FeedCursor.parse(from.text()), limit);
    }

    /** Reads a page as a worker does, whose partitions are in other processes. */
    Page sliced(long finalMillis, FeedCursor from, int limit) {
      MergedRows.View view = view(finalMillis);
      List<FeedSlice> slices =
          indexes.stream().map(it -> FeedSlice.of(it, from, view.finalTime(), limit)).toList();
      FeedSlice merged = FeedSlice.merge(slices, limit);
      Set<FeedPlace> chosen = Set.copyOf(merged.places());
      Map<FeedPlace, Optional<LogRow>> fetched = new HashMap<>();
      for (int number = 0; number < slices.size(); number++) {
        List<FeedPlace> own =
            slices.get(number).places().stream().filter(chosen::contains).toList();
        List<Optional<LogRow>> read = FeedSlice.rows(indexes.get(number), own, 2_000);
        for (int i = 0; i < read.size(); i++) {
          fetched.put(own.get(i), read.get(i));
        }
      }
      return rows.page(view, from, limit, merged, fetched);
    }
  }

  private static ReplicaId replica(int partition, int node) {
    return new ReplicaId("node-" + node + "." + partition, 1_700_000_000_000L);
  }

  private static List<FeedPlace> places(Page page) {
    return page.rows().stream().map(FinalRow::place).toList();
  }

  private static Node nodeWith(int events, List<FeedPlace> all) {
    Node node = new Node(4, Long.MAX_VALUE);
    for (int i = 1; i <= events; i++) {
      all.add(node.add(i % 4, 1, i));
    }
    return node;
  }

  /** One reader that moves between two nodes, which write, compact and restart. */
  private static final class History {
    final Random random;
    final String seed;
    final int partitions;
    final List<Node> nodes;
    final TreeSet<FeedPlace> all = new TreeSet<>();
    final TreeSet<FeedPlace> unread = new TreeSet<>();
    FeedCursor cursor = FeedCursor.START;
    long finalMillis;
    int gone;

    History(long seed) {
      this.random = new Random(seed);
      this.seed = "-Dconverge.seed=" + seed;
      this.partitions = 2 << random.nextInt(3);
      this.nodes =
          List.of(new Node(partitions, Long.MAX_VALUE), new Node(partitions, 1L << (9 + seed % 6)));
    }

    void write() {
      // A burst takes one log across the boundary of a block of the index.
      boolean isBurst = random.nextInt(8) == 0;
      for (int i = isBurst ? 600 : random.nextInt(30); i > 0; i--) {
        int partition = isBurst ? 0 : random.nextInt(partitions);
        int origin = isBurst ? 0 : random.nextInt(3);
        long millis = finalMillis + 1 + random.nextInt(60);
        boolean isMark = random.nextInt(10) == 0;
        for (Node node : nodes) {
          if (isMark) {
            node.journals.get(partition).addMark(replica(partition, origin));
          } else {
            FeedPlace event = node.add(partition, origin, millis);
            all.add(event);
            unread.add(event);
          }
        }
      }
      finalMillis += random.nextInt(50);
    }

    /** Compacts only the first node, so that the reader can always continue on the second. */
    void compact() {
      if (cursor.last() == null) {
        return; // a reader from the start would be refused
      }
      boolean sparesUnread = random.nextInt(4) > 0;
      for (FeedPlace event : all) {
        if (event.time().millis() <= finalMillis
            && !(sparesUnread && unread.contains(event))
            && random.nextInt(5) == 0) {
          nodes.get(0).compact(event);
        }
      }
    }

    /** Reads a page, or part of one, and returns whether more may follow. */
    boolean read(Node node, long upTo) {
      int limit = 1 + random.nextInt(random.nextBoolean() ? 9 : 400);
      boolean isLost = node.compacted.stream().anyMatch(unread::contains);
      Page page;
      try {
        page = limit % 2 == 0 ? node.page(upTo, cursor, limit) : node.sliced(upTo, cursor, limit);
      } catch (FeedGoneException e) {
        assertThat(isLost).as("410 needs a compacted event that is unread; " + seed).isTrue();
        gone++;
        return true;
      }
      if (upTo == finalMillis && !node.isStale) {
        assertThat(isLost).as("a compacted event that is unread needs a 410; " + seed).isFalse();
      }
      assertThat(page.truncated()).as(seed).isFalse();
      assertThat(page.rows().size()).as(seed).isLessThanOrEqualTo(limit);
      int taken = random.nextInt(5) == 0 ? random.nextInt(limit) : limit;
      for (FinalRow row : page.rows()) {
        if (taken-- == 0) {
          return true;
        }
        assertThat(row.place()).as(seed).isEqualTo(unread.pollFirst());
        assertThat(row.row().lsn()).as(seed).isEqualTo(row.place().lsn());
        assertThat(row.place().time().millis()).as(seed).isLessThanOrEqualTo(upTo);
        cursor = row.cursor();
      }
      cursor = page.next();
      if (page.atEnd() && !unread.isEmpty()) {
        assertThat(unread.first().time().millis()).as(seed).isGreaterThan(upTo);
      }
      return !page.atEnd();
    }

    void run() {
      for (int round = 0; round < 10; round++) {
        write();
        compact();
        boolean more = random.nextInt(4) > 0;
        while (more) {
          Node node = nodes.get(random.nextInt(2));
          if (random.nextInt(4) == 0) {
            node.restart();
          }
          long lag = random.nextInt(6) == 0 ? random.nextInt(80) : 0;
          more = read(node, Math.max(0, finalMillis - lag));
        }
      }
      finalMillis += 100;
      boolean more = true;
      while (more) {
        more = read(nodes.get(1), finalMillis);
      }
      assertThat(unread).as(seed).isEmpty();
    }
  }

  @Test
  void each_event_comes_once_in_sorted_order_and_only_a_lost_event_is_gone() {
    Long one = Long.getLong("converge.seed");
    long first = one == null ? 1 : one;
    long last = one == null ? (Boolean.getBoolean("tests.quick") ? 25 : 200) : one;
    int gone = 0;
    for (long seed = first; seed <= last; seed++) {
      History history = new History(seed);
      history.run();
      gone += history.gone;
    }
    assertThat(gone > 0 || one != null).as("some reader has lost an event").isTrue();
  }

  @Test
  void a_reader_from_the_oldest_event_accepts_holes_only_in_what_was_final_then() {
    List<FeedPlace> all = new ArrayList<>();
    Node node = nodeWith(20, all);
    node.compact(all.get(0));
    assertThatThrownBy(() -> node.page(10, FeedCursor.START, 2)).hasMessageContaining("'oldest'");
    assertThatThrownBy(() -> node.sliced(10, FeedCursor.START, 2)).hasMessageContaining("'oldest'");
    Page first = node.page(10, FeedCursor.OLDEST, 2);
    assertThat(places(first)).isEqualTo(all.subList(1, 3));
    assertThat(first.truncated()).isTrue();

    node.compact(all.get(3));
    Page second = node.page(20, first.next(), 9);
    assertThat(places(second)).isEqualTo(all.subList(4, 12));
    assertThat(second.truncated()).isTrue();
    assertThat(second.rows().stream().filter(second::accepts)).hasSize(6);
    assertThat(node.page(20, second.next(), 9).truncated()).isFalse();

    node.compact(all.get(15));
    node.restart();
    assertThatThrownBy(() -> node.page(20, first.next(), 1)).isInstanceOf(FeedGoneException.class);
  }

  @Test
  void a_reader_that_starts_while_finality_is_stalled_accepts_holes_until_it_resumes() {
    List<FeedPlace> all = new ArrayList<>();
    Node node = nodeWith(20, all);
    node.compact(all.get(9));
    node.isCurrent = false;
    Page stalled = node.page(3, FeedCursor.OLDEST, 100);
    assertThat(places(stalled)).isEqualTo(all.subList(0, 3));

    node.isCurrent = true;
    Page resumed = node.page(15, stalled.next(), 100);
    assertThat(resumed.rows()).hasSize(11);
    assertThat(resumed.truncated()).isTrue();
    Node uncompacted = nodeWith(20, new ArrayList<>());
    assertThat(places(uncompacted.page(20, resumed.next(), 100))).isEqualTo(all.subList(15, 20));
  }

  @Test
  void the_end_survives_the_compaction_of_all_earlier_events() {
    List<FeedPlace> all = new ArrayList<>();
    Node node = nodeWith(20, all);
    FeedCursor end = node.rows.end(node.view(12));
    all.subList(0, 12).forEach(node::compact);
    node.restart();
    assertThat(places(node.page(20, end, 100))).isEqualTo(all.subList(12, 20));
  }

  @Test
  void a_cursor_after_events_that_a_restore_has_dropped_is_gone() {
    FeedCursor cursor = nodeWith(20, new ArrayList<>()).page(20, FeedCursor.START, 100).next();
    Node restored = nodeWith(18, new ArrayList<>());
    assertThatThrownBy(() -> restored.page(30, cursor, 100))
        .isInstanceOf(FeedGoneException.class)
        .hasMessageContaining("restore");
  }

  @Test
  void with_64_partitions_a_cursor_is_short_and_a_page_reads_only_its_own_rows() {
    Node node = new Node(64, Long.MAX_VALUE);
    long start = 1_700_000_000_000L;
    for (int i = 0; i < 64 * 3 * 20; i++) {
      node.add(i % 64, i % 3, start + i);
    }
    Page page = node.page(start + 10_000, FeedCursor.START, 300);
    page = node.page(start + 10_000, page.next(), 300);
    assertThat(page.rows()).hasSize(300);
    assertThat(node.journals.stream().mapToInt(journal -> journal.rowsRead).sum()).isEqualTo(600);
    assertThat(page.next().text()).hasSizeLessThan(100);
  }

  @Test
  void the_stored_form_of_a_cursor_does_not_change() {
    // "1 458752 node-1.1 4 ...n 13 ...of 4 ...to 589824"
    String stored = "MSA0NTg3NTIgbm9kZS0xLjEgNCAuLi5uIDEzIC4uLm9mIDQgLi4udG8gNTg5ODI0";
    FeedPlace last = new FeedPlace(new HybridTimestamp(7, 0), ReplicaId.of("node-1.1"), 4);
    MergedCursor cursor = new MergedCursor(last, new HybridTimestamp(9, 0), 12);
    assertThat(cursor.encode(FeedScope.merged(4)).text()).isEqualTo(stored);
    assertThat(MergedCursor.of(FeedCursor.parse(stored))).isEqualTo(cursor);
  }

  @Test
  void a_cursor_belongs_to_one_feed() {
    FeedCursor plain =
        new FeedCursor(
            new FeedPlace(new HybridTimestamp(7, 0), replica(1, 1), 4),
            VersionVector.empty().with(replica(1, 1), 4));
    List<FeedScope> scopes =
        List.of(
            FeedScope.SINGLE,
            FeedScope.merged(4),
            FeedScope.merged(8),
            new FeedScope(4, 0),
            new FeedScope(4, 1),
            new FeedScope(8, 1));
    for (FeedScope issuer : scopes) {
      FeedCursor cursor = issuer.equals(FeedScope.SINGLE) ? plain : issuer.stamp(plain);
      assertThat(cursor.rows()).isEqualTo(plain.rows());
      issuer.require(FeedCursor.START);
      issuer.require(FeedCursor.parse(cursor.text()));
      for (FeedScope other : scopes) {
        if (issuer.partitions() < other.partitions()) {
          assertThatThrownBy(() -> other.require(cursor))
              .isInstanceOf(FeedGoneException.class)
              .hasMessageContaining("split into " + other.partitions());
        } else if (!other.equals(issuer)) {
          assertThatThrownBy(() -> other.require(cursor))
              .isInstanceOf(IllegalArgumentException.class)
              .hasMessageContaining("belongs to " + issuer + ", but this is " + other);
        }
      }
    }
  }
}
