package dev.converge.node.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Whom a command asks, whom it believes, and who it says it is. */
class AddressesTest {
  @TempDir Path folder;

  @Command(name = "probe")
  private static final class Probe implements Runnable {
    @Mixin private final Addresses addresses;

    Probe(Map<String, String> environment) {
      this.addresses = new Addresses(environment);
    }

    @Override
    public void run() {}
  }

  private static Addresses addresses(Map<String, String> environment, String... args) {
    Probe probe = new Probe(environment);
    assertThat(new CommandLine(probe).execute(args)).isZero();
    return probe.addresses;
  }

  @Test
  void aUrlWithoutAValidHostIsAUsageError() {
    for (String url : new String[] {"http://a:1,http://b:2", "http://a:port", "http:/a"}) {
      assertThatThrownBy(addresses(Map.of(), "--url", url)::all)
          .isInstanceOf(CommandLine.ParameterException.class)
          .hasMessageContaining("has no valid host and port");
    }
  }

  @Test
  void theEnvironmentSaysWhatNoOptionSays() throws Exception {
    Map<String, String> environment =
        Map.of("CONVERGE_URL", "https://a:1, https://b:2", "CONVERGE_TOKEN", "secret\n");
    Addresses named = addresses(environment);
    assertThat(named.all()).containsExactly(URI.create("https://a:1"), URI.create("https://b:2"));
    assertThat(named.token()).hasValue("secret");
    assertThatThrownBy(named::one)
        .hasMessageContaining("Specify the target node with exactly one --url");

    Path file = folder.resolve("token");
    Files.writeString(file, "other\n");
    Addresses said = addresses(environment, "--url", "http://c:3", "--token-file", file.toString());
    assertThat(said.all()).containsExactly(URI.create("http://c:3"));
    assertThat(said.token()).hasValue("other");
    assertThat(addresses(environment, "--http-port", "9001", "--nodes", "1").all())
        .containsExactly(URI.create("http://127.0.0.1:9001"));
  }

  @Test
  void aTokenFileWithAByteOrderMarkIsReadInItsEncoding() throws Exception {
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      Path file = Files.write(folder.resolve("token"), "\uFEFFsecret\r\n".getBytes(charset));
      assertThat(addresses(Map.of(), "--token-file", file.toString()).token()).hasValue("secret");
    }
  }

  @Test
  void aLocalClusterWithAnAuthorityIsAskedByHttps() {
    assertThat(addresses(Map.of()).all()).contains(URI.create("http://127.0.0.1:8551"));
    assertThat(addresses(Map.of("CONVERGE_CA", "ca.crt")).all())
        .contains(URI.create("https://127.0.0.1:8551"));
    assertThat(addresses(Map.of(), "--ca", "ca.crt", "--nodes", "1").all())
        .containsExactly(URI.create("https://127.0.0.1:8551"));
  }

  @Test
  void whatCannotBeUsedIsSaidInOneLine() throws Exception {
    Duration limit = Duration.ofSeconds(1);
    Path file = folder.resolve("none");
    assertThatThrownBy(() -> addresses(Map.of(), "--token-file", file.toString()).client(limit))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining(file.toString());
    assertThatThrownBy(() -> addresses(Map.of(), "--ca", file.toString()).client(limit))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining(file.toString());
    Files.writeString(file, "two words");
    assertThatThrownBy(() -> addresses(Map.of(), "--token-file", file.toString()).client(limit))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageNotContaining("words");
    assertThatThrownBy(() -> addresses(Map.of("CONVERGE_URL", "a b")).all())
        .hasMessageContaining("CONVERGE_URL");
  }

  @Test
  void theTokenIsShownToTheNode() throws Exception {
    List<String> shown = new CopyOnWriteArrayList<>();
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          try (exchange) {
            shown.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            exchange.sendResponseHeaders(401, -1);
          }
        });
    node.start();
    try {
      URI url = URI.create("http://127.0.0.1:" + node.getAddress().getPort());
      NodeClient client =
          addresses(Map.of("CONVERGE_TOKEN", "secret")).client(Duration.ofSeconds(9));
      assertThat(client.get(url, "/").detail()).contains("401", "--token-file");
    } finally {
      node.stop(0);
    }
    assertThat(shown).containsExactly("Bearer secret");
  }

  @Test
  void aHostNameWithAnUnderscoreIsRefusedWithTheReason() {
    assertThatThrownBy(addresses(Map.of(), "--url", "http://my_node:8551")::all)
        .hasMessageContaining("underscore");
  }
}
