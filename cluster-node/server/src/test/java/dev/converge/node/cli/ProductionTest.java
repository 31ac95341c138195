package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configuration and the commands of {@code docs/production.md}. */
class ProductionTest {
  private static final Path EXAMPLE = Path.of("../../config/production/node.conf");

  @TempDir Path folder;
  private final StringWriter out = new StringWriter();

  private int run(Object... arguments) {
    out.getBuffer().setLength(0);
    return Main.commandLine(Main.class, RestartingNode::start)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(out, true))
        .execute(List.of(arguments).stream().map(Object::toString).toArray(String[]::new));
  }

  private String succeed(Object... arguments) {
    assertThat(run(arguments)).as("%s", out).isZero();
    return out.toString();
  }

  /** Returns a copy of the example with one more line, whose keys and tokens exist. */
  private Path installed(String line) throws IOException {
    succeed("certs", "--out", folder.resolve("certs"), "node-1=10.0.0.1");
    token("ops", "--role=operate");
    String etc = ConfigUtil.quoteString(folder.toString());
    return Files.writeString(
        folder.resolve("node.conf"),
        Files.readString(EXAMPLE).replace("/etc/converge", etc) + line);
  }

  @Test
  void theExampleLacksNothing() throws IOException {
    assertThat(succeed("config", "--check", installed(""), "--production"))
        .contains("is valid: node-1", "has the settings for production")
        .doesNotContain("Warning");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          store.durability = off                | store.durability = on
          peers = []                            | peers to at least three
          security.tls = off, converge.link.secret = sixteen-characters | security.tls
          security.tokens-file = null           | security.tokens-file
          faults.enabled = on                   | faults.enabled = off
          node.drain-time = 0s                  | node.drain-time
          """)
  void eachGapIsReportedAloneAndOnlyOnRequest(String setting, String remedy) throws IOException {
    Path file = installed("converge." + setting);
    assertThat(succeed("config", "--check", file)).doesNotContain("Production:");
    assertThat(run("config", "--check", file, "--production")).isEqualTo(1);
    assertThat(out.toString().lines().filter(line -> line.startsWith("Production:")))
        .singleElement()
        .asString()
        .contains("Set converge." + remedy);
  }

  @Test
  @Tag("integration")
  void threeNodesOfTheExampleAcceptAWriteAndABackup() throws IOException {
    Path certs = folder.resolve("certs");
    succeed("certs", "--out", certs, "node-1=127.0.0.1", "node-2=127.0.0.1", "node-3=127.0.0.1");
    String auth = token("ops", "--role=operate");
    String narrow = token("europe", "--role=read", "--type=order:eu-");
    List<Peer> peers = new NodeGroup(3).peers();
    List<ConvergeNode> nodes = new CopyOnWriteArrayList<>();
    try {
      sideBySide(List.of(1, 2, 3), number -> nodes.add(start(number, peers)));
      String ca = "--ca=" + certs.resolve("ca.crt");
      String first = "--url=https://" + peers.get(0).http();
      String last = "--url=https://" + peers.get(2).http();
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> succeed("status", first, last, ca, auth));
      succeed("run", "order", "o-1", "patch", "fields.total=20", first, ca, auth);
      Path backup = folder.resolve("monday.backup");
      succeed("backup", "--out", backup, last, ca, auth);
      assertThat(succeed("backup", "--check", backup)).contains("Backup is intact", "1 entit");
      assertThat(run("get", "order", "o-1", first, ca)).as("without a token").isNotZero();

      Path export = folder.resolve("orders.jsonl");
      assertThat(run("export", "order", "--prefix=o-", "--out", export, first, ca, narrow))
          .isEqualTo(1);
      assertThat(out.toString()).contains("the token has only the scopes [order:eu-]");
      assertThat(export).doesNotExist();
      assertThat(succeed("export", "order", "--out", export, first, ca, narrow))
          .contains("limits the export to the id prefixes [eu-]");
    } finally {
      sideBySide(new ArrayList<>(nodes), ConvergeNode::stop);
    }
  }

  /** Creates a token, and returns the option that passes it. */
  private String token(String name, String... options) throws IOException {
    List<Object> arguments = new ArrayList<>(List.of("token", "create", name));
    arguments.addAll(List.of(options));
    arguments.add("--file=" + folder.resolve("tokens.conf"));
    String secret =
        succeed(arguments.toArray())
            .lines()
            .filter(it -> !it.contains(" "))
            .findFirst()
            .orElseThrow();
    return "--token-file=" + Files.writeString(folder.resolve(name + ".token"), secret);
  }

  /** Starts a node of the example, with only its name, addresses and directories replaced. */
  private ConvergeNode start(int number, List<Peer> peers) {
    try {
      String text =
          Files.readString(EXAMPLE).replace("name = node-1\n", "name = node-" + number + "\n");
      text = text.replace("  remote { host = 10.0.0.1", "  remote { host = 10.0.0." + number);
      text = text.replace("0.0.0.0, port", "10.0.0." + number + ", port");
      for (int i : IntStream.rangeClosed(1, 3).toArray()) {
        Peer peer = peers.get(i - 1);
        text =
            text.replace(
                "10.0.0." + i + ", port = 8551", "127.0.0.1, port = " + peer.http().port());
        text =
            text.replace(
                "10.0.0." + i + ", port = 25551", "127.0.0.1, port = " + peer.remote().port());
      }
      text =
          text.replace("/var/lib/converge", folder + "/data-" + number)
              .replace("/etc/converge", folder.toString());
      Path file = Files.writeString(folder.resolve("node-" + number + ".conf"), text);
      return ConvergeNode.builder(ConfigLoader.load(file)).start();
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }

  private static <T> void sideBySide(List<T> items, Consumer<T> action) {
    CompletableFuture.allOf(
            items.stream()
                .map(item ->
                    CompletableFuture.runAsync(
                        () -> action.accept(item), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}
