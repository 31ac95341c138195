package dev.converge.node.cli.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.status.NodeView.Responding;
import dev.converge.node.json.Json;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WorkersTableTest {
  private static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(UTF_8));
  }

  private static JsonNode region(String self, boolean isSecondReachable, String secondHost) {
    return json(
        """
        {'region':'eu','self':'%s','workers':[
          {'worker':'eu-1','status':'Up','reachable':true,'partitions':[0],'http':'a:8551',
           'heapUsedBytes':2097152,'heapMaxBytes':8388608},
          {'worker':'eu-2','status':'Up','reachable':%s,'partitions':[]}],
         'partitions':[{'partition':0,'host':'eu-1'},{'partition':1,'host':%s}]}
        """
            .formatted(self, isSecondReachable, secondHost));
  }

  private static NodeView view(String name, boolean isReady) {
    return new Responding(
        URI.create("http://127.0.0.1:8551"), name, isReady, "", "-", List.of(), Optional.empty());
  }

  @Test
  void eachWorkerHasARowAndUnhostedPartitionsARemark() {
    assertThat(WorkersTable.lines(List.of(region("eu-1", false, "null"))))
        .containsExactly(
            "REGION  WORKER  STATE             HTTP    HEAP        PARTITIONS",
            "eu      eu-1    up                a:8551  2 of 8 MiB  0",
            "eu      eu-2    up (unreachable)  -       -           -",
            "eu has no host for partition 1");
    assertThat(WorkersTable.lines(List.of())).isEmpty();
  }

  @Test
  void anUnreachableWorkerAndAnUnhostedPartitionAreEachAFault() {
    assertThat(WorkersTable.isHealthy(region("eu-1", true, "'eu-1'"))).isTrue();
    assertThat(WorkersTable.isHealthy(region("eu-1", false, "'eu-1'"))).isFalse();
    assertThat(WorkersTable.isHealthy(region("eu-1", true, "null"))).isFalse();
    assertThat(WorkersTable.isHealthy(json("{'status':404}"))).as("a plain node").isTrue();
  }

  @Test
  void aRegionIsShownOnceAsAReadyWorkerSeesItBesidePlainNodes() {
    JsonNode ofReady = region("eu-1", false, "'eu-1'");
    JsonNode status = json("{}");
    RegionReports shown =
        new RegionReports(
            List.of(view("eu", false), view("eu", true), view("shop", true)),
            List.of(status, status, status),
            List.of(region("eu-2", true, "null"), ofReady, json("{'status':404}")));

    assertThat(shown.regions()).containsExactly(ofReady);
    assertThat(shown.views()).containsExactly(view("eu", true), view("shop", true));
    assertThat(shown.viewsByWorker())
        .containsExactly(view("eu-2", false), view("eu-1", true), view("shop", true));
  }
}
