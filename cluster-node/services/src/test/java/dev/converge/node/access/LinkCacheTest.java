package dev.converge.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LinkCacheTest {
  private static final ReplicaId NODE = ReplicaId.of("a");

  private long held;
  private int reads;
  private final LinkCache cache =
      new LinkCache(() -> VersionVector.empty().with(NODE, held), 1 << 20);

  private static Link link(int depth) {
    return new Link(
        "" + depth,
        Status.LIVE,
        depth == 0 ? Set.of("team") : null,
        depth == 0 ? null : "" + (depth - 1));
  }

  /** Returns the number of ancestors that were read. */
  private int readAt(int depth) {
    reads = 0;
    Chain chain =
        Chain.of(link(depth))
            .completeAsync(key ->
                cache.get(
                    key,
                    level -> {
                      reads++;
                      return CompletableFuture.completedFuture(link(Integer.parseInt(key)));
                    }))
            .toCompletableFuture()
            .join();
    assertThat(chain.readers()).containsExactly("team");
    return reads;
  }

  private void commit(String key) {
    cache.committed(
        List.of(
            new LogRow(
                NODE, ++held, VersionVector.empty(), new LogEntry.Event(key, new byte[0]), held)));
  }

  @Test
  void aReadAtDepth32ReadsOnlyTheAncestorsThatHaveChanged() {
    assertThat(readAt(32)).isEqualTo(32);
    commit("unrelated");
    assertThat(readAt(32)).isZero();
    commit("7");
    cache.repaired("9");
    assertThat(readAt(32)).isEqualTo(2);
    cache.replaced();
    assertThat(readAt(32)).isEqualTo(32);
  }

  @Test
  void aRowThatWasNotReportedMayConcernAnyEntry() {
    readAt(3);
    held++;
    assertThat(readAt(3)).isEqualTo(3);
    commit("unrelated");
    assertThat(readAt(3)).isEqualTo(3);
    assertThat(readAt(3)).isZero();
  }

  @Test
  void aReadThatARowOvertakesIsNotKept() {
    CompletableFuture<Link> slow = new CompletableFuture<>();
    cache.get("0", level -> slow);
    commit("0");
    slow.complete(link(0));
    assertThat(readAt(1)).isOne();
  }

  @Test
  void noDepthExhaustsTheStack() {
    assertThat(readAt(20_000)).isEqualTo(20_000);
  }
}
