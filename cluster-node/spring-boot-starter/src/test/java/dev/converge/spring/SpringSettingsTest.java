package dev.converge.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

class SpringSettingsTest {
  private static final String YAML =
      """
      spring.application.name: shop
      converge:
        enabled: true
        node: { name: "${spring.application.name}-1", dataDir: /srv/shop, drain-time: 2s }
        http: { port: 9001, max-body: 2 MiB, names: [], origins: ["https://a.example", "https://b.example", "https://c.example"] }
        store.durability: off
        documents.datadir.resolver: field-merge
        peers:
          - { name: b, remote: { host: b, port: 1 }, http: { host: b, port: 2 } }
          - { name: c, remote: { host: c, port: 1 }, http: { host: c, port: 2 } }
      """;

  private static LoadedConfig load(String yaml, Map<String, Object> variables) throws Exception {
    StandardEnvironment environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    new YamlPropertySourceLoader()
        .load(
            "yaml",
            new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8), "application.yaml"))
        .forEach(environment.getPropertySources()::addLast);
    return ConfigLoader.load(SpringSettings.of(environment));
  }

  @Test
  void readsListsUnitsPlaceholdersAndRelaxedNames() throws Exception {
    NodeConfig node = load(YAML, Map.of()).node();
    assertThat(node.name()).isEqualTo("shop-1");
    assertThat(node.dataDir()).isEqualTo(Path.of("/srv/shop"));
    assertThat(node.maxBodyBytes()).isEqualTo(2 << 20);
    assertThat(node.isStoreDurable()).isFalse();
    assertThat(node.documents()).containsOnlyKeys("datadir");
    assertThat(node.peers()).extracting(NodeConfig.Peer::name).containsExactly("b", "c");
  }

  @Test
  void variablesWinAndReplaceWholeLists() throws Exception {
    LoadedConfig loaded =
        load(
            YAML,
            Map.of(
                "CONVERGE_NODE_DATADIR",
                "/data",
                "CONVERGE_HTTP_MAX_STREAMS_EACH",
                "7",
                "CONVERGE_HTTP_ORIGINS_0",
                "https://z.example",
                "CONVERGE_HTTP_NAMES",
                "x.example, y.example",
                "CONVERGE_JAVA_OPTS",
                "-Xmx1g"));
    assertThat(loaded.node().dataDir()).isEqualTo(Path.of("/data"));
    Config http = loaded.raw().getConfig("converge.http");
    assertThat(http.getInt("port")).isEqualTo(9001);
    assertThat(http.getInt("max-streams-each")).isEqualTo(7);
    assertThat(http.getStringList("origins")).containsExactly("https://z.example");
    assertThat(http.getStringList("names")).containsExactly("x.example", "y.example");
  }

  @Test
  void everySettingOfANodeCanBeAVariable() {
    SettingNames names = new SettingNames();
    assertThat(ConfigFactory.parseResources("reference-converge.conf").entrySet())
        .isNotEmpty()
        .allSatisfy(setting ->
            assertThat(
                    String.join(
                        ".",
                        names.path(
                            ConfigurationPropertyName.of(setting.getKey().replace("-", "")))))
                .isEqualTo(setting.getKey()));
  }

  @Test
  void mistakesAreReportedWithTheirPlace() {
    assertThatThrownBy(() -> load("converge:\n  http.prot: 1\n  securty.audit: none", Map.of()))
        .hasMessageContainingAll(
            "did you mean converge.http.port?",
            "application.yaml] - 2:",
            "did you mean converge.security?",
            "converge.node.name");
  }
}
