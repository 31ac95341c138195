package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.testing.Requests.Response;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.core.ThrowingRunnable;

/** An operator's requests to nodes that may be restarting. */
public record Operator(ClockedCluster cluster) {
  public void eventually(ThrowingRunnable assertion) {
    await("the node responds as expected").ignoreExceptions().untilAsserted(assertion);
  }

  public Response increment(int node, String counter, String query) {
    return cluster.write(node, "counter/" + counter + query, json("{'command':'increment'}"));
  }

  public void awaitCount(int node, String counter, long count) {
    eventually(() -> {
      Response read = cluster.get(node, "/v1/entities/counter/" + counter).expect(200);
      assertThat(read.body().at("/state/value").asLong(-1)).as("%s", read).isEqualTo(count);
    });
  }

  /** Returns the detail of the first alarm of a kind. */
  public String awaitAlarm(int node, String kind) {
    AtomicReference<List<String>> details = new AtomicReference<>();
    eventually(() -> {
      Response status = cluster.get(node, "/v1/status").expect(200);
      details.set(
          status
              .body()
              .path("alarms")
              .valueStream()
              .filter(alarm -> alarm.path("kind").asText().equals(kind))
              .map(alarm -> alarm.path("detail").asText())
              .toList());
      assertThat(details.get()).as("%s in %s", kind, status).isNotEmpty();
    });
    return details.get().get(0);
  }

  public void awaitNoAlarm(int node) {
    eventually(() ->
        assertThat(cluster.get(node, "/v1/status").expect(200).body().path("alarms")).isEmpty());
  }

  void rejoin(int node) {
    cluster.post(node, "/v1/replicas/restore", json("{}"), "").expect(202);
  }
}
