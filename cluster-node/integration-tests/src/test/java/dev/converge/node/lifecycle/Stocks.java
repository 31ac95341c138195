package dev.converge.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.NodeBuilder;
import dev.converge.node.entity.DerivedType;
import dev.converge.node.testing.Requests.Response;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A linearizable stock, whose last item all nodes try to sell at once, each in a batch. */
record Stocks(ClockedCluster cluster) {
  static final String ENTITY = "stock/a";
  private static final String PATIENTLY = "?timeout=60s";

  record Change(long amount) {}

  /** Written for one writer: its event handler throws if an item is sold twice. */
  static final class Stock extends ReplicatedEntity<Change, Change, Long> {
    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Effect<Change> onCommand(Long items, Change change) {
      return items + change.amount() < 0 ? Effect.refuse("sold out") : Effect.persist(change);
    }

    @Override
    public Long onEvent(Long items, Change change, EventContext context) {
      if (items + change.amount() < 0) {
        throw new IllegalStateException("sold twice");
      }
      return items + change.amount();
    }
  }

  static NodeBuilder addTo(NodeBuilder node) {
    return node.serve(
            new DerivedType<>(
                EntityType.of("stock", Stock::new)
                    .withStates()
                    .withDeleteEventsOnSnapshot()
                    .linearizable()) {})
        .serve(new DerivedType<>(EntityType.of("receipts", Stock::new).withStates()) {});
  }

  /** Writes an even number of events, and has every node load them. */
  void begin(int events) {
    for (int i = 0; i < events; i++) {
      change(0, i % 2 == 0 ? 1 : -1).expect(200);
    }
    race();
  }

  /** Adds one item, which exactly one of the running nodes must sell. */
  void race() {
    List<Integer> nodes = cluster.running();
    change(nodes.get(0), 1).expect(200);
    long receipts = receipts(nodes.get(0));
    List<CompletableFuture<Response>> sales =
        nodes.stream()
            .map(node ->
                CompletableFuture.supplyAsync(() -> sell(node), task -> new Thread(task).start()))
            .toList();
    assertThat(sales.stream().map(CompletableFuture::join).filter(it -> it.status() != 200))
        .hasSize(nodes.size() - 1)
        .allMatch(it -> it.body().toString().contains("sold out"));
    for (int node : nodes) {
      String path = "/v1/entities/" + ENTITY;
      assertThat(
              cluster
                  .get(node, path + PATIENTLY + "&read=linearizable")
                  .expect(200)
                  .body()
                  .path("state")
                  .asInt(-1))
          .isZero();
      assertThat(cluster.get(node, path + "/conflicts").expect(200).body().path("conflicts"))
          .isEmpty();
      assertThat(receipts(node)).isEqualTo(receipts + 1);
    }
  }

  private long receipts(int node) {
    String path = "/v1/entities/receipts/a" + PATIENTLY + "&read=linearizable";
    return cluster.get(node, path).body().path("state").asLong();
  }

  private Response sell(int node) {
    String batch =
        """
        {'commands':[{'type':'stock','id':'a','body':{'command':'change','amount':-1}},
          {'type':'receipts','id':'a','body':{'command':'change','amount':1}}]}\
        """;
    return cluster.post(node, "/v1/batch" + PATIENTLY, ClockedCluster.json(batch), "");
  }

  private Response change(int node, long amount) {
    return cluster.write(
        node, ENTITY + PATIENTLY, ClockedCluster.json("{'command':'change','amount':%s}", amount));
  }
}
