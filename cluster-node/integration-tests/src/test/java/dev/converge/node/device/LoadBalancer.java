package dev.converge.node.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real nginx or HAProxy in front of the two nodes of a {@link BrokerCluster}. */
final class LoadBalancer implements AutoCloseable {
  private static final Path NGINX = Path.of("/usr/sbin/nginx");
  private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");

  /** What a first-time user writes: no WebSocket, HTTP/1.0, and a body limit of 1 MB. */
  static final String NGINX_DEFAULTS =
      """
      upstream nodes { server 10.0.0.1:8551; server 10.0.0.2:8551; }
      server { listen 8550; location / { proxy_pass http://nodes/; proxy_set_header Host $http_host; } }
      """;

  private final int port = Loopback.port();
  private final Process process;

  private LoadBalancer(Path folder, BrokerCluster cluster, String config, String... command)
      throws IOException {
    Files.writeString(
        folder.resolve("config"),
        config
            .replace("10.0.0.1:8551", cluster.address(0))
            .replace("10.0.0.2:8551", cluster.address(1))
            .replaceAll(" :?8550\\b", " 127.0.0.1:" + port));
    Path log = folder.resolve("log");
    process =
        new ProcessBuilder(List.of(command))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    await()
        .atMost(BrokerCluster.LIMIT)
        .until(() -> {
          assertThat(process.isAlive()).as("%s", Files.readString(log)).isTrue();
          return isListening();
        });
  }

  private boolean isListening() {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  static boolean areInstalled() {
    return Files.isExecutable(NGINX) && Files.isExecutable(HAPROXY);
  }

  /** Returns the manual's configuration for a program. */
  static String fromManual(String program) throws IOException {
    String manual = Files.readString(Path.of("../../docs/production.md"));
    return manual.split("```" + program + "\n")[1].split("```")[0];
  }

  static LoadBalancer nginx(Path folder, BrokerCluster cluster, String http) throws IOException {
    StringBuilder config =
        new StringBuilder(
            "daemon off; master_process off; pid pid; events {} http { access_log off;");
    for (String use : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
      config.append(use).append("_temp_path ").append(use).append(';');
    }
    config.append(http).append('}');
    return new LoadBalancer(
        folder,
        cluster,
        config.toString(),
        "" + NGINX,
        "-p",
        "" + folder,
        "-e",
        "stderr",
        "-c",
        "config");
  }

  /** HAProxy takes a node for healthy until its first check, so this awaits those of both. */
  static LoadBalancer haproxy(Path folder, BrokerCluster cluster, String config)
      throws IOException {
    String logging = config + "  option log-health-checks\n";
    LoadBalancer balancer =
        new LoadBalancer(
            folder, cluster, logging, "" + HAPROXY, "-db", "-n", "200", "-f", "config");
    try {
      Waits.await("the health checks")
          .untilAsserted(() ->
              assertThat(folder.resolve("log"))
                  .content()
                  .contains("node-1 succeeded", "node-2 succeeded"));
    } catch (RuntimeException e) {
      balancer.close();
      throw e;
    }
    return balancer;
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
