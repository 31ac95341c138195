package dev.converge.replica.sql;

import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.own;
import static dev.converge.replica.journal.Samples.submit;
import static dev.converge.replica.journal.Samples.write;
import static dev.converge.replica.sql.IdOrder.BY_CODE_POINT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.TestDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lists of ids are in one order, whatever is in them, and wherever they stand. */
class IdOrderTest {
  private static final List<String> CHARACTERS =
      List.of("a", "b", "\uD7FF", "\uE000", "ｱ", "\uFFFD", "\uFFFF", "😀", "😁", "𠮷", "\u0001");

  @TempDir Path folder;

  private static String random(Random random) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(5); i > 0; i--) {
      text.append(CHARACTERS.get(random.nextInt(CHARACTERS.size())));
    }
    return text.toString();
  }

  @Test
  void itIsThatOfTheBytesOfUtf8() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      String a = random(random);
      String b = random(random);
      int expected = Arrays.compareUnsigned(a.getBytes(UTF_8), b.getBytes(UTF_8));
      assertThat(Integer.signum(BY_CODE_POINT.compare(a, b)))
          .as("%s and %s", a, b)
          .isEqualTo(Integer.signum(expected));
    }
  }

  /** Some have checkpoints, which are in a table, and the others are in memory. */
  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void pagesAndExportsOfAJournalNameEachIdOnceAndInOrder(TestDatabase.Kind kind) {
    TreeSet<String> ids = new TreeSet<>(BY_CODE_POINT);
    ids.addAll(
        List.of("note|😀", "note|ｱ", "note|ｱ😀", "note|😀ｱ", "note|𠮷", "note|a", "other|ｱ"));
    try (JournalDatabase database = TestDatabase.create(kind, folder).open()) {
      int number = 0;
      for (String id : ids) {
        await(submit(database, write(id, own(1, 1_000 + number))));
        if (number++ % 2 == 0) {
          await(database.saveCheckpoint(id, number, new byte[] {1}));
        }
      }
      assertThat(database.persistenceIds("", "", 100)).containsExactlyElementsOf(ids);
      assertThat(database.persistenceIds("note|😀", "", 100))
          .containsExactly("note|😀", "note|😀ｱ");
      List<String> paged = new ArrayList<>();
      for (List<String> page = database.persistenceIds("note|", "", 2);
          !page.isEmpty();
          page = database.persistenceIds("note|", page.get(page.size() - 1), 2)) {
        paged.addAll(page);
      }
      assertThat(paged).containsExactlyElementsOf(ids.headSet("other|"));
      try (JournalDatabase joiner =
          TestDatabase.create(kind, folder.resolve("joiner")).open("node-2")) {
        assertThat(joiner.self()).isEqualTo(TWO);
        await(joiner.importBegin());
        ReplicaLog.ExportPage page = database.exportPage(new byte[0], 100);
        while (page.cursor().length > 0) {
          await(joiner.importPage(page.body()));
          page = database.exportPage(page.cursor(), 100);
        }
        await(joiner.importPage(page.body()));
        await(joiner.importEnd(page.held(), java.util.Map.of()));
        assertThat(joiner.persistenceIds("", "", 100)).containsExactlyElementsOf(ids);
        assertThat(joiner.held().get(SELF)).isEqualTo(ids.size());
      }
    }
  }
}
