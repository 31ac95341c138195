package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.store.SqlDatabase;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A device's WebSocket follows the proxy settings and the cleartext policy, as HTTP does. */
class SocketRoutingTest {
  @TempDir File folder;
  private final ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  private final String address = "127.0.0.1:" + server.getLocalPort();

  SocketRoutingTest() throws IOException {
    server.setSoTimeout(30_000);
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  /** Returns the first line of the first request that a device sends to the server. */
  private String firstRequest(EdgeConfig config) throws IOException {
    try (EdgeClient device = EdgeClient.open(config.credential("token"))) {
      var unused = device.sync();
      try (Socket socket = server.accept()) {
        socket.setSoTimeout(30_000);
        return new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
            .readLine();
      }
    }
  }

  @Test
  void the_socket_is_tunnelled_through_the_proxy() throws IOException {
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) server.getLocalSocketAddress()));
    try {
      assertThat(firstRequest(EdgeConfig.in(folder).gateway("http://" + address)))
          .startsWith("CONNECT " + address);
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @ParameterizedTest
  @CsvSource({"true, GET /v1/sync", "false, POST /v1/sync"})
  void where_cleartext_is_forbidden_only_the_platforms_http_client_is_used(
      boolean isAllowed, String request) throws IOException {
    Platform platform =
        new Platform() {
          @Override
          public SqlDatabase openDatabase(File file) {
            return Platform.JVM.openDatabase(file);
          }

          @Override
          public boolean allowsCleartext(String host) {
            return isAllowed && host.equals("127.0.0.1");
          }
        };
    assertThat(firstRequest(EdgeConfig.in(folder).platform(platform).gateway("http://" + address)))
        .startsWith(request);
  }
}
