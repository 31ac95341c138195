package dev.converge.replica.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.replica.journal.database.SchemaTables;
import dev.converge.replica.partition.PartitionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The names of a partition's schema and tables on PostgreSQL. */
class PartitionSchemaTest {
  private static final PartitionId LAST = new PartitionId(63, 64);

  private static DatabaseAddress server(String options) {
    return DatabaseAddress.postgresql("jdbc:postgresql://localhost/db" + options, "user", "");
  }

  @ParameterizedTest
  @CsvSource({
    "?ssl=true, public_p63",
    "?currentSchema=Node1&ssl=true, node1_p63",
    "?currentSchema=a%2Cpublic, a_p63",
    "?currentSchema=%22My+Node%22, My Node_p63"
  })
  void a_partition_is_named_after_the_schema_of_the_url(String options, String schema) {
    DatabaseAddress node = server(options);
    assertThat(node.ofPartition(LAST).schema()).isEqualTo(schema);
    assertThat(node.ofPartition(LAST).withoutSchema()).isEqualTo(node.withoutSchema());
    assertThat(node.ofPartition(PartitionId.WHOLE)).isSameAs(node);
  }

  @Test
  void a_name_that_leaves_no_room_for_the_attic_is_refused() {
    String longest = server("?currentSchema=" + "a".repeat(33)).ofPartition(LAST).schema();
    assertThat(longest + FormerSchemas.FORMER_INFIX + Long.MAX_VALUE).hasSize(63);
    assertThatThrownBy(() -> server("?currentSchema=" + "a".repeat(34)).ofPartition(LAST))
        .isInstanceOf(JournalException.class)
        .hasMessageContaining("at most 33 bytes");
  }

  @Test
  void only_table_names_are_qualified() {
    assertThat(new SchemaTables("a$1").qualify("SELECT \"snapshot_ser_id\" FROM \"snapshot\""))
        .isEqualTo("SELECT \"snapshot_ser_id\" FROM \"a$1\".\"snapshot\"");
  }
}
