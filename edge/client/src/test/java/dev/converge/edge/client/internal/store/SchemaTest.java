package dev.converge.edge.client.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaTest {
  @ParameterizedTest
  @CsvSource({"false, 1, 0", "true, 2, 1"})
  void commits_flush_the_cache_of_the_drive_if_they_must_survive_a_power_loss(
      boolean survivesPowerLoss, String synchronous, String fullfsync, @TempDir File folder) {
    File file = new File(folder, "device.db");
    SqliteStore.Options options =
        new SqliteStore.Options(file, survivesPowerLoss, List.of(), JdbcDatabase::new);
    try (SqlDatabase database = new JdbcDatabase(file)) {
      Schema.prepare(database, options, "phone");
      assertThat(database.value("PRAGMA synchronous")).isEqualTo(synchronous);
      assertThat(database.value("PRAGMA fullfsync")).isEqualTo(fullfsync);
    }
  }
}
