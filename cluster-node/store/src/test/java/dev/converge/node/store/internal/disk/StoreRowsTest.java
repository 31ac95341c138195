package dev.converge.node.store.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class StoreRowsTest {
  @Test
  void theStartOfTheLogIsDeletedInStepsThatNeverPassTheFirstLiveRow() throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        Statement ddl = connection.createStatement();
        StoreRows.Batch batch = new StoreRows.Batch(connection)) {
      ddl.execute("CREATE TABLE store_log (number INTEGER PRIMARY KEY, bucket, kind, body)");
      for (int number = 10; number <= 70; number += 10) {
        batch.log(new StoreRows.Row(1, number, StoreRows.DELTA, ByteString.fromString("x")));
      }
      batch.flush();

      assertThat(batch.deleteLog(55, 3)).isFalse();
      assertThat(numbers(connection)).containsExactly(40L, 50L, 60L, 70L);
      assertThat(batch.deleteLog(55, 3)).isTrue();
      assertThat(numbers(connection)).containsExactly(60L, 70L);
      assertThat(batch.deleteLog(80, 3)).isTrue();
      assertThat(numbers(connection)).isEmpty();
    }
  }

  private static List<Long> numbers(Connection connection) throws SQLException {
    List<Long> numbers = new ArrayList<>();
    StoreRows.readLog(connection, row -> numbers.add(row.number()));
    return numbers;
  }
}
