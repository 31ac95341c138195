package dev.converge.replica.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.journal.database.SqliteBackend;
import dev.converge.replica.journal.index.EntityPositions;
import dev.converge.replica.journal.index.EntityRuns;
import dev.converge.replica.journal.index.PersistenceIds;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A page costs what it has, however much there is behind it. */
class QueryPlanTest {
  @TempDir Path folder;

  @Test
  void sqlite_searches_by_keys_and_sorts_nothing() throws Exception {
    TestDatabase place = TestDatabase.create(TestDatabase.Kind.SQLITE, folder);
    place.open().close();
    String rowsOf = "SELECT * FROM \"event_log\" WHERE ";
    for (String query :
        List.of(
            rowsOf + LogReader.LOG_ROWS,
            rowsOf + LogReader.at(SqliteBackend.INSTANCE),
            rowsOf + LogReader.RANGE,
            EntityPositions.BEHIND,
            EntityRuns.START,
            EntityRuns.NEXT,
            PersistenceIds.FROM,
            MessageRows.ROWS,
            MessageRows.HIGHEST)) {
      assertThat(plan(place, query))
          .as(query)
          .isNotEmpty()
          .noneMatch(step -> step.startsWith("SCAN") && !step.contains("json_each"))
          .noneMatch(step -> step.contains("TEMP B-TREE"));
    }
  }

  private static List<String> plan(TestDatabase place, String sql) throws SQLException {
    List<String> steps = new ArrayList<>();
    try (Connection connection = place.connect();
        PreparedStatement statement = connection.prepareStatement("EXPLAIN QUERY PLAN " + sql);
        ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        steps.add(rows.getString("detail"));
      }
    }
    return steps;
  }
}
