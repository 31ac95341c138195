package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.protocol.Verdict;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileTest {
  @TempDir Path folder;

  private EdgeConfig read(String json) throws IOException {
    Path file = folder.resolve("device.json");
    Files.writeString(file, json.replace('\'', '"'));
    return EdgeConfig.read(file.toFile());
  }

  @Test
  void gateways_are_enough() throws Exception {
    EdgeConfig config = read("{'transport': {'gateways': ['http://node-1:8551']}}");
    assertThat(config.gateways()).containsExactly("http://node-1:8551");
    assertThat(config.folder()).isEqualTo(new File(folder.toFile(), "device"));
    assertThat(config.settings()).isEqualTo(Settings.DEFAULT);
    assertThat(config.survivesPowerLoss()).isTrue();
  }

  @Test
  void keys_come_from_files_beside_it() throws Exception {
    SecretKey key = AesGcm.newKey();
    Files.writeString(
        folder.resolve("a.key"), Base64.getEncoder().encodeToString(key.getEncoded()) + "\n");
    String json =
        """
        {'client': 'till/1.2', 'storage': {'keys': ['a.key']}, 'transport': {'gateways': []},
         'types': {'note': {'sealed': ['title'], 'keys': [{'id': 'k1', 'file': 'a.key'}]}}}
        """;
    EdgeConfig config = read(json);
    assertThat(config.client()).isEqualTo("till/1.2");
    assertThat(config.storageKeys()).containsExactly(key);
    try (EdgeClient phone =
        EdgeClient.open(config, new ScriptedGateway(item -> Verdict.none(item.name())))) {
      phone.pause();
      phone.document("note", "n1").patch(Map.of("title", "tea"));
      assertThat(phone.queue().export().at("/0/command/fields/title").asText())
          .startsWith("sealed:1:k1:");
    }
    Files.writeString(folder.resolve("a.key"), "password");
    assertThatThrownBy(() -> read(json)).hasMessageContaining("32 Base64-encoded bytes");
  }

  @Test
  void everything_has_its_field() throws Exception {
    String root = new File("/").getAbsolutePath().replace('\\', '/'); // on Windows, with a drive
    EdgeConfig config =
        read(
            """
            {'device': 'till-7',
             'storage': {'folder': '%1$svar/till', 'survivesPowerLoss': false, 'keepSynced': '2d'},
             'transport': {'gateways': ['http://a', 'http://b'], 'credential': 'secret',
               'authorities': '%1$setc/ca.crt',
               'backoff': {'initial': '250ms', 'max': '5m', 'jitter': 0.5}, 'every': '2m',
               'debounce': '0s', 'poll': '10s', 'answer': '3s', 'batch': 7, 'batchSize': 9000,
               'maxTries': 3, 'kind': 'http'},
             'types': {'note': {}, 'price': {'read': 'eventual', 'maxStaleness': '1h'},
               'text': {'readyMade': true, 'write': 'majority', 'priority': 'high'},
               'counter': {'read': 'strong', 'coalesce': true}}}
            """
                .formatted(root));
    assertThat(config.device()).isEqualTo("till-7");
    assertThat(config.folder()).isEqualTo(new File(root, "var/till"));
    assertThat(config.survivesPowerLoss()).isFalse();
    assertThat(config.credential()).isEqualTo("secret");
    assertThat(config.authorities()).isEqualTo(new File(root, "etc/ca.crt"));
    assertThat(config.toString()).contains("till-7").doesNotContain("secret");
    assertThat(config.settings())
        .isEqualTo(
            new Settings(250, 300_000, 0.5, 120_000, 0, 10_000, 3_000, 7, 9_000, 3, 172_800_000));
    assertThat(config.types())
        .extracting(type -> type.type().name())
        .containsExactly("counter", "cart", "note", "price");
    assertThat(config.triesWebSocket()).isFalse();
    assertThat(config.writes())
        .containsEntry("text", WritePolicy.DEFAULT.majority().priority(Priority.HIGH))
        .hasEntrySatisfying("counter", policy -> assertThat(policy.coalescer()).isNotNull());
    assertThat(config.levels())
        .containsEntry("price", ReadLevel.eventual(Duration.ofHours(1)))
        .containsEntry("counter", ReadLevel.strong());
  }

  @Test
  void what_is_wrong_is_named() {
    String gateways = "'transport': {'gateways': ['http://a']";
    assertThatThrownBy(() -> read("{}"))
        .hasMessageContaining("device.json")
        .hasMessageContaining("gateways");
    assertThatThrownBy(() -> read("{" + gateways + ", 'every': 30}}"))
        .hasMessageContaining("every");
    assertThatThrownBy(() -> read("{" + gateways + ", 'every': 'often'}}"))
        .hasMessageContaining("30s");
    assertThatThrownBy(() -> read("{" + gateways + ", 'gatway': 1}}"))
        .hasMessageContaining("gatway");
    assertThatThrownBy(() -> read("{" + gateways + "}, 'types': {'note': {'read': 'fast'}}}"))
        .hasMessageContaining("strong");
    assertThatThrownBy(() -> read("{" + gateways + ", 'backoff': {'jitter': 2}}}"))
        .hasMessageContaining("jitter");
    assertThatThrownBy(() -> EdgeConfig.read(new File("/nowhere.json")))
        .hasMessageContaining("cannot read");
  }

  @Test
  void aTildeIsTheHomeDirectoryUnlessTheDataIsInAFolderOfThatName() throws Exception {
    String json = "{'storage': {'folder': '~/till'}, 'transport': {'gateways': ['http://a']}}";
    assertThat(read(json).folder()).isEqualTo(new File(System.getProperty("user.home"), "till"));
    Path literal = Files.createDirectories(folder.resolve("~/till"));
    assertThat(read(json).folder()).isEqualTo(literal.toFile());
  }
}
