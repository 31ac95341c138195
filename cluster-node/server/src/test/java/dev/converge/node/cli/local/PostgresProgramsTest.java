package dev.converge.node.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PostgresProgramsTest {
  @TempDir Path folder;

  @Test
  void theNewestVersionWithAServerIsChosen() throws Exception {
    install("9", "initdb", "pg_ctl", "postgres");
    Path expected = install("postgresql@16", "initdb", "pg_ctl", "postgres");
    install("17", "psql", "initdb", "pg_ctl");
    install("python@99", "initdb", "pg_ctl", "postgres");

    assertThat(PostgresPrograms.firstComplete(PostgresPrograms.versionsIn(folder)))
        .isEqualTo(expected);
  }

  @Test
  void withoutAServerTheErrorSaysHowToInstallOne() {
    List<Path> none = PostgresPrograms.versionsIn(folder.resolve("missing"));

    assertThatThrownBy(() -> PostgresPrograms.firstComplete(none))
        .hasMessageContainingAll("apt install postgresql", "brew install", "--database");
  }

  private Path install(String version, String... programs) throws IOException {
    Path bin = Files.createDirectories(folder.resolve(version).resolve("bin"));
    for (String program : programs) {
      assertThat(Files.createFile(PostgresPrograms.in(bin, program)).toFile().setExecutable(true))
          .isTrue();
    }
    return bin;
  }
}
