package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.engine.event.OriginId;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.TagsType.Tag;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.memory.MemoryBudget;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** A gateway on one simulated node that has the type {@code tags}. */
public final class SimulatedGateway {
  final SimulatedNode node;
  public final Gateway gateway;

  public SimulatedGateway() {
    this(() -> 1_000_000);
  }

  public SimulatedGateway(MemoryBudget budget) {
    this(() -> 1_000_000, budget, ResponseLimits.DEFAULT);
  }

  SimulatedGateway(LongSupplier millis) {
    this(millis, MemoryBudget.ofHeap(), ResponseLimits.DEFAULT);
  }

  SimulatedGateway(LongSupplier millis, MemoryBudget budget, ResponseLimits pace) {
    this(new SimulatedNode("node-1", millis, new ArrayList<>()), budget, pace);
  }

  /** Starts a gateway that waits for nothing that the node lacks. */
  SimulatedGateway(SimulatedNode node) {
    this(node, PeerQuestions.NONE);
  }

  SimulatedGateway(SimulatedNode node, PeerQuestions peers) {
    this(
        node,
        MemoryBudget.ofHeap(),
        new ResponseLimits(
            Duration.ZERO, ResponseLimits.DEFAULT.size(), 1_000, Duration.ofDays(1), Duration.ZERO),
        EdgeConfig.DEFAULT,
        peers);
  }

  SimulatedGateway(EdgeConfig config) {
    this(
        new SimulatedNode("node-1", () -> 1_000_000, new ArrayList<>()),
        MemoryBudget.ofHeap(),
        ResponseLimits.DEFAULT,
        config,
        PeerQuestions.NONE);
  }

  private SimulatedGateway(SimulatedNode node, MemoryBudget budget, ResponseLimits pace) {
    this(node, budget, pace, EdgeConfig.DEFAULT, PeerQuestions.NONE);
  }

  private SimulatedGateway(
      SimulatedNode node,
      MemoryBudget budget,
      ResponseLimits pace,
      EdgeConfig config,
      PeerQuestions peers) {
    this.node = node;
    gateway =
        new Gateway(
            node.name(),
            new SimulatedHost(List.of(node)),
            List.of(new TagsType()),
            Limits.DEFAULT,
            GatewayHistoriesTest.NO_CONFLICTS,
            new SyncMetrics(new PrometheusRegistry()),
            pace,
            config,
            new GatewayMemory(budget),
            peers,
            Runnable::run);
  }

  /** Changes an entity. */
  public void write(String id) {
    String key = new TagsType().type().key(id);
    node.next(key);
    node.mint(key, new Tag("tea", false), new OriginId("r.1"), CausalContext.empty());
  }
}
