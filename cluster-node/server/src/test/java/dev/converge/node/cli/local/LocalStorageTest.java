package dev.converge.node.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.region.TestPostgres;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LocalStorageTest {
  private static List<String> schemas(Statement statement) throws SQLException {
    List<String> names = new ArrayList<>();
    try (ResultSet rows =
        statement.executeQuery("SELECT nspname FROM pg_namespace WHERE nspname ~ '^converge'")) {
      while (rows.next()) {
        names.add(rows.getString(1));
      }
    }
    return names;
  }

  @Test
  void freshDropsTheSchemasOfTheNodesOrRegionsAndNoOthers() throws Exception {
    String url = TestPostgres.newDatabase() + "?user=postgres";
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      LocalStorage storage = new LocalStorage(OptionalInt.of(4), Optional.of(url));
      statement.execute("CREATE SCHEMA converge_node_1_p3_attic_7");
      statement.execute("CREATE SCHEMA converge_node_1_reports");

      new LocalNodes(storage).prepare(2, false);
      assertThat(schemas(statement)).hasSize(4).contains("converge_node_1", "converge_node_2");

      new LocalNodes(storage).prepare(1, true);
      assertThat(schemas(statement))
          .containsExactlyInAnyOrder("converge_node_1", "converge_node_1_reports");

      new LocalRegions(2, 1, storage).prepare(2, false);
      assertThat(schemas(statement)).contains("converge_region_eu", "converge_region_us");
      statement.execute("CREATE SCHEMA converge_region_us_p15");
      statement.execute("CREATE SCHEMA converge_region_mars");

      new LocalRegions(1, 1, storage).prepare(1, true);
      assertThat(schemas(statement))
          .containsExactlyInAnyOrder(
              "converge_node_1",
              "converge_node_1_reports",
              "converge_region_eu",
              "converge_region_mars");
    }
  }
}
