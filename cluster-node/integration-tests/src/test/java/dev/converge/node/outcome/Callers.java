package dev.converge.node.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.client.BatchResult;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.OutcomeUnknownException;
import dev.converge.client.ProblemException;
import dev.converge.client.Queued;
import dev.converge.client.StoreClient.Operation;
import dev.converge.client.Write;
import dev.converge.engine.event.OriginId;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Requests;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.pekko.batch.Batch;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The ways to write to one node. Each reads its response only by the rules of the manual.
 *
 * @param uri the node's HTTP port, or a proxy for it
 */
record Callers(ConvergeNode node, URI uri, ConvergeClient client) {
  /** The suffix of the second entity of a batch. */
  static final String OTHER = "+";

  enum Is {
    DONE,
    NOT_DONE,
    UNKNOWN
  }

  /**
   * What a caller has learned.
   *
   * @param key the key that it was given with an unknown outcome
   */
  record Report(Is is, @Nullable String key, String detail) {}

  /** A payment into one entity, or an increment of one key of the store. */
  record Payment(EntityType<Till.Pay, Till.Paid, Long> type, String id, String level) {}

  interface Caller {
    /** Writes; {@code key} is null for the first attempt. */
    Report write(Payment payment, @Nullable String key);
  }

  Map<String, Caller> ofEntities() {
    Map<String, Caller> all = new LinkedHashMap<>();
    all.put("embedded", (it, key) -> embedded(it, key == null ? it.id() : key));
    all.put("embedded-keyless", this::embedded);
    all.put("embedded-batch", (it, key) -> embeddedBatch(it, key == null ? it.id() : key));
    all.put("http", (it, key) -> http(it, key == null ? it.id() : key));
    all.put("http-keyless", this::http);
    all.put("http-bulk", (it, key) -> httpBulk(it, key == null ? it.id() : key));
    all.put("http-bulk-keyless", this::httpBulk);
    all.put("http-batch", (it, key) -> httpBatch(it, key == null ? it.id() : key));
    all.put(
        "client", (it, key) -> remote(client.entities(name(it)).run(it.id(), PAY, write(it, key))));
    all.put("client-bulk", this::clientBulk);
    all.put("client-batch", this::clientBatch);
    all.put("cli", (it, key) -> cli(it, key, "run", name(it), it.id(), "pay"));
    return all;
  }

  Map<String, Caller> ofStore() {
    Map<String, Caller> all = new LinkedHashMap<>();
    Operation add = Operation.of("gcounter", "increment");
    String run = Requests.runOf(uri);
    all.put("http", (it, key) -> httpStore(it, key == null ? it.id() : key, run));
    all.put("http-keyless", (it, key) -> httpStore(it, key, run));
    all.put("http-bulk", (it, key) -> httpStoreBulk(it, key == null ? it.id() : key, run));
    all.put("http-bulk-keyless", (it, key) -> httpStoreBulk(it, key, run));
    all.put("client", (it, key) -> remote(client.store().update(it.id(), add, write(it, key))));
    all.put(
        "client-bulk",
        (it, key) -> {
          var results = client.store().batch(List.of(it.id()), List.of(add), write(it, key));
          Report whole = remote(results);
          return whole.is() == Is.DONE
              ? ofResult(results.toCompletableFuture().join().get(0))
              : whole;
        });
    all.put("cli", (it, key) -> cli(it, key, "data", "update", it.id(), "gcounter", "increment"));
    return all;
  }

  private static final Command PAY = Command.of("pay");

  private static String name(Payment payment) {
    return payment.type().name();
  }

  private Report embedded(Payment it, @Nullable String key) {
    return local(node.entities().get(it.type(), it.id()).run(new Till.Pay(2), options(it, key)));
  }

  private Report embeddedBatch(Payment it, String key) {
    Batch batch = new Batch();
    batch.add(it.type(), it.id(), new Till.Pay(2));
    batch.add(it.type(), it.id() + OTHER, new Till.Pay(2));
    return local(node.entities().run(batch, options(it, key)));
  }

  private static RunOptions options(Payment it, @Nullable String key) {
    RunOptions options =
        RunOptions.DEFAULT.withLevel(
            switch (it.level()) {
              case "majority" -> WriteLevel.majority();
              case "final" -> WriteLevel.finality();
              default -> WriteLevel.local();
            });
    return key == null ? options : options.withRequest(new OriginId(key));
  }

  static Report local(CompletionStage<?> write) {
    Throwable failure = failureOf(write);
    if (failure instanceof WriteOutcomeUnknownException unknown) {
      return new Report(
          Is.UNKNOWN, unknown.requestId().map(OriginId::value).orElse(null), "" + failure);
    }
    boolean isDone = failure == null || failure instanceof WriteLevelNotReachedException;
    return new Report(isDone ? Is.DONE : Is.NOT_DONE, null, "" + failure);
  }

  private static @Nullable Throwable failureOf(CompletionStage<?> write) {
    try {
      write.toCompletableFuture().join();
      return null;
    } catch (CompletionException e) {
      return e.getCause();
    }
  }

  private Report http(Payment it, @Nullable String key) {
    return post("/v1/entities/" + name(it) + "/" + it.id(), it, key, pay(), "");
  }

  private Report httpBulk(Payment it, @Nullable String key) {
    ObjectNode body = Json.object();
    ObjectNode command =
        body.putArray("commands").addObject().put("id", it.id()).set("body", pay());
    if (key != null) {
      command.put("key", key);
    }
    Report report = post("/v1/entities/" + name(it), it, null, body, "/results/0");
    return report.key() == null ? new Report(report.is(), key, report.detail()) : report;
  }

  private Report httpBatch(Payment it, String key) {
    ObjectNode body = Json.object();
    var commands = body.putArray("commands");
    for (String id : List.of(it.id(), it.id() + OTHER)) {
      commands.addObject().put("type", name(it)).put("id", id).set("body", pay());
    }
    return post("/v1/batch", it, key, body, "");
  }

  private Report httpStore(Payment it, @Nullable String key, String run) {
    return post("/v1/data/" + it.id(), it, key, increment(), "", "Converge-Run", run);
  }

  private Report httpStoreBulk(Payment it, @Nullable String key, String run) {
    ObjectNode body = Json.object();
    body.putArray("operations").add(increment().put("key", it.id()));
    return post("/v1/data", it, key, body, "/results/0", "Converge-Run", run);
  }

  private static ObjectNode pay() {
    return Json.object().put("command", "pay");
  }

  private static ObjectNode increment() {
    return Json.object().put("type", "gcounter").put("op", "increment");
  }

  private Report post(
      String path,
      Payment it,
      @Nullable String key,
      JsonNode body,
      String result,
      String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri.resolve(path + "?write=" + it.level()))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      Requests.Response response =
          Requests.send(key == null ? request : request.header("Idempotency-Key", key));
      return ofResult(response.status() == 200 ? response.body().at(result) : response.body());
    } catch (UncheckedIOException noResponse) {
      return new Report(Is.UNKNOWN, key, noResponse.toString());
    }
  }

  private static Report ofResult(JsonNode result) {
    int status = result.path("status").asInt(200);
    Is is =
        switch (result.path("writeOutcome").asText()) {
          case "done" -> Is.DONE;
          case "not-done" -> Is.NOT_DONE;
          case "unknown" -> Is.UNKNOWN;
          default -> {
            assertThat(status).as("%s states no outcome", result).isLessThan(500);
            yield status == 200 ? Is.DONE : Is.NOT_DONE;
          }
        };
    if (is == Is.UNKNOWN) {
      assertThat(result.path("type").asText()).isEqualTo("/problems/no-answer");
    } else if (is == Is.DONE) {
      assertThat(result.toString()).doesNotContain("nothing was stored");
    }
    return new Report(is, result.path("idempotencyKey").textValue(), result.toString());
  }

  private static Write write(Payment it, @Nullable String key) {
    return new Write(it.level(), key);
  }

  private Report clientBulk(Payment it, @Nullable String key) {
    // A result's key is that of its command, and an exception's key that of the call.
    boolean isOfCommand = key != null && key.contains("/");
    List<Queued> commands = List.of(new Queued(it.id(), PAY, isOfCommand ? key : null));
    CompletionStage<List<BatchResult>> results =
        client.entities(name(it)).batch(commands, write(it, isOfCommand ? null : key));
    Report whole = remote(results);
    return whole.is() != Is.DONE
        ? whole
        : results
            .toCompletableFuture()
            .join()
            .get(0)
            .problem()
            .map(problem ->
                problem.isOutcomeUnknown()
                    ? new Report(Is.UNKNOWN, problem.idempotencyKey().orElseThrow(), "" + problem)
                    : new Report(problem.stands() ? Is.DONE : Is.NOT_DONE, null, "" + problem))
            .orElse(whole);
  }

  private Report clientBatch(Payment it, @Nullable String key) {
    var batch =
        new dev.converge.client.Batch()
            .add(name(it), it.id(), PAY)
            .add(name(it), it.id() + OTHER, PAY);
    return remote(client.run(batch, write(it, key)));
  }

  private static Report remote(CompletionStage<?> write) {
    Throwable failure = failureOf(write);
    if (failure instanceof OutcomeUnknownException unknown) {
      return new Report(Is.UNKNOWN, unknown.idempotencyKey(), "" + failure);
    }
    boolean isDone = failure == null || (failure instanceof ProblemException it && it.stands());
    return new Report(isDone ? Is.DONE : Is.NOT_DONE, null, "" + failure);
  }

  private Report cli(Payment it, @Nullable String key, String... command) {
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of("--url=" + uri, "--write=" + it.level()));
    if (key != null) {
      arguments.add("--key=" + key);
    }
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine(Main.class, RestartingNode::start)
            .setOut(new PrintWriter(new StringWriter()))
            .setErr(new PrintWriter(err))
            .execute(arguments.toArray(String[]::new));
    String error = err.toString();
    if (error.contains("The outcome is unknown")) {
      Matcher given = Pattern.compile("--key ([\\w@-]+)").matcher(error);
      return new Report(Is.UNKNOWN, given.find() ? given.group(1) : null, error);
    }
    return new Report(
        code == 0 || error.contains("was committed") ? Is.DONE : Is.NOT_DONE, null, error);
  }
}
