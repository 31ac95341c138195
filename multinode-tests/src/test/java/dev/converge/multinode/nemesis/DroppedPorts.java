package dev.converge.multinode.nemesis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Drops the loopback packets of the test's own ports. It needs root and {@code nft}. Each port
 * expires by itself, so a test that is killed leaves none blocked.
 */
final class DroppedPorts implements AutoCloseable {
  private final String table = "inet converge_" + ProcessHandle.current().pid();

  /** Throws if packets cannot be dropped here. */
  DroppedPorts() throws IOException {
    nft(
        """
        table %s {
          set ports { type inet_service; timeout 2m; }
          chain incoming {
            type filter hook input priority 0;
            iifname lo tcp dport @ports drop
            iifname lo tcp sport @ports drop
          }
        }
        """
            .formatted(table));
  }

  void drop(List<Integer> ports) {
    change("add", ports);
  }

  void heal(List<Integer> ports) {
    change("add", ports); // deleting fails for a port that an overlapping fault has healed
    change("delete", ports);
  }

  private void change(String verb, List<Integer> ports) {
    try {
      String list = ports.stream().map(String::valueOf).collect(Collectors.joining(", "));
      nft("%s element %s ports { %s }".formatted(verb, table, list));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void nft(String rules) throws IOException {
    Process process = new ProcessBuilder("nft", rules).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("nft has failed: " + output);
    }
  }

  @Override
  public void close() throws IOException {
    nft("delete table " + table);
  }
}
