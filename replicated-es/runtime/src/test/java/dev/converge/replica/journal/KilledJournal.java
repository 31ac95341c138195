package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.TWO;

import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens a journal, says what it has, and stores rows and says so until it is killed. The main class
 * of {@link JournalKillTest}.
 */
final class KilledJournal {
  private KilledJournal() {}

  /** Takes the folder, and how many rows go into a transaction. */
  public static void main(String[] args) {
    DatabaseFile file = new DatabaseFile(Path.of(args[0]), "journal");
    int size = Integer.parseInt(args[1]);
    JournalDatabase database =
        JournalDatabase.open(file.address(false), "it", SELF.name(), SELF::incarnation);
    long last = database.held().get(TWO);
    say("FOUND " + last);
    while (true) {
      List<LogRow> rows = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        last++;
        rows.add(Samples.row(TWO, last, "cart|" + last % 50));
      }
      Samples.await(database.store(rows));
      say("STORED " + last);
    }
  }

  private static void say(String line) {
    System.out.println(line);
    System.out.flush();
  }
}
