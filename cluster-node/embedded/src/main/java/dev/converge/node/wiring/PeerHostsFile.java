package dev.converge.node.wiring;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.security.AtomicFiles;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;

/**
 * Keeps the peers' IP addresses across a restart. In a rollout, the peers' names can still lead to
 * their old addresses, and so does this node's, so that neither side could call the other.
 */
final class PeerHostsFile {
  private static final Logger LOG = Loggers.of(PeerHostsFile.class);
  private static final String FORMAT_VERSION = "1 ";

  /** Names are right again by then, and a later copy of the directory must not call these hosts. */
  static final Duration LIFETIME = Duration.ofMinutes(5);

  private final Path file;

  PeerHostsFile(Path dataDir) {
    this.file = dataDir.resolve("peer-hosts.txt");
  }

  void save(List<String> hosts, long nowMillis) {
    if (hosts.isEmpty()) {
      return;
    }
    String text = FORMAT_VERSION + nowMillis + "\n" + String.join("\n", hosts) + "\n";
    try {
      AtomicFiles.write(file, text.getBytes(UTF_8), true);
    } catch (IOException e) {
      LOG.warn("cannot write {}, so the next start depends on host names: {}", file, e.toString());
    }
  }

  /** Returns what was saved, unless it has expired, and deletes it. */
  List<String> take(long nowMillis) {
    try {
      List<String> lines = Files.readAllLines(file);
      Files.delete(file);
      if (lines.isEmpty() || !lines.get(0).startsWith(FORMAT_VERSION)) {
        throw new IOException("its format is unknown");
      }
      long age = nowMillis - Long.parseLong(lines.get(0).substring(FORMAT_VERSION.length()));
      return Math.abs(age) < LIFETIME.toMillis() ? lines.subList(1, lines.size()) : List.of();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException | NumberFormatException e) {
      LOG.warn("cannot read {}, so this start depends on host names: {}", file, e.toString());
      return List.of();
    }
  }
}
