package dev.converge.node.index.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.index.IndexBuildingException;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.IndexWire.Page;
import dev.converge.node.index.internal.IndexWire.PageRequest;
import dev.converge.node.index.internal.IndexWire.Target;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.Region;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The merging of what hosts respond, and their failures. */
class RegionSearchTest {
  private static final IndexDefinition INDEX =
      IndexDefinition.byTime(new CounterType().type(), "by-n", state -> Optional.empty());
  private static final IndexQuery QUERY = IndexQuery.by("by-n").limit(4);

  private static Position at(int key) {
    return new Position(new byte[] {(byte) key}, "e" + key);
  }

  private static CompletionStage<byte[]> slice(
      Optional<Position> next, JsonNode state, int... keys) {
    List<Slice.Entry> entries =
        IntStream.of(keys).mapToObj(key -> new Slice.Entry(at(key), state, 0)).toList();
    PageRequest request = new PageRequest(new Target("counter", INDEX.paths(), QUERY), 1);
    return CompletableFuture.completedFuture(
        IndexWire.PAGE.result(new BinaryWriter(), request, Page.of(new Slice(entries, next, 1))));
  }

  private static CompletionStage<byte[]> complete(int... keys) {
    return slice(Optional.empty(), Json.object(), keys);
  }

  private static IndexPage page(
      IndexQuery query, CompletionStage<byte[]> first, CompletionStage<byte[]> second) {
    Region region =
        (Region)
            Proxy.newProxyInstance(
                Region.class.getClassLoader(),
                new Class<?>[] {Region.class},
                (proxy, call, arguments) -> arguments[0].equals(0) ? first : second);
    return new RegionSearch(region, List.of(0, 1), INDEX, query.checkedFor(INDEX.paths()))
        .page(false, Runnable::run)
        .toCompletableFuture()
        .join();
  }

  @Test
  void aFullPageEndsAtItsLastHit() {
    IndexPage page = page(QUERY, complete(1, 4, 5), complete(2, 3));

    assertThat(page.hits()).extracting(IndexPage.Hit::id).containsExactly("e1", "e2", "e3", "e4");
    assertThat(page.next()).contains(at(4).cursor());
    assertThat(page.unreadable()).isEqualTo(2);
    assertThat(page(QUERY, complete(1, 4), complete(2, 3)).next()).isEmpty();
  }

  @Test
  void aPageEndsWhereTheFirstPartitionHasStoppedSoThatNoHitIsSkipped() {
    CompletionStage<byte[]> stopped = slice(Optional.of(at(7)), Json.object(), 9);

    IndexPage page = page(QUERY.descending(), stopped, complete(8, 2));

    assertThat(page.hits()).extracting(IndexPage.Hit::id).containsExactly("e9", "e8");
    assertThat(page.next()).contains(at(7).cursor());
  }

  @Test
  void aStateThatIsNestedDeeperThanARequestMayBeArrivesIntact() {
    JsonNode deep = Json.text("leaf");
    for (int level = 0; level < 100; level++) {
      deep = Json.array().add(deep);
    }

    IndexPage page = page(QUERY, slice(Optional.empty(), deep, 1), complete());

    assertThat(page.hits()).containsExactly(new IndexPage.Hit("e1", deep));
  }

  @Test
  void aPartitionThatIsMissingSilentOrBuildingFailsTheQuery() {
    Throwable missing = new PartitionUnavailableException(1, "it has no host");
    byte[] building =
        IndexWire.PAGE.failure(BinaryWriter::new, new IndexBuildingException("counter", "by-n", 7));

    assertThatThrownBy(() -> page(QUERY, complete(1), CompletableFuture.failedFuture(missing)))
        .hasCause(missing);
    assertThatThrownBy(() ->
            page(
                QUERY,
                complete(1),
                CompletableFuture.failedFuture(CallException.unanswered("no response"))))
        .hasCauseInstanceOf(EntityUnavailableException.class);
    assertThatThrownBy(() -> page(QUERY, complete(1), CompletableFuture.completedFuture(building)))
        .cause()
        .isInstanceOfSatisfying(
            IndexBuildingException.class, e -> assertThat(e.scanned()).isEqualTo(7));
  }
}
