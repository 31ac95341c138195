package dev.converge.node.config.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LowestClientsTest {
  @TempDir Path folder;

  private LowestClients configured(String entry) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("node.conf"),
            "converge { node { name = a, data-dir = data }, http.port = 1, remote.port = 2, edge.lowest-clients = [\""
                + entry
                + "\"] }");
    return ConfigLoader.load(file).node().edge().lowestClients();
  }

  @Test
  void versionsOfTheNamedApplicationAreComparedNumberByNumber() throws Exception {
    LowestClients lowest = configured("till/2.9.0");
    assertThat(List.of("till/2.8.99", "till 1", "till", "till/next"))
        .extracting(lowest::upgradeFor)
        .containsOnly(Optional.of("till 2.9.0"));
    assertThat(
            List.of(
                "till/2.9", "till/2.10", "till v3-beta", "tiller/1", "", "till/" + "9".repeat(99)))
        .extracting(lowest::upgradeFor)
        .containsOnly(Optional.empty());
  }

  @Test
  void anEntryWithoutAVersionIsRefusedWithAnExample() {
    assertThatThrownBy(() -> configured("till"))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContainingAll("lowest-clients", "till/2.4");
  }
}
