package dev.converge.node.access;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.RuledNode;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A closed partition may hold memberships, so a node must not judge any user without it. */
@Tag("integration")
class ClosedPartitionUnderRulesTest {
  @Test
  void aUserWaitsInsteadOfLosingAccess(@TempDir Path folder) throws Exception {
    try (RuledNode node = new RuledNode(folder, "converge.partitions.count = 4\n")) {
      int closed = node.partitionOf("ann");
      String id =
          IntStream.range(0, 100)
              .mapToObj(i -> "j" + i)
              .filter(it -> node.partitionOf(it) != closed)
              .findFirst()
              .orElseThrow();
      String job = "/v1/entities/job/" + id;
      String ann = node.member("ann", "north", "write");
      node.put(ann, "job/" + id, "'team':'north'");
      // With the job's id as its name, the device's record is in an open partition too.
      RuledDevice device =
          new RuledDevice(
              id, (body, headers) -> node.send(ann, "POST", "/v1/sync", body, headers), "job");
      device.hello();
      device.awaitKeys("job|" + id);
      WriteItem edit = device.patch("job", id, "'title':'done'");

      Path partition = folder.resolve("data/partitions/" + closed);
      Path aside = folder.resolve("aside");
      node.stop();
      Files.move(partition, aside);
      node.start();
      await().atMost(LIMIT).until(() -> node.send(OPERATOR, "GET", job, "").statusCode() == 200);
      for (String path :
          List.of(
              job,
              job + "/files/" + "0".repeat(64),
              "/v1/entities/job?states=true",
              "/v1/entities/job?count=true&prefix=" + id,
              "/v1/entities/job?index=by-rank",
              "/v1/conflicts")) {
        HttpResponse<String> response = node.send(ann, "GET", path, "");
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(503);
      }
      assertThat(node.patch(ann, "job/" + id, "'rank':1").statusCode()).isEqualTo(503);
      assertThat(device.hello()).isInstanceOf(Frame.Welcome.class);
      assertThat(device.poll(0)).isInstanceOf(Frame.Problem.class);
      assertThat(device.send(edit).get(0).is()).isEqualTo(Verdict.Is.WAIT);

      node.stop();
      Files.move(aside, partition);
      node.start();
      device.hello();
      assertThat(device.write(edit).get(0).is()).isEqualTo(Verdict.Is.APPLIED);
      assertThat(device.sync()).containsExactly("job|" + id);
      assertThat(node.get(ann, job).at("/state/fields").toString())
          .isEqualTo("{\"team\":\"north\",\"title\":\"done\"}");
    }
  }
}
