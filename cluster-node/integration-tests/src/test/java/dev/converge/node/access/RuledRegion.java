package dev.converge.node.access;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigUtil;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.QueueStatistics;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.RuledNode;
import dev.converge.node.http.StreamMessages;
import dev.converge.node.region.TestRegion;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A region of four partitions with the rules of {@link RuledNode}, for devices. */
public final class RuledRegion implements AutoCloseable {
  /** What a {@link RuledNode} lacks to have the same rules. Under other rules, devices reload. */
  public static final String TASKS =
      """
      converge.documents.task {}
      converge.access.task { parent { type = job, id = "doc.job" }, create = "true" }
      """;

  public final TestRegion workers;
  private final Issuer issuer = new Issuer();
  private final Path folder;
  private int writers;

  /** Configures the region without starting a worker. */
  public RuledRegion(Path folder, String name) throws Exception {
    this.folder = folder;
    Principal operator = new Principal("ops", Role.OPERATE, Scopes.ALL, Optional.empty());
    Path tokens =
        Files.write(folder.resolve("tokens"), List.of(Token.of(operator, OPERATOR).line()));
    workers =
        new TestRegion(folder, name, 4)
            .settings(RuledNode.RULES)
            .settings(TASKS)
            .settings(
                "converge.security { tokens-file = %s, jwt { issuer = \"%s\", audience = converge } }"
                    .formatted(ConfigUtil.quoteString(tokens.toString()), issuer.url()));
  }

  public String tokenOf(String user) throws Exception {
    return issuer.token(user, "write");
  }

  public String tokenOf(String user, Map<String, ?> claims) throws Exception {
    return issuer.token(user, claims);
  }

  public RuledDevice.Route at(int worker, String token) {
    return (body, headers) -> send(worker, token, "POST", "/v1/sync", body, headers);
  }

  /** Returns a device with a session at a worker, which wants all jobs and texts. */
  public RuledDevice device(String name, int worker, String token) {
    RuledDevice device = new RuledDevice(name, at(worker, token), "job", "text");
    await().atMost(LIMIT).pollInSameThread().until(() -> device.hello() instanceof Frame.Welcome);
    return device;
  }

  public EdgeConfig client(String name, String gateway) {
    return EdgeConfig.in(folder.resolve(name).toFile())
        .device(name)
        .documents("job")
        .credential(OPERATOR)
        .gateway(gateway);
  }

  /** Runs a command as an operator, through worker 1; its JSON has single quotes. */
  public void run(String type, String id, String command) throws Exception {
    String path = "/v1/entities/" + type + '/' + id;
    HttpResponse<String> response =
        send(
            1,
            OPERATOR,
            "POST",
            path,
            command.replace('\'', '"'),
            "Idempotency-Key",
            "w" + ++writers);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  public void assign(String job, String team) throws Exception {
    run("job", job, "{'command':'patch','fields':{'team':'%s'}}".formatted(team));
  }

  /** Stores a membership in a partition, and returns its id. */
  public String invite(String user, String team, int partition) throws Exception {
    String id = workers.idIn(partition, user + '-' + team + '-');
    run(
        "member",
        id,
        "{'command':'patch','fields':{'user':'%s','team':'%s'}}".formatted(user, team));
    return id;
  }

  /** Gives a team a job in each partition, and returns their ids in that order. */
  public List<String> jobsOf(String team) throws Exception {
    List<String> ids = new ArrayList<>();
    for (int partition = 0; partition < 4; partition++) {
      ids.add(workers.idIn(partition, team + '-'));
      assign(ids.get(partition), team);
    }
    return ids;
  }

  public int partitionAt(int worker) {
    return workers.partitions(worker).open().get(0).id().number();
  }

  public HttpResponse<String> send(
      int worker, String token, String method, String path, String body, String... headers)
      throws Exception {
    HttpRequest.Builder request =
        request(worker, token, path)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  /** Opens a response that is read line by line. */
  public StreamMessages lines(int worker, String token, String path) {
    StreamMessages lines = new StreamMessages();
    var unused =
        HTTP.sendAsync(
            request(worker, token, path).build(), BodyHandlers.fromLineSubscriber(lines));
    return lines;
  }

  private HttpRequest.Builder request(int worker, String token, String path) {
    return HttpRequest.newBuilder(workers.http(worker).resolve(path))
        .timeout(LIMIT)
        .header("Authorization", "Bearer " + token);
  }

  /** Returns the ids of the states that a device has been sent, and forgets them. */
  public static List<String> received(RuledDevice device) {
    List<String> ids =
        device.heard.stream()
            .filter(Frame.Changes.class::isInstance)
            .flatMap(frame -> ((Frame.Changes) frame).items().stream())
            .filter(item -> !item.gone())
            .map(EntityState::id)
            .toList();
    device.heard.clear();
    return ids;
  }

  public static void settle(EdgeClient device) {
    device.resume();
    await()
        .atMost(LIMIT)
        .until(() -> {
          QueueStatistics queue = device.queue().statistics();
          boolean isSent = queue.pending() + queue.sending() == 0;
          return device.sync().get().error() == null && isSent;
        });
  }

  @Override
  public void close() {
    workers.close();
    issuer.close();
  }
}
