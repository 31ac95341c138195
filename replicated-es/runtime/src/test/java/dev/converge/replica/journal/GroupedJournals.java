package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;

import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** The open journals of all partitions in one group. Even and odd ones share a committer each. */
final class GroupedJournals implements AutoCloseable {
  private final IntFunction<DatabaseAddress> addresses;
  private final JournalGroup group;
  private final List<JournalDatabase> journals = new ArrayList<>();

  private GroupedJournals(PartitionLayout layout, IntFunction<DatabaseAddress> addresses) {
    this.addresses = addresses;
    this.group = new JournalGroup(layout);
    for (int n = 0; n < layout.count(); n++) {
      journals.add(open(n));
    }
  }

  static GroupedJournals at(DatabaseAddress server, int count) {
    PartitionLayout layout = new PartitionLayout(count, 1);
    return new GroupedJournals(layout, n -> server.ofPartition(layout.id(n)));
  }

  static GroupedJournals of(TestDatabase.Kind kind, Path folder, int count) {
    return kind == TestDatabase.Kind.POSTGRESQL
        ? at(TestDatabase.create(kind, folder).address(), count)
        : new GroupedJournals(
            new PartitionLayout(count, 1),
            n -> TestDatabase.create(kind, folder.resolve("p" + n)).address());
  }

  private JournalDatabase open(int n) {
    return JournalDatabase.open(address(n), "partition " + n, "node-1", () -> 1L, group);
  }

  DatabaseAddress address(int n) {
    return addresses.apply(n);
  }

  JournalDatabase get(int n) {
    return journals.get(n);
  }

  List<JournalDatabase> all() {
    return journals;
  }

  void reopen(int n) {
    get(n).close();
    journals.set(n, open(n));
  }

  /**
   * Submits jobs while both committers are busy, so that each finds all of them in its next round.
   * It stores one row of {@link Samples#TWO} in partitions 0 and 1.
   */
  void inOneRound(Runnable submit) {
    CompletableFuture<Boolean> resume = new CompletableFuture<>();
    try {
      for (JournalDatabase journal : journals.subList(0, 2)) {
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        journal.addRowListener(rows -> {
          busy.complete(true);
          await(resume);
        });
        journal.store(List.of(Samples.row(TWO, journal.held().get(TWO) + 1, "busy")));
        await(busy);
      }
      submit.run();
    } finally {
      resume.complete(true);
    }
  }

  void run(int n, String sql) throws SQLException {
    try (Connection connection = address(n).connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  long number(int n, String sql) throws SQLException {
    try (Connection connection = address(n).connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  @Override
  public void close() {
    journals.forEach(JournalDatabase::close);
    group.close();
  }
}
