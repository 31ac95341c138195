package dev.converge.node.config.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionSettingsTest {
  private static final String WORKER =
      """
      node.name = worker-1
      database { kind = postgresql, user = ada }
      region { name = eu, shared-dir = shared, databases = ["jdbc:postgresql://a/x?password=secret", "jdbc:postgresql://b/x"] }
      regions { eu.contact = "eu.example:1", us.contact = ["us.example:25520", "[::1]:7"] }
      """;

  private static LoadedConfig load(String settings) throws InvalidConfigException {
    return ConfigLoader.load(ConfigFactory.parseString("converge {\n" + settings + "\n}"));
  }

  @Test
  void aWorkerActsUnderItsRegionsNameWithTheOtherRegionsAsPeers() throws Exception {
    LoadedConfig loaded = load(WORKER);
    RegionSettings region = loaded.node().region().orElseThrow();

    assertThat(loaded.node().name()).isEqualTo("eu");
    assertThat(loaded.node().dataDir()).endsWithRaw(Path.of("worker-1"));
    assertThat(loaded.node().database().url()).startsWith("jdbc:postgresql://a/x");
    assertThat(loaded.node().peers())
        .containsExactly(new Peer("us", new Endpoint("us.example", 25520)));
    assertThat(region.worker()).isEqualTo("worker-1");
    assertThat(region.contacts().get("us")).contains(new Endpoint("::1", 7));
    assertThat(region.toString()).doesNotContain("secret");
    assertThat(region.applyTo(loaded.node())).isEqualTo(loaded.node());
  }

  @Test
  void aNodeWithoutTheSettingsIsNoWorker() throws Exception {
    LoadedConfig loaded = load("node.name = a");

    assertThat(loaded.node().region()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          region.name = "e u" | converge.region.name
          region.name = null | converge.region.name
          region.shared-dir = null | converge.region.shared-dir
          region.databases = ["jdbc:h2:x"] | converge.region.databases
          region.databases = ["jdbc:postgresql:x", "jdbc:postgresql:x"] | twice
          database.url = "jdbc:postgresql://c/x" | must begin with converge.database.url
          database { kind = sqlite, user = null } | requires converge.database.kind
          regions.us.contact = "us.example" | converge.regions.us.contact
          regions.us.contact = "us.example:70000" | converge.regions.us.contact
          regions.us.contact = [] | converge.regions.us.contact
          """)
  void anInvalidSettingIsNamed(String setting, String message) {
    assertThatThrownBy(() -> load(WORKER + setting))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(message);
  }
}
