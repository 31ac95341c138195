package dev.converge.multinode.release;

import static dev.converge.multinode.release.ApiTour.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.node.ConvergeNode;
import dev.converge.pekko.ReadLevel;
import java.util.List;
import java.util.Map;

/**
 * The calls between workers that release 6 adds. It runs on the jars of a release too, so it may
 * use only what {@link Release#SIXTH} has.
 */
final class SixthTour {
  private SixthTour() {}

  /** Continues an {@link ApiTour}. */
  static void useApi(ConvergeNode node, String key) throws Exception {
    var stocks = Served.by(node, "stock");
    var stock = stocks.ref(key + "tour");
    get(stock.run(stocks.command("change", "{'units':5}")));
    Object state = get(stock.get(ReadLevel.linearizable(), null)).state();
    assertThat(stocks.json(state).path("units").asInt()).isEqualTo(5);
  }

  /** Retires the stopped region {@code us}, so that each gateway asks which logs it may omit. */
  static void retireTheOtherRegion(Workers workers) throws Exception {
    Map<String, ?> retirement = Map.of("replicas", List.of("us"), "force", true);
    Members.await(
        "us is retired",
        () -> workers.http("eu-1").post("/v1/replicas/retire", retirement).status() == 200);
    for (String worker : List.of("eu-1", "eu-2")) {
      EdgeConfig config = DeviceTour.config(workers.url(worker), workers.folder, "far-" + worker);
      try (EdgeClient device = EdgeClient.open(config.credential(workers.operatorToken()))) {
        device.want("profile", "");
        assertThat(device.sync().join().error()).isNull();
        Members.await(
            worker + " has asked for the lineage",
            () ->
                CallTap.crossings().stream()
                    .filter(it -> it.caller().equals(worker))
                    .anyMatch(it -> it.call().service().equals("sync-lineage/1")));
      }
    }
  }
}
