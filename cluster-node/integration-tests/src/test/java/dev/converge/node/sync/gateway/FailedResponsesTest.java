package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.pekko.EntityUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FailedResponsesTest {
  /** More than one round of reads, so that the response has states before it fails. */
  private static final int ENTITIES = 80;

  /** The reads that a page makes at once. It fails if all of a later round do. */
  private static final int FIRST_ROUND = 64;

  private final SimulatedNode node =
      new SimulatedNode("node-1", () -> 1_000_000, new ArrayList<>());
  private final SimulatedGateway simulated = new SimulatedGateway(node);
  private final Caller phone = new Caller(() -> simulated.gateway);

  private void tagAll(String tag) {
    for (int i = 0; i < ENTITIES; i++) {
      node.writeBatch(Map.of(tag + i, "tags|e" + i));
    }
  }

  @Test
  void aResponseThatTheNodesStopInterruptsSendsTheDeviceToAnotherNode() {
    phone.can = Set.of();
    simulated.write("a");
    phone.hello(Filter.all("tags", ""));
    node.readGate =
        () -> {
          simulated.gateway.close();
          return CompletableFuture.failedFuture(new RejectedExecutionException("shut down"));
        };

    assertThat(phone.ask(new Frame.Got(1, null, List.of(), 0))).isEqualTo(Gateway.STOPS);
  }

  @Test
  void patchesBuildOnTheLastResponseThatWasSent() {
    phone.can = Caller.deviceWith(Capabilities.PATCH);
    tagAll("x".repeat(250));
    phone.hello(Filter.all("tags", ""));
    Frame.Changes loaded = phone.changes(null);
    tagAll("y");
    AtomicInteger reads = new AtomicInteger();
    node.readGate =
        () ->
            reads.incrementAndGet() > FIRST_ROUND
                ? CompletableFuture.failedFuture(new EntityUnavailableException("timeout", null))
                : CompletableFuture.allOf();
    assertThat(phone.ask(new Frame.Got(1, loaded.from(), List.of(), 0)))
        .isInstanceOf(Frame.Problem.class);

    node.readGate = CompletableFuture::allOf;
    List<EntityState> again = phone.changes(loaded.from()).items();

    Map<String, String> held =
        loaded.items().stream().collect(Collectors.toMap(EntityState::id, EntityState::seen));
    assertThat(again)
        .hasSize(ENTITIES)
        .allSatisfy(state -> assertThat(state.patch().base()).isEqualTo(held.get(state.id())));
  }
}
