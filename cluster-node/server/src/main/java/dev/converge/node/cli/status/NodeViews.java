package dev.converge.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.NodeClient.Response;
import dev.converge.node.cli.status.NodeView.Member;
import dev.converge.node.cli.status.NodeView.Replica;
import dev.converge.node.cli.status.NodeView.Replicas;
import dev.converge.node.cli.status.NodeView.Responding;
import dev.converge.node.cli.status.NodeView.Unreachable;
import dev.converge.replica.threads.Failures;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Requests the status of nodes over HTTP, concurrently. */
final class NodeViews {
  private final NodeClient client;

  /** Creates a reader that uses this client. */
  NodeViews(NodeClient client) {
    this.client = client;
  }

  /** Returns one view for each address, in order. */
  List<NodeView> fetch(List<URI> urls) {
    List<CompletableFuture<NodeView>> pending = urls.stream().map(this::fetch).toList();
    return pending.stream().map(CompletableFuture::join).toList();
  }

  private CompletableFuture<NodeView> fetch(URI url) {
    CompletableFuture<Response> ready = client.getAsync(url, "/health/ready");
    CompletableFuture<Response> replicas = client.getAsync(url, "/v1/replicas");
    return client
        .getAsync(url, "/v1/cluster")
        .thenCombine(ready, (cluster, health) -> view(url, cluster, health))
        .thenCombine(replicas, NodeViews::with)
        .exceptionally(e -> new Unreachable(url, reason(e)));
  }

  private static String reason(Throwable e) {
    Throwable cause = Failures.cause(e);
    return String.valueOf(cause.getMessage());
  }

  private static NodeView view(URI url, Response cluster, Response health) {
    if (cluster.status() != 200) {
      return new Unreachable(url, cluster.detail());
    }
    JsonNode body = cluster.body();
    if (!body.isObject()) {
      return new Unreachable(
          url, "returned an unexpected response; check that the URL points to a Converge node");
    }
    List<Member> members = new ArrayList<>();
    for (JsonNode member : body.path("members")) {
      members.add(
          new Member(
              member.path("replica").asText("?"),
              member.path("status").asText("?"),
              member.path("reachable").asBoolean()));
    }
    String leader = body.path("leader").isTextual() ? body.path("leader").asText() : "-";
    return new Responding(
        url,
        body.path("self").asText("?"),
        health.isSuccess(),
        health.body().path("cause").asText(""),
        leader,
        members,
        Optional.empty());
  }

  private static NodeView with(NodeView view, Response replicas) {
    if (!(view instanceof Responding a) || !replicas.isSuccess()) {
      return view;
    }
    JsonNode body = replicas.body();
    List<Replica> members = new ArrayList<>();
    for (JsonNode member : body.path("members")) {
      long lag = 0;
      for (JsonNode rows : member.path("lag")) {
        lag += rows.asLong();
      }
      members.add(
          new Replica(
              member.path("replica").asText("?"),
              member.path("reachable").asBoolean(),
              lag,
              member.path("suspended").asBoolean()));
    }
    return new Responding(
        a.url(),
        a.self(),
        a.ready(),
        a.cause(),
        a.leader(),
        a.members(),
        Optional.of(
            new Replicas(
                body.path("epoch").asLong(-1),
                body.path("phase").asText("?"),
                body.path("refusesWrites").isTextual()
                    ? Optional.of(body.path("refusesWrites").asText())
                    : Optional.empty(),
                members,
                body.path("finalityLagMillis").asLong(),
                texts(body.path("heldBackBy")),
                texts(body.path("proposals")),
                texts(body.path("notes")),
                body.path("forms").path("written").asInt())));
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(text -> texts.add(text.asText()));
    return texts;
  }
}
