package dev.converge.multinode.bank;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.features.OfflineRestore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Takes backups, and restores each into a node of its own to add up the accounts. */
final class Backups {
  private record Taken(Path file, @Nullable Instant until) {}

  private final Path folder;
  private final List<Taken> taken = new ArrayList<>();
  private int restores;

  Backups(Path folder) {
    this.folder = folder;
  }

  /**
   * Takes a backup of what the node has, also while it catches up.
   *
   * @param until a time before some of its transfers, to which it is restored as well
   */
  Path take(String node, @Nullable Instant until) {
    Path file = folder.resolve(taken.size() + ".backup");
    try (InputStream in = URI.create(node + "/v1/backup?complete=false").toURL().openStream()) {
      Files.copy(in, file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    taken.add(new Taken(file, until));
    return file;
  }

  void verifyAll() throws Exception {
    for (Taken backup : taken) {
      Map<String, Long> whole = restored(backup.file(), null);
      if (backup.until() != null) {
        assertThat(restored(backup.file(), backup.until())).as("%s", backup).isNotEqualTo(whole);
      }
    }
  }

  private Map<String, Long> restored(Path file, @Nullable Instant until) throws Exception {
    String name = "restored-" + ++restores;
    int port = FreePorts.row(2, new Random());
    String settings =
        """
        pekko.fail-mixed-versions = off
        converge {
          node { name = %s, data-dir = "%s", drain-time = 0s }
          security.without-token = operate, link.secret = the-test-cluster
          http.port = %s
          remote.port = %s
        }
        """
            .formatted(name, folder.resolve(name), port, port + 1);
    LoadedConfig config =
        ConfigLoader.load(Files.writeString(folder.resolve(name + ".conf"), settings));
    OfflineRestore.run(config.node(), file, BackupContents.check(file), until);
    ConvergeNode node = ConvergeNode.start(config.node());
    try {
      Map<String, Long> balances = Books.read(new JsonHttp("http://127.0.0.1:" + port));
      assertThat(balances).hasSize(Books.ACCOUNTS);
      assertThat(Books.sum(balances))
          .as("the sum in %s until %s", file, until)
          .isEqualTo(Books.TOTAL);
      return balances;
    } finally {
      node.stop();
    }
  }

  @Override
  public String toString() {
    return taken.size() + " backups, " + restores + " restores of them";
  }
}
