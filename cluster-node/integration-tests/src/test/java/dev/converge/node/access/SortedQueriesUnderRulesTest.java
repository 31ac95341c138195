package dev.converge.node.access;

import static dev.converge.node.RuledNode.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.RuledNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user's index queries, from the keys in the index of groups. */
@Tag("integration")
class SortedQueriesUnderRulesTest {

  private static final String TASKS =
      """
      converge.documents.task {}
      converge.access.task.parent { type = job, id = "doc.job" }
      """;
  private static final String INDEX = "converge.indexes.task.by-due = [fields.due]";
  private static final String QUERY = "/v1/entities/task?index=by-due";

  @TempDir Path folder;

  private long sql(String statement) throws Exception {
    try (Connection file =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("data/groups.db"));
        Statement sql = file.createStatement()) {
      return sql.execute(statement) ? sql.getResultSet().getLong(1) : sql.getUpdateCount();
    }
  }

  private static List<String> page(RuledNode node, String user, String options) throws Exception {
    await()
        .atMost(RuledNode.LIMIT)
        .until(() -> node.send(user, "GET", QUERY, "").statusCode() == 200);
    return node.get(user, QUERY + options).path("ids").valueStream().map(JsonNode::asText).toList();
  }

  @Test
  void anIndexThatIsAddedLaterFollowsMovesAndReadsNoListOfIds() throws Exception {
    try (RuledNode node = new RuledNode(folder, TASKS)) {
      node.put(OPERATOR, "job/j0", "'team':'north'");
      node.put(OPERATOR, "job/j1", "'team':'south'");
      for (int i = 0; i < 120; i++) {
        node.put(OPERATOR, "task/t" + i, "'job':'j%s','due':%s".formatted(i % 2, 200 - i));
      }
      node.get(node.member("ada", "north", "read"), "/v1/entities/task");
    }
    assertThat(sql("SELECT max(number) FROM sort_index")).isEqualTo(1);

    try (RuledNode node = new RuledNode(folder, TASKS + INDEX)) {
      String ada = node.writer("ada");
      assertThat(page(node, ada, "&limit=3")).containsExactly("t118", "t116", "t114");
      await()
          .atMost(RuledNode.LIMIT)
          .until(() -> sql("SELECT count(build_after) FROM sort_index") == 0);

      node.put(OPERATOR, "job/j1", "'team':'north'");
      node.put(OPERATOR, "job/j0", "'team':'south'");
      node.put(OPERATOR, "task/t1", "'due':1");
      node.put(
          OPERATOR, "task/t3", "'due':" + IntStream.range(0, 40).mapToObj(i -> i * 1_000).toList());
      node.put(OPERATOR, "task/t5", "'due':'" + "x".repeat(2_000) + "'");
      node.post(OPERATOR, "/v1/entities/task/t119", "{'command':'delete'}");
      node.get(OPERATOR, QUERY + "&count=true"); // waits for the index itself
      assertThat(page(node, ada, "&limit=3")).containsExactly("t3", "t1", "t117");

      node.stop();
      assertThat(sql("DELETE FROM entry WHERE entity LIKE 'task%'")).isPositive();
      node.start();
      assertThat(page(node, ada, "&limit=3")).containsExactly("t3", "t1", "t117");
      JsonNode count = node.get(ada, QUERY + "&count=true");
      assertThat(count.path("count").asInt()).isEqualTo(57 + 40);
      assertThat(count.path("unreadable").asInt()).isEqualTo(1);
    }
  }

  @Test
  void anErasureRemovesTheKeysFromTheFile() throws Exception {
    try (RuledNode node = new RuledNode(folder)) {
      String ada = node.member("ada", "north", "read");
      node.put(OPERATOR, "job/j", "'team':'north','rank':'top-secret'");
      node.get(ada, "/v1/entities/job?index=by-rank");
      assertThat(hasSecret()).isTrue();

      node.post(OPERATOR, "/v1/entities/job/j/erase", "{'reason':'requested'}");

      await().atMost(RuledNode.LIMIT).until(() -> !hasSecret());
    }
  }

  private boolean hasSecret() throws IOException {
    for (String name : List.of("data/groups.db", "data/groups.db-wal")) {
      if (Files.readString(folder.resolve(name), StandardCharsets.ISO_8859_1)
          .contains("top-secret")) {
        return true;
      }
    }
    return false;
  }
}
