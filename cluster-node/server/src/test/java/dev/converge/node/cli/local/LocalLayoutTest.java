package dev.converge.node.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LocalLayoutTest {
  @TempDir Path folder;

  @Test
  void theNthNodeIsOnTheNthPortWithAFolderOfItsOwn() throws Exception {
    LocalLayout layout = new LocalLayout(3, folder, 8551, 25551, Optional.empty());
    Path file = Files.writeString(folder.resolve("x.conf"), layout.configText(2));

    NodeConfig node = ConfigLoader.load(file).node();

    assertThat(node.name()).isEqualTo("node-2");
    assertThat(node.dataDir()).isEqualTo(folder.resolve("node-2"));
    assertThat(node.http()).hasToString("127.0.0.1:8552");
    assertThat(node.remote()).hasToString("127.0.0.1:25552");
    assertThat(node.peers()).extracting(NodeConfig.Peer::name).containsExactly("node-1", "node-3");
    assertThat(node.faultsEnabled()).isTrue();
    assertThat(node.documents()).containsOnlyKeys("note", "profile", "contract", "memo");
    assertThat(layout.urls()).contains(URI.create("http://127.0.0.1:8553"));
  }

  @Test
  void settingsOfTheUserWinOverTheBuiltInOnesAndReachEveryNode() throws Exception {
    Path settings =
        Files.writeString(
            folder.resolve(
                OS.WINDOWS.isCurrentOs() ? "my settings.conf" : "my \"own\" settings.conf"),
            "converge { faults.enabled = off, documents.memo {} }, pekko.loglevel = DEBUG");
    LocalLayout layout = new LocalLayout(1, folder, 8551, 25551, Optional.of(settings));
    Path file = Files.writeString(folder.resolve("x.conf"), layout.configText(1));

    var loaded = ConfigLoader.load(file);

    assertThat(loaded.node().faultsEnabled()).isFalse();
    assertThat(loaded.node().documents()).containsKeys("memo", "note");
    assertThat(loaded.raw().getString("pekko.loglevel")).isEqualTo("DEBUG");
  }

  @Test
  void eachNodeGetsThePartitionCountAndASchemaOfItsOwn() throws Exception {
    LocalStorage storage =
        new LocalStorage(OptionalInt.of(4), Optional.of("jdbc:postgresql://db/test?user=ada"));
    LocalLayout layout =
        new LocalLayout(
            3,
            folder,
            8551,
            25551,
            Optional.empty(),
            false,
            OptionalInt.empty(),
            OptionalInt.empty(),
            new LocalNodes(storage));

    var loaded =
        ConfigLoader.load(Files.writeString(folder.resolve("x.conf"), layout.configText(2)));

    assertThat(loaded.raw().getInt("converge.partitions.count")).isEqualTo(4);
    assertThat(loaded.node().database().user()).isEqualTo("ada");
    assertThat(loaded.node().database().url())
        .isEqualTo("jdbc:postgresql://db/test?user=ada&currentSchema=converge_node_2");
  }

  @Test
  void invalidStorageNamesTheOption() {
    assertThatThrownBy(() -> new LocalStorage(OptionalInt.of(3), Optional.empty()))
        .hasMessage("--partitions must be 1, 2, 4, 8, 16, 32 or 64, not 3");
    assertThatThrownBy(() -> new LocalStorage(OptionalInt.empty(), Optional.of("db/test")))
        .hasMessageStartingWith("--database must be a JDBC URL");
    Optional<String> withSchema = Optional.of("jdbc:postgresql:test?currentSchema=a");
    assertThatThrownBy(() -> new LocalStorage(OptionalInt.empty(), withSchema))
        .hasMessageStartingWith("--database must not set currentSchema");
  }

  @Test
  void numbersOutOfRangeNameTheOption() {
    assertThatThrownBy(() -> new LocalLayout(0, folder, 1, 100, Optional.empty()))
        .hasMessage("--nodes must be from 1 to 16, not 0");
    assertThatThrownBy(() -> new LocalLayout(3, folder, 65_534, 100, Optional.empty()))
        .hasMessage("--http-port must be from 1 to 65533, not 65534");
    assertThatThrownBy(() -> new LocalLayout(3, folder, 8551, 8552, Optional.empty()))
        .hasMessageContaining("must be at least 3 apart");
  }
}
