package dev.converge.node;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.http.StreamMessages;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One node with access rules for teams, an identity provider and an operator's token. */
public final class RuledNode implements AutoCloseable {
  public static final Duration LIMIT = Duration.ofSeconds(60);
  public static final String OPERATOR = "token-of-ops";

  public static final String RULES =
      """
      converge {
        faults.enabled = on
        documents {
          member { resolver = field-merge, on-create-create = first-wins }
          job.schema { type = object, properties.title.type = string }
          report.resolver = manual
        }
        indexes.job.by-rank = [fields.rank]
        indexes.job.words = [text(fields.title), text(fields.team)]
        access {
          member {
            readers = "['team:' + doc.team]"
            grants = "{doc.user: ['team:' + doc.team]}"
          }
          job {
            readers = "['team:' + doc.team]"
            create = "'team:' + doc.team in user.groups"
            update = "'team:' + old.team in user.groups"
            delete = "'team:' + old.team in user.groups"
            history = "user.id == 'historian'"
          }
          report {
            readers = "['team:' + doc.team]"
            update = "'team:' + old.team in user.groups"
          }
          text.like = job
        }
      }
      """;

  private final Issuer issuer = new Issuer();
  private final Peer self = Loopback.peer("ruled");
  private final LoadedConfig config;
  private ConvergeNode node;

  public RuledNode(Path folder) throws Exception {
    this(folder, "");
  }

  /** Starts the node with further settings. */
  public RuledNode(Path folder, String more) throws Exception {
    Principal operator = new Principal("ops", Role.OPERATE, Scopes.ALL, Optional.empty());
    Files.write(folder.resolve("tokens"), List.of(Token.of(operator, OPERATOR).line()));
    String settings =
        Loopback.closed(self, folder.resolve("data"))
            + """
            converge {
              files.enabled = on
              entities.ask-timeout = 60s
              security { tokens-file = %s, jwt { issuer = "%s", audience = converge } }
            }
            """
                .formatted(
                    ConfigUtil.quoteString(folder.resolve("tokens").toString()), issuer.url());
    config =
        ConfigLoader.load(Files.writeString(folder.resolve("node.conf"), settings + RULES + more));
    node = ConvergeNode.start(config.node());
    String user = issuer.token("first", "read");
    for (String path :
        List.of("/health/ready", "/v1/entities/job", "/v1/entities/job?index=by-rank&count=true")) {
      await().atMost(LIMIT).until(() -> send(user, "GET", path, "").statusCode() == 200);
    }
  }

  ConvergeNode node() {
    return node;
  }

  public void stop() {
    node.stop();
  }

  /** Starts the stopped node on its data. */
  public void start() throws Exception {
    node = ConvergeNode.start(config.node());
  }

  public void backUp(Path file) throws Exception {
    HttpRequest request = request(OPERATOR, "/v1/backup").build();
    assertThat(HTTP.send(request, BodyHandlers.ofFile(file)).statusCode()).isEqualTo(200);
  }

  public String address() {
    return "http://" + self.http();
  }

  public int partitionOf(String id) {
    return node.partitions().layout().partitionOf(id);
  }

  public String url() {
    return "http://" + self.http();
  }

  /** Returns the token of a user who may write. */
  public String writer(String user) {
    try {
      return issuer.token(user, "write");
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the token of a user who may write, with further claims. */
  public String signed(String user, Map<String, ?> claims) throws Exception {
    return issuer.token(user, claims);
  }

  /** Makes a user a member of a team, and returns the user's token. */
  public String member(String user, String team, String role) throws Exception {
    put(OPERATOR, "member/" + user, "'user':'%s','team':'%s'".formatted(user, team));
    return issuer.token(user, role);
  }

  /** Sets fields of a document, such as {@code job/j1}, and returns the response. */
  public HttpResponse<String> patch(String token, String entity, String fields, String... headers)
      throws Exception {
    String command = "{'command':'patch','fields':{" + fields + "}}";
    return send(token, "POST", "/v1/entities/" + entity, command, headers);
  }

  /** Works like {@link #patch}, and requires success. */
  public HttpResponse<String> put(String token, String entity, String fields, String... headers)
      throws Exception {
    return succeeded(patch(token, entity, fields, headers));
  }

  public JsonNode post(String token, String path, String body, String... headers) throws Exception {
    return json(succeeded(send(token, "POST", path, body, headers)));
  }

  public JsonNode get(String token, String path) throws Exception {
    return json(succeeded(send(token, "GET", path, "")));
  }

  /** Gives a report of a team an open conflict, and returns the conflict's id. */
  public String conflict(String id, String team) throws Exception {
    String report = "report/" + id;
    HttpHeaders created = put(OPERATOR, report, "'team':'" + team + "'").headers();
    String context = created.firstValue("Converge-Context").orElseThrow();
    put(OPERATOR, report, "'title':'first of " + id + "'");
    put(OPERATOR, report + "?seen=context", "'title':'second'", "Converge-Context", context);
    await()
        .atMost(LIMIT)
        .until(() -> get(OPERATOR, "/v1/conflicts").findValuesAsText("entity").contains(id));
    JsonNode open = get(OPERATOR, "/v1/entities/" + report + "/conflicts");
    return open.at("/conflicts/0/id").asText();
  }

  /** Sends a request; JSON has single quotes. */
  public HttpResponse<String> send(
      String token, String method, String path, String body, String... headers) throws Exception {
    HttpRequest.Builder request =
        request(token, path)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body.replace('\'', '"')));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String token, String path) {
    return HttpRequest.newBuilder(URI.create(address() + path))
        .timeout(LIMIT)
        .header("Authorization", "Bearer " + token);
  }

  /** Opens a stream of Server-Sent Events. */
  public StreamMessages events(String token, String path) {
    StreamMessages lines = new StreamMessages();
    HTTP.sendAsync(request(token, path).build(), BodyHandlers.fromLineSubscriber(lines));
    return lines;
  }

  public StreamMessages socket(String token, String path, String... subprotocol) {
    StreamMessages messages = new StreamMessages();
    WebSocket.Builder builder =
        HTTP.newWebSocketBuilder().header("Authorization", "Bearer " + token);
    if (subprotocol.length > 0) {
      builder.subprotocols(subprotocol[0]);
    }
    messages.opened(builder.buildAsync(URI.create("ws://" + self.http() + path), messages).join());
    return messages;
  }

  private static HttpResponse<String> succeeded(HttpResponse<String> response) {
    assertThat(response.statusCode()).as("%s: %s", response.uri(), response.body()).isEqualTo(200);
    return response;
  }

  public static JsonNode json(HttpResponse<String> response) {
    return Json.read(response.body().getBytes(UTF_8));
  }

  @Override
  public void close() {
    node.stop();
    issuer.close();
  }

  /** Starts another node, with the same rules, which joins this one. */
  ConvergeNode startPeer(Path folder, String name) throws Exception {
    Peer joiner = Loopback.peer(name);
    String settings =
        Loopback.closed(joiner, folder.resolve(name))
            + "converge.peers = ["
            + Loopback.entry(self)
            + "]\n";
    LoadedConfig peer =
        ConfigLoader.load(
            Files.writeString(
                folder.resolve(name + ".conf"),
                Files.readString(folder.resolve("node.conf")) + settings));
    ConvergeNode started = ConvergeNode.start(peer.node());
    await()
        .atMost(LIMIT)
        .until(() -> Requests.text(joiner.http(), "GET", "/health/ready", "").statusCode() == 200);
    return started;
  }
}
