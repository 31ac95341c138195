package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** More clients than a node lets in follow its changes, and a peer of it starts again. */
@Tag("full")
@MultiNodeTest(
    nodes = {"node-1", "node-2", "node-3"},
    node = ConvergeTestNode.class,
    proxies = true,
    // A smaller heap would limit the connections before the streams.
    jvmFlags = "-Xmx512m")
class ManyStreamsTest extends Scenario {
  private static final int CLIENTS = 4_100;

  private final List<Socket> clients = new ArrayList<>();

  ManyStreamsTest(MultiNode group) {
    super(group);
  }

  @AfterEach
  void leave() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
  }

  /** The status with which the node answers. */
  private String follow(int port) throws IOException {
    Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
    clients.add(client);
    String request =
        "GET /v1/data/followed/changes HTTP/1.1\r\nHost: 127.0.0.1:"
            + port
            + "\r\nAccept: text/event-stream\r\n\r\n";
    client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    BufferedReader answer =
        new BufferedReader(
            new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
    return String.valueOf(answer.readLine()).replaceFirst("HTTP/1.1 (\\d+).*", "$1");
  }

  @Test
  void aPeerThatStartsAgainIsLetInWhileClientsTakeAllStreams() throws IOException {
    nodes.increment(1, "followed", 1);
    int port = group.servicePort("node-1");
    int refused = 0;
    for (int i = 0; i < CLIENTS; i++) {
      String status = follow(port);
      assertThat(status).isIn("200", "429");
      refused += status.equals("429") ? 1 : 0;
    }
    assertThat(refused).as("beyond the limit of streams").isBetween(1, CLIENTS / 10);
    cluster.node(2).kill();
    nodes.increment(1, "followed", 10);
    nodes.count(1, "followed", 10);
    cluster.node(2).start();
    nodes.awaitCounted("since it runs again", "followed", 10, 2);
    nodes.awaitValue("since it runs again", "followed", 11, 2);
    nodes.count(2, "followed", 1);
    nodes.awaitCounted("from it", "followed", 11, all);
    nodes.awaitOneCluster("after that", all);
  }
}
