package dev.converge.replica.journal.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.internal.Sha256;
import dev.converge.replica.sql.ColumnTypes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The table definitions of schema version 3. A change to them needs a new version. */
class JournalSchemaTest {
  @Test
  void the_tables_of_h2_are_the_released_ones() {
    check(H2Journal.TYPES, "4ad10083d0f4b2729fb548dafdf98d885d9ccda8bd33bed5a5d7198b4d83c908");
  }

  @Test
  void the_tables_of_sqlite_are_the_released_ones() {
    check(
        SqliteBackend.INSTANCE.types(),
        "1e9b864f16872e99d604e5798476053dd92834f175e540f3fb9dea52c51b7f84");
  }

  @Test
  void the_tables_of_postgresql_are_the_released_ones() {
    check(
        PostgresqlBackend.INSTANCE.types(),
        "9fa5cd93319998302923adb2d8bcdf90efbafc34dd59c36267879acebbf7a53c");
  }

  private static void check(ColumnTypes types, String releasedHash) {
    List<String> definitions = JournalSchema.definitions(types);
    assertThat(Sha256.hex(String.join("\n", definitions).getBytes(StandardCharsets.UTF_8)))
        .as("the hash of %s", definitions)
        .isEqualTo(releasedHash);
  }
}
