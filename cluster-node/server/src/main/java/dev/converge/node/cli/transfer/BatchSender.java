package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.converge.node.cli.transfer.Endpoint.Response;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Sends batches until each command is either committed or rejected. */
final class BatchSender {
  /** Without it, the response would contain an entity's whole state for each of its rows. */
  private static final Map<String, String> MINIMAL = Map.of("Prefer", "return=minimal");

  /** A step and the reason why it failed. */
  record Failure(Step step, String reason) {}

  private final Endpoint endpoint;
  private final Survey survey;
  private final String query;
  private String context;

  /** Creates a sender that continues after the commands that {@code context} covers. */
  BatchSender(Endpoint endpoint, Survey survey, boolean majority, String context) {
    this.endpoint = endpoint;
    this.survey = survey;
    this.query = majority ? "?write=majority" : "";
    this.context = context;
  }

  /** Returns the context token of the latest committed commands; empty if there are none. */
  String context() {
    return context;
  }

  /** Waits until the node has the commands of an earlier run, which may have used another node. */
  void awaitEarlierRun() throws IOException {
    if (context.isEmpty()) {
      return;
    }
    String list = "?limit=1&read=session&timeout=2s";
    try (Response response = endpoint.send(list, Map.of(Endpoint.CONTEXT_HEADER, context), null)) {
      if (!response.isSuccess()) {
        throw endpoint.failure(response);
      }
    }
  }

  /** Returns the invalid and the rejected steps, in the order of the file. */
  List<Failure> send(List<Step> batch) throws IOException {
    List<Failure> rejected = new ArrayList<>();
    List<Step> pending = new ArrayList<>();
    for (Step step : batch) {
      String problem = step.problem();
      if (problem == null) {
        pending.add(step);
      } else {
        rejected.add(new Failure(step, problem));
      }
    }
    Retries retries = endpoint.retries();
    while (!pending.isEmpty()) {
      List<Failure> temporary = new ArrayList<>();
      attempt(pending, rejected, temporary);
      if (temporary.size() < pending.size()) {
        retries = endpoint.retries();
      }
      pending = temporary.stream().map(Failure::step).toList();
      if (!temporary.isEmpty()) {
        Failure first = temporary.get(0);
        retries.pause("Line " + first.step().origin().line() + " failed: " + first.reason());
      }
    }
    rejected.sort(Comparator.comparingLong(failure -> failure.step().number()));
    return rejected;
  }

  private void attempt(List<Step> steps, List<Failure> rejected, List<Failure> temporary)
      throws IOException {
    try (Response response = endpoint.send(query, MINIMAL, request(steps))) {
      int status = response.status();
      if (response.isSuccess()) {
        context = response.context().isEmpty() ? context : response.context();
        if (status != 204) {
          classify(steps, problems(response, steps.size()), rejected, temporary);
        }
      } else if ((status != 400 && status != 413) || response.problem().has("parameter")) {
        throw endpoint.failure(response);
      } else if (steps.size() == 1) {
        rejected.add(new Failure(steps.get(0), response.detail()));
      } else {
        // The node accepts only smaller bodies, or one command is beyond its JSON limits.
        int half = steps.size() / 2;
        attempt(steps.subList(0, half), rejected, temporary);
        attempt(steps.subList(half, steps.size()), rejected, temporary);
      }
    }
  }

  private JsonNode request(List<Step> steps) {
    ObjectNode request = Json.object();
    ArrayNode commands = request.putArray("commands");
    for (Step step : steps) {
      commands
          .addObject()
          .put("id", step.id())
          .put("key", survey.key(step))
          .putRawValue("body", new RawValue(step.body()));
    }
    return request;
  }

  /** Returns each command's problem, or an empty object for its success. */
  private List<JsonNode> problems(Response response, int expected) throws IOException {
    List<JsonNode> problems = new ArrayList<>();
    ExactJson.stream(
        response.body().input(),
        Set.of("results"),
        (field, result) -> {
          if (field.equals("results")) {
            problems.add(result.has("status") ? result : Json.object());
          }
        });
    if (problems.size() != expected) {
      throw new TransferException(
          (endpoint.node() + " returned " + problems.size() + " results for " + expected)
              + " commands. Check that the URL belongs to a node.");
    }
    return problems;
  }

  private static void classify(
      List<Step> steps, List<JsonNode> problems, List<Failure> rejected, List<Failure> temporary) {
    for (int i = 0; i < steps.size(); i++) {
      JsonNode problem = problems.get(i);
      if (problem.isEmpty()) {
        continue;
      }
      // The position in the request means nothing to the user.
      String reason =
          problem.path("detail").asText().replaceAll("'body' of command \\d+", "the row");
      if (Endpoint.isTemporary(problem.path("status").asInt(), problem)) {
        temporary.add(new Failure(steps.get(i), reason));
      } else if (!problem.path("stands").asBoolean()) {
        rejected.add(new Failure(steps.get(i), reason));
      }
    }
  }
}
