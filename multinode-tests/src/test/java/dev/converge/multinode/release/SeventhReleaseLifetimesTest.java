package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.ConvergeNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Current nodes open what {@link LifetimesFixtureWriter} wrote with release 7. */
@Tag("integration")
class SeventhReleaseLifetimesTest {
  private final List<ConvergeNode> running = new ArrayList<>();
  private Members members;

  @AfterEach
  void stop() {
    running.forEach(ConvergeNode::stop);
  }

  @Test
  void escrowsLeasesAndExpiredEntitiesContinue(@TempDir Path folder) throws Exception {
    Release fixture = Release.SEVENTH.part("lifetimes");
    members = Members.onSqliteFixture(fixture, folder);
    LifetimesFixtureWriter.declareTypes(members);
    for (int node = 1; node <= 3; node++) {
      running.add(members.start(node));
    }
    new RecordedAnswers(fixture).awaitAll(members);

    for (String id : LifetimesFixtureWriter.IDS) {
      assertThat(run("escrow", id, Map.of("command", "take", "amount", 121)).toString())
          .contains("120 units are left");
      assertThat(run("escrow", id, Map.of("command", "take", "amount", 1)).at("/state/sold"))
          .hasToString("81");

      Map<String, ?> acquire = Map.of("command", "acquire", "owner", "bob", "durationMillis", 9000);
      assertThat(run("lease", id, acquire).toString()).contains("held: ");
      long token = members.http(2).get(path("lease", id)).body().at("/state/token").asLong();
      run("lease", id, Map.of("command", "release", "token", token));
      assertThat(run("lease", id, acquire).at("/state/token").asLong()).isGreaterThan(token);

      assertThat(run("draft", id, Map.of("command", "restore")).at("/state/fields"))
          .hasToString("{\"line\":\"tea\"}");
      assertThat(run("basket", id, Map.of("command", "restore")).toString())
          .contains("the document was purged");
    }
  }

  private JsonNode run(String type, String id, Map<String, ?> command) {
    return members.http(2).post(path(type, id) + "?timeout=30s", command).body();
  }
}
