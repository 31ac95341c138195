package dev.converge.pekko.entity.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.Board;
import dev.converge.pekko.entity.command.HistoryNode;
import dev.converge.pekko.wire.LogEntry;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A cache with room for two entries. */
class AppliedEventCacheTest {
  private final AppliedEvents events = oneEvent();
  private final AtomicLong nanos = new AtomicLong();
  private final AppliedEventCache cache = new AppliedEventCache(nanos::get, 600);

  private static AppliedEvents oneEvent() {
    HistoryNode node = new HistoryNode("n1", () -> 1_000);
    node.run(new Board.Command("k", List.of("v")), null, new Random(1));
    Dot dot = ((LogEntry.Event) node.log.rows.get(0).entry()).record().dot();
    var storage = new EntityStorage<>(HistoryNode.KEY, OldEventCacheTest.KIND, node.log, node.log);
    return AppliedEvents.after(
        Set.of(),
        storage.loadUpTo(VersionVector.empty().with(dot.replica(), dot.sequence()), List.of()));
  }

  /** Offers entries, and returns those that the cache has afterwards. */
  private List<String> offer(String... keys) {
    Stream.of(keys).forEach(key -> cache.put(key, events, cache.version()));
    return Stream.of(keys).filter(key -> cache.get(key) != null).toList();
  }

  @Test
  void aFullCacheKeepsItsEntriesAndCanReplaceThem() {
    assertThat(offer("a", "b", "c")).containsExactly("a", "b");
    assertThat(offer("c", "b", "a")).containsExactly("b", "a");
  }

  @Test
  void removedAndExpiredEntriesMakeRoom() {
    offer("a", "b");
    cache.remove("a");
    assertThat(offer("c", "d")).containsExactly("c");

    nanos.addAndGet(TimeUnit.MINUTES.toNanos(6));
    cache.expire();
    assertThat(offer("d", "e", "f")).containsExactly("d", "e");
  }

  @Test
  void aFoldThatBeganBeforeAnInvalidationIsNotStored() {
    long version = cache.version();
    cache.invalidate("a");
    cache.put("a", events, version);
    assertThat(cache.get("a")).isNull();
  }
}
