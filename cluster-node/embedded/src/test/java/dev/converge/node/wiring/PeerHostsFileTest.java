package dev.converge.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerHostsFileTest {
  private static final List<String> HOSTS = List.of("b b.example:25551 10.0.0.2");

  @TempDir Path directory;

  /** A fixture of the stored format; do not change it. */
  @Test
  void theHostsServeOneStart() {
    PeerHostsFile file = new PeerHostsFile(directory);
    file.save(HOSTS, 7);

    assertThat(directory.resolve("peer-hosts.txt")).hasContent("1 7\nb b.example:25551 10.0.0.2\n");
    assertThat(file.take(8)).isEqualTo(HOSTS);
    assertThat(file.take(8)).isEmpty();
  }

  @Test
  void anOldOrDamagedFileIsIgnored() throws IOException {
    PeerHostsFile file = new PeerHostsFile(directory);
    file.save(HOSTS, 0);
    assertThat(file.take(PeerHostsFile.LIFETIME.toMillis())).isEmpty();

    for (String text : List.of("", "2 0\nb", "1 x\nb")) {
      Files.writeString(directory.resolve("peer-hosts.txt"), text);
      assertThat(file.take(0)).isEmpty();
    }
  }
}
