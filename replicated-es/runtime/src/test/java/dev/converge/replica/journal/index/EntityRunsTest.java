package dev.converge.replica.journal.index;

import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.row;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.TestDatabase;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Entities are found by their runs, and by what is in memory, whenever the node was stopped. */
@Tag("integration")
@ParameterizedClass
@EnumSource(TestDatabase.Kind.class)
class EntityRunsTest {
  private static final int ENTITIES = 700;

  private final TestDatabase.Kind kind;

  @TempDir Path folder;

  private TestDatabase place;
  private JournalDatabase database;

  private int stored;

  EntityRunsTest(TestDatabase.Kind kind) {
    this.kind = kind;
  }

  @BeforeEach
  void open() {
    place = TestDatabase.create(kind, folder);
    database = place.open();
  }

  @AfterEach
  void close() {
    database.close();
  }

  private void store(int rows) {
    List<LogRow> batch = new ArrayList<>();
    for (int i = 0; i < rows; i++) {
      stored++;
      batch.add(row(TWO, stored, "k" + stored % ENTITIES));
    }
    await(database.store(batch));
  }

  private void check() {
    for (int entity = 0; entity < ENTITIES; entity += 31) {
      List<Long> expected = new ArrayList<>();
      for (long lsn = entity == 0 ? ENTITIES : entity; lsn <= stored; lsn += ENTITIES) {
        expected.add(lsn);
      }
      assertThat(database.entityRows("k" + entity, 0, 500))
          .extracting(LogRow::lsn)
          .isEqualTo(expected);
    }
  }

  @Test
  void rows_are_found_before_during_and_after_they_become_runs() throws Exception {
    Random random = new Random(5);
    while (stored < 2 * EntityIndex.FULL + 3_000) {
      store(1 + random.nextInt(1_500));
      if (random.nextInt(6) == 0) {
        database.close();
        database = place.open();
        check();
      }
    }
    check();
    assertThat(place.number("SELECT COUNT(*) FROM \"entity_run\"")).isGreaterThan(ENTITIES);
    assertThat(database.persistenceIds("k", "", 1_000)).hasSize(ENTITIES);
  }

  @Test
  void a_bulk_load_does_not_outrun_the_index_and_its_keys_are_known_after_a_start()
      throws Exception {
    while (stored < 3 * EntityIndex.FULL) {
      List<LogRow> batch = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        batch.add(row(TWO, ++stored, "k" + stored));
      }
      await(database.store(batch));
    }
    assertThat(stored - place.number("SELECT \"indexed_to\" FROM \"log_head\""))
        .as("rows indexed in memory only")
        .isLessThan(2L * EntityIndex.FULL);
    await(database.saveCheckpoint("only a checkpoint", 1, new byte[] {1}));
    assertThat(database.checkpoints("only a checkpoint")).hasSize(1);

    database.close();
    database = place.open();
    assertThat(database.entityRows("k9999", 0, 10)).as("while keys are being read").hasSize(1);
    assertThat(IntStream.range(0, 1_000)).allMatch(i -> database.mayHave("k1"));
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !database.mayHave("new"));
    assertThat(IntStream.rangeClosed(1, stored)).allMatch(i -> database.mayHave("k" + i));
    assertThat(database.checkpoints("only a checkpoint")).hasSize(1);
  }

  @Test
  void earlier_rows_are_counted_only_while_memory_has_all_that_an_entity_ever_had() {
    await(
        database.store(
            List.of(row(TWO, ++stored, "a"), row(TWO, ++stored, "b"), row(TWO, ++stored, "a"))));
    assertThat(List.of(database.rowsBefore("a", 1), database.rowsBefore("a", 3)))
        .containsExactly(0, 1);
    assertThat(database.rowsBefore("a", 2)).as("a row of another entity").isEqualTo(-1);

    await(database.saveCheckpoint("compacted", 1, new byte[] {1}));
    await(database.store(List.of(row(TWO, ++stored, "compacted"))));
    assertThat(database.rowsBefore("compacted", stored)).isEqualTo(-1);

    database.close();
    database = place.open();
    await(database.store(List.of(row(TWO, ++stored, "a"))));
    assertThat(database.rowsBefore("a", stored)).as("after a restart").isEqualTo(-1);
  }

  @Test
  void a_later_page_finds_rows_that_became_runs_after_the_first_page() {
    await(database.store(List.of(row(TWO, ++stored, "small"))));
    long first = database.entityRows("small", 0, 10).get(0).position();
    assertThat(database.entityRows("small", first, 10)).isEmpty();
    await(database.store(List.of(row(TWO, ++stored, "small"))));
    assertThat(database.entityRows("small", first, 10)).as("from memory").hasSize(1);
    store(EntityIndex.FULL);
    store(ENTITIES);
    assertThat(database.entityRows("small", first, 10)).as("from a run").hasSize(1);
  }

  @Test
  void a_start_in_the_middle_of_a_slice_writes_the_runs_again() throws Exception {
    store(EntityIndex.FULL);
    store(1); // the first slice of entities
    long first = place.number("SELECT COUNT(*) FROM \"entity_run\"");
    assertThat(first).isBetween(1L, ENTITIES - 1L);
    database.close();
    database = place.open();
    check();
    for (int i = 0; i < 10; i++) {
      store(1);
    }
    assertThat(place.number("SELECT COUNT(*) FROM \"entity_run\"")).isEqualTo(ENTITIES);
    assertThat(place.number("SELECT \"indexed_to\" FROM \"log_head\"")).isPositive();
    check();
  }

  @Test
  void rows_are_found_also_where_their_run_is_damaged() throws Exception {
    store(EntityIndex.FULL);
    for (int i = 0; i < 10; i++) {
      store(1);
    }
    place.run("UPDATE \"entity_run\" SET \"crc\" = 1 WHERE \"persistence_id\" = 'k31'");
    check();
    assertThat(database.damaged("k31")).isEmpty();
  }
}
