package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.metrics.PrometheusText;
import dev.converge.node.testkit.internal.NodeGroup;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncAtTheEndTest {
  @TempDir Path folder;

  @Test
  void a_device_that_waits_for_news_is_answered_when_its_gateway_stops() throws Exception {
    NodeGroup group = new NodeGroup(1);
    Endpoint at = group.peers().get(0).http();
    ConvergeNode node =
        ConvergeNode.start(group.config(0).dataDir(folder).build(), ConfigFactory.empty());
    Phone phone = new Phone("waits", Filter.of("cart", "c"));
    String from = phone.changes(at, null, 0).from();
    CompletableFuture<Frame.Changes> answer =
        CompletableFuture.supplyAsync(() -> {
          try {
            return phone.changes(at, from, 60_000);
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        });
    while (!isWaiting(at)) {
      LockSupport.parkNanos(10_000_000);
    }
    node.stop();
    assertThat(answer.join().items()).isEmpty();
  }

  /**
   * Whether the gateway has taken the second request for changes. A request that is merely under
   * way may reach the gateway after the stop, and is then refused.
   */
  private static boolean isWaiting(Endpoint at) throws Exception {
    Map<String, Double> samples = PrometheusText.of(Phone.metrics(at)).samples();
    return samples.getOrDefault("converge_sync_behind_rows_count", 0.0) >= 2;
  }
}
