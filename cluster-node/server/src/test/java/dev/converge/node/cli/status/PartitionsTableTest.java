package dev.converge.node.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionsTableTest {
  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  @Test
  void eachPartitionHasARowAndAClosedOneHasItsReason() throws IOException {
    List<JsonNode> statuses =
        List.of(
            json(
                "{'node':'a','partitions':[{'partition':0,'open':false,'reason':'it is restarting'},"
                    + "{'partition':1,'open':true,'rows':12,'epoch':2,'phase':'active',"
                    + "'finalTime':'61500.3','finalityLagMillis':1540,'members':["
                    + "{'node':'a','reachable':true,'rowsBehind':0},"
                    + "{'node':'b','reachable':false,'rowsBehind':3}]}]}"));
    assertThat(PartitionsTable.lines(statuses))
        .containsExactly(
            "PARTITION  NODE  EPOCH  PHASE   ROWS  FINAL UP TO           NOT FINAL  REPLICAS",
            "0          a     -      closed: it is restarting",
            "1          a     2      active  12    1970-01-01T00:01:01Z  1.5 s      a, b"
                + " (unreachable, 3 rows behind)");
    assertThat(PartitionsTable.areAllOpen(statuses)).isFalse();
  }

  @Test
  void nodesWithOnePartitionHaveNoTable() throws IOException {
    List<JsonNode> statuses = List.of(json("{'node':'a'}"));
    assertThat(PartitionsTable.lines(statuses)).isEmpty();
    assertThat(PartitionsTable.areAllOpen(statuses)).isTrue();
  }
}
