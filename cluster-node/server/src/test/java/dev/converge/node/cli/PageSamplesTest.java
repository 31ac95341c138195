package dev.converge.node.cli;

import static dev.converge.node.testing.Manual.blocks;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.client.ConvergeClient;
import dev.converge.client.EntityPage;
import dev.converge.client.Find;
import dev.converge.client.GroupPage;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.entity.HostedType;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.testing.Loopback;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the samples of pages that need another configuration than the local cluster's. */
@Tag("integration")
class PageSamplesTest {
  private static final Path SOURCE =
      Path.of("src/test/java/dev/converge/node/cli/PageSamplesTest.java");

  @TempDir Path folder;
  private final Peer self = Loopback.peer("a");
  private final String url = "http://" + self.http();
  private final List<String> shown = new ArrayList<>();

  private Path write(String settings) throws IOException {
    return Files.writeString(folder.resolve("node.conf"), settings);
  }

  private static String converge(String... arguments) {
    return TestCli.run(0, (Object[]) arguments);
  }

  private NodeBuilder nodeWith(String settings) throws Exception {
    String own = Loopback.settings(self, folder.resolve("data"));
    return ConvergeNode.builder(ConfigLoader.load(write(own + settings)));
  }

  @Test
  void theSettingsOfAWorkerAreValid() throws IOException {
    Path file = write("PASSWORD = secret\n" + String.join("", blocks("regions", "hocon")));
    assertThat(converge("config", "--check", file.toString(), "--offline")).contains("is valid");
  }

  @Test
  void queriesHaveTheResultsThatTheirPageShows() throws Exception {
    try (ConvergeNode node = nodeWith(String.join("", blocks("queries", "hocon"))).start();
        ConvergeClient client = ConvergeClient.of(URI.create(url))) {
      await().atMost(Duration.ofMinutes(1)).until(node::isReady);
      for (String index : List.of("by-customer", "revenue", "list")) {
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> converge("find", "order", index, "--url", url));
      }
      List<String> scripts = blocks("queries", "sh by hand");
      assertThat(scripts).hasSize(5);
      runCommands(scripts.get(0));
      assertThat(shell(scripts.get(1))).contains("\"o2\"").doesNotContain("\"o1\"", "\"o3\"");
      assertThat(shell(scripts.get(3)))
          .isEqualToIgnoringWhitespace(blocks("queries", "json").get(0));
      runJavaSamples(node, client);
      runFilterSamples(scripts.get(2).split("\n\n"), client);
    }
  }

  private void runFilterSamples(String[] commands, ConvergeClient client) throws Exception {
    String order =
        "converge run order %s patch fields.shop=oslo fields.placedAt=2027-01-05 fields.status=%s fields.total:=%s\n";
    runCommands(
        order.formatted("a", "open", 100)
            + order.formatted("b", "paid", 250)
            + order.formatted("c", "void", 300)
            + order.formatted("d", "open", 99));
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(shell(commands[0])).contains("[\"b\",\"a\"]"));
    runCommands(commands[1].replace("'", "") + "# b\n# a\n");

    Find week =
        Find.by("list")
            .equal("oslo")
            .equal(List.of("open", "paid"))
            .from("2027-01-04")
            .below("2027-01-11");
    Find largest = week.where("fields.total", ">=", 100).sortBy("fields.total").descending();
    assertThat(client.entities("order").find(largest).toCompletableFuture().join().ids())
        .containsExactly("b", "a");
  }

  /** Runs each command, and compares its output with the comments after it. */
  private void runCommands(String script) {
    Pattern.compile("converge (.*)\n((?:#.*\n)*)")
        .matcher(script)
        .results()
        .forEach(command -> {
          String output = converge((command.group(1) + " --url " + url).split(" "));
          if (!command.group(2).isEmpty()) {
            assertThat(output).isEqualToNormalizingWhitespace(command.group(2).replace("# ", ""));
          }
        });
  }

  private String shell(String script) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("sh", "-c", script.replace("http://127.0.0.1:8551", url))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s", script).isZero();
    return output;
  }

  private void runJavaSamples(ConvergeNode node, ConvergeClient client) throws IOException {
    Find query = Find.by("by-customer").equal("c7").from("2027-01-01");
    client.entities("order").pages(query).forEach(page -> show(page.entities()));

    // In an embedded node. For a custom type, pass its EntityType.
    var orders =
        node.types().stream()
            .map(HostedType::type)
            .filter(type -> type.name().equals("order"))
            .findFirst()
            .orElseThrow();
    var found = node.indexes().find(orders, IndexQuery.by("by-customer").equal("c7"));

    GroupPage shops =
        client.entities("order").aggregate(Find.by("revenue"), 1).toCompletableFuture().join();
    shops.groups().forEach(shop -> show(shop.key().get(0).asText(), shop.sum().orElseThrow()));

    var totals = node.indexes().aggregate(orders, IndexQuery.by("revenue"), 1); // embedded

    assertThat(shown).containsExactly("o2", "oslo 20.1", "rome 7");
    assertThat(found.toCompletableFuture().join().hits())
        .extracting(IndexPage.Hit::id)
        .containsExactly("o1", "o2");
    assertThat(totals.toCompletableFuture().join().groups())
        .extracting(IndexGroups.Group::count)
        .containsExactly(2L, 1L);
    assertThat(Files.readString(SOURCE))
        .containsIgnoringWhitespaces(String.join("", blocks("queries", "java")).split("\n+"));
  }

  private void show(List<EntityPage.Item> entities) {
    entities.forEach(entity -> shown.add(entity.id()));
  }

  private void show(String shop, BigDecimal sum) {
    shown.add(shop + " " + sum);
  }
}
