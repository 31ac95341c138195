package dev.converge.replica.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.journal.tables.UnfinishedRestore;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The drivers of H2 and PostgreSQL are needed only by those who use these databases. */
class OptionalDriversTest {
  private static final String CLASS_PATH =
      System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

  @TempDir Path folder;

  @Test
  void sqlite_loads_no_class_of_another_driver() throws Exception {
    List<String> output = run(CLASS_PATH, "-verbose:class", OnSqlite.class);

    assertThat(output.stream().filter(line -> line.contains(" org.sqlite."))).isNotEmpty();
    assertThat(output.stream().filter(line -> line.matches(".* org\\.(h2|postgresql)\\..*")))
        .isEmpty();
  }

  @Test
  void without_the_drivers_sqlite_works_and_errors_name_the_artifact_to_add() throws Exception {
    String without =
        Arrays.stream(CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !entry.matches(".*[/\\\\](h2|postgresql)-[0-9][^/\\\\]*\\.jar"))
            .collect(Collectors.joining(File.pathSeparator));

    List<String> output = run(without, "-Xshare:auto", OnAll.class);

    assertThat(output)
        .anyMatch(line -> line.matches("restore on h2: .*artifact com.h2database:h2"))
        .anyMatch(line -> line.matches("migration: migrating .*artifact com.h2database:h2"))
        .anyMatch(line -> line.matches("postgresql: .*artifact org.postgresql:postgresql"))
        .anyMatch(line -> line.matches("restore: .*artifact org.postgresql:postgresql"));
    assertThat(folder.resolve("old")).isDirectoryNotContaining("glob:**/journal.db*");
  }

  private List<String> run(String classPath, String option, Class<?> main) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                option,
                "-cp",
                classPath,
                main.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the program ends").isTrue();
    } finally {
      process.destroyForcibly();
    }
    List<String> lines = Files.readAllLines(output);
    assertThat(process.exitValue())
        .as("%s", lines.stream().filter(line -> !line.contains("[class,load")).toList())
        .isZero();
    return lines;
  }

  /** Uses everything that opens a connection to an SQLite file. */
  public static final class OnSqlite {
    private OnSqlite() {}

    public static void main(String[] args) throws Exception {
      Path folder = Path.of(args[0]);
      try (JournalDatabase journal = JournalDatabase.open(folder, "a", () -> 1L)) {
        journal.putState("name", new byte[] {1}).toCompletableFuture().join();
      }
      DatabaseAddress address = new DatabaseFile(folder, "store").address(false);
      try (Tables tables = Tables.open(address, types -> List.of("CREATE TABLE t (n BIGINT)"))) {
        tables.scrub().toCompletableFuture().join();
      }
      System.out.println("restorable: " + UnfinishedRestore.isPossibleAt(address));
    }
  }

  /** Uses SQLite, and prints the errors of the other databases. */
  public static final class OnAll {
    private OnAll() {}

    public static void main(String[] args) throws Exception {
      OnSqlite.main(args);
      Path old = Files.createDirectory(Path.of(args[0], "old"));
      Files.createFile(old.resolve("journal.mv.db"));
      DatabaseAddress server = DatabaseAddress.postgresql("jdbc:none", "", "");
      DatabaseAddress waiting = new DatabaseFile(old, "journal").address(false);
      report("restore on h2", () -> System.out.println(UnfinishedRestore.isPossibleAt(waiting)));
      report("migration", () -> JournalDatabase.open(old, "a", () -> 1L).close());
      report("postgresql", () -> JournalDatabase.open(server, "it", "a", () -> 1L).close());
      report("restore", () -> System.out.println(UnfinishedRestore.isPossibleAt(server)));
    }

    private static void report(String name, Runnable action) {
      try {
        action.run();
      } catch (JournalException e) {
        System.out.println(name + ": " + e.getMessage());
      }
    }
  }
}
