package dev.converge.node.access;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.protocol.Frame;
import dev.converge.node.RuledNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits that change no reader or parent reach devices without a write to the index of groups. */
@Tag("integration")
class EditsUnderRulesTest {
  private static final String TASKS =
      """
      converge.documents.task {}
      converge.access.task.parent { type = job, id = "doc.job" }
      """;

  /** A child, a parent, an entity that grants a group, and one without relatives. */
  private static final List<String> EDITED = List.of("task/t", "job/j", "member/ada", "report/r");

  @TempDir Path folder;
  private int edits;

  @Test
  void devicesListEditsThatTheFileLacksAlsoAfterARestartOrACrash() throws Exception {
    try (RuledNode node = new RuledNode(folder, TASKS)) {
      node.member("ada", "north", "read");
      node.put(OPERATOR, "job/j", "'team':'north','rank':1");
      node.put(OPERATOR, "task/t", "'job':'j'");
      node.put(OPERATOR, "report/r", "'team':'north'");
      String ada = node.writer("ada");
      RuledDevice device =
          new RuledDevice(
              "ada",
              (body, headers) -> node.send(ada, "POST", "/v1/sync", body, headers),
              "task",
              "job",
              "member",
              "report");
      device.hello();
      device.awaitKeys("task|t", "job|j", "member|ada", "report|r");

      editWithoutWrite(node);
      assertListsEdits(device);

      editWithoutWrite(node);
      node.stop();
      node.start();
      assertListsEdits(device);

      editWithoutWrite(node);
      Path crashed = folder.resolve("crashed.db");
      try (Connection file = connect();
          Statement sql = file.createStatement()) {
        sql.execute("VACUUM INTO '" + crashed + "'");
      }
      node.stop();
      Files.deleteIfExists(folder.resolve("data/groups.db-wal"));
      Files.move(crashed, folder.resolve("data/groups.db"), StandardCopyOption.REPLACE_EXISTING);
      node.start();
      assertListsEdits(device);
    }
  }

  /** Repeats the edits if the periodic save of the progress falls between them. */
  private void editWithoutWrite(RuledNode node) throws SQLException {
    try (Connection file = connect()) {
      await()
          .atMost(LIMIT)
          .pollInSameThread()
          .until(() -> {
            long before = version(file);
            edits++;
            for (String entity : EDITED) {
              node.put(OPERATOR, entity, "'note':'edit " + edits + "'");
            }
            node.get(node.writer("ada"), "/v1/entities/task"); // waits for the index
            return version(file) == before;
          });
    }
  }

  /** A new session has no routed changes, so it lists those after its cursor. */
  private void assertListsEdits(RuledDevice device) {
    await().atMost(LIMIT).pollInSameThread().until(() -> device.hello() instanceof Frame.Welcome);
    device.sync();
    assertThat(device.held.values())
        .hasSameSizeAs(EDITED)
        .allSatisfy(entity -> assertThat(String.valueOf(entity.state())).contains("edit " + edits));
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("data/groups.db"));
  }

  /** Returns a number that changes with each commit of another connection. */
  private static long version(Connection file) throws SQLException {
    try (Statement sql = file.createStatement()) {
      return sql.executeQuery("PRAGMA data_version").getLong(1);
    }
  }
}
