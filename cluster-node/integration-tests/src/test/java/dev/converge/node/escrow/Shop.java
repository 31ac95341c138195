package dev.converge.node.escrow;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowState;
import dev.converge.node.entity.EscrowType;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testkit.ClusterTestKit;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;

/** Requests to the escrows of a cluster. */
record Shop(ClusterTestKit cluster) {
  /** Sends JSON, in which ' stands for ", with header names and values in turn. */
  Response post(int node, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(cluster.uri(node).resolve(path))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body.replace('\'', '"'), UTF_8));
    return Requests.send(headers.length == 0 ? request : request.headers(headers));
  }

  Response get(int node, String path) {
    return Requests.send(HttpRequest.newBuilder(cluster.uri(node).resolve(path)));
  }

  Response run(int node, String id, String command, long amount, String... headers) {
    return send(node, id, "'" + command + "','amount':" + amount, headers);
  }

  /** Sends a command to an escrow, given its fields after the name {@code command}. */
  Response send(int node, String id, String fields, String... headers) {
    String path = "/v1/entities/escrow/" + id + "?timeout=60s";
    return post(node, path, "{'command':" + fields + "}", headers);
  }

  EscrowState state(int node, String id) {
    return done(cluster.node(node).entities().get(Escrow.TYPE, id).get()).state();
  }

  /** Waits until each node reaches all others, in all partitions. */
  void awaitLinks() {
    for (int node = 1; node <= 3; node++) {
      int at = node;
      await("the links")
          .until(() ->
              get(at, "/v1/replicas").body().findValuesAsText("reachable").stream()
                  .allMatch("true"::equals));
    }
  }

  /** Adds stock, and waits until each of three nodes knows that all hold some. */
  void stock(String id, long amount) {
    run(1, id, "add", amount).expect(200);
    for (int node = 1; node <= 3; node++) {
      int at = node;
      await("the shares of " + id).until(() -> state(at, id).shares().size() == 3);
    }
  }

  /** Enrolls a device, and returns its configuration without a gateway. */
  EdgeConfig enrolled(String name, Path directory) {
    String token = post(1, "/v1/devices", "{'device':'" + name + "'}").body().get("token").asText();
    for (int node = 2; node <= cluster.nodes().size(); node++) {
      int at = node;
      await("the enrollment")
          .until(() -> get(at, "/v1/devices/" + name).body().path("enrolled").asBoolean());
    }
    return EdgeConfig.in(directory.resolve(name).toFile())
        .device(name)
        .credential(token)
        .documents("order")
        .type(new EscrowType());
  }

  EdgeClient open(EdgeConfig device, int gateway) {
    return EdgeClient.open(device.gateway(cluster.uri(gateway).toString()));
  }
}
