package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.converge.entity.internal.builtin.DocumentExpiry;
import dev.converge.node.cli.transfer.Endpoint.Response;
import dev.converge.node.cli.transfer.Outcome.Result;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Sends batches until each command is either committed or rejected. */
final class BatchSender {
  /** Without this preference, each result has a whole state. */
  private static final Map<String, String> BRIEF = Map.of("Prefer", "outcomes");

  private final Endpoint endpoint;
  private final String query;
  private String context;

  /** Creates a sender that continues after the commands that {@code context} covers. */
  BatchSender(Endpoint endpoint, boolean majority, String context) {
    this.endpoint = endpoint;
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

  /** Returns the result of each step, in any order. A repeated key gives a skipped step. */
  List<Result> send(List<Step> batch, Function<Step, String> keys) throws IOException {
    Attempts attempts = new Attempts(keys);
    List<Step> pending = new ArrayList<>();
    for (Step step : batch) {
      String problem = step.problem();
      if (problem == null) {
        pending.add(step);
      } else {
        attempts.results.add(new Result(step, Outcome.REJECTED, problem));
      }
    }
    Retries retries = endpoint.retries();
    while (!pending.isEmpty()) {
      List<Result> temporary = new ArrayList<>();
      attempts.send(pending, temporary);
      attempts.isRetry = true;
      if (temporary.size() < pending.size()) {
        retries = endpoint.retries();
      }
      pending = temporary.stream().map(Result::step).toList();
      if (!temporary.isEmpty()) {
        Result first = temporary.get(0);
        retries.pause(first.step().origin().capitalizedPlace() + " failed: " + first.reason());
      }
    }
    return attempts.results;
  }

  /** The requests for one batch. */
  private final class Attempts {
    private final Function<Step, String> keys;
    private final List<Result> results = new ArrayList<>();
    private boolean isRetry;

    Attempts(Function<Step, String> keys) {
      this.keys = keys;
    }

    void send(List<Step> steps, List<Result> temporary) throws IOException {
      try (Response response = endpoint.send(query, BRIEF, request(steps))) {
        int status = response.status();
        isRetry |= response.isRetry();
        if (response.isSuccess()) {
          context = response.context().isEmpty() ? context : response.context();
          List<JsonNode> replies = replies(response, steps.size());
          for (int i = 0; i < steps.size(); i++) {
            JsonNode reply = replies.get(i);
            boolean isTemporary = Endpoint.isTemporary(reply.path("status").asInt(), reply);
            (isTemporary ? temporary : results).add(result(steps.get(i), reply));
          }
        } else if ((status != 400 && status != 413) || response.problem().has("parameter")) {
          throw endpoint.failure(response);
        } else if (steps.size() == 1) {
          results.add(new Result(steps.get(0), Outcome.REJECTED, response.detail()));
        } else {
          // The node accepts only smaller bodies, or one command is beyond its JSON limits.
          int half = steps.size() / 2;
          send(steps.subList(0, half), temporary);
          send(steps.subList(half, steps.size()), temporary);
        }
      }
    }

    private JsonNode request(List<Step> steps) {
      ObjectNode request = Json.object();
      ArrayNode commands = request.putArray("commands");
      for (Step step : steps) {
        ObjectNode command = commands.addObject().put("id", step.id());
        if (!step.isState()) {
          command.put("key", keys.apply(step));
        }
        command.putRawValue(step.isState() ? "state" : "body", new RawValue(step.body()));
      }
      return request;
    }

    private Result result(Step step, JsonNode reply) {
      if (reply.has("status")) {
        // The position in the request means nothing to the user.
        String reason =
            reply.path("detail").asText().replaceAll("'body' of command \\d+", "the row");
        if (reply.path("code").asText().equals(DocumentExpiry.INVALID_TIME)) {
          reason += ". To convert a column of local times, use --date with --time-zone";
        }
        // A failure of the node says nothing about an earlier attempt.
        boolean mayBeStored =
            reply.path("stands").asBoolean() || (isRetry && reply.path("status").asInt() >= 500);
        return new Result(step, mayBeStored ? Outcome.UNKNOWN : Outcome.REJECTED, reason);
      }
      Outcome duplicate = isRetry ? Outcome.UNKNOWN : Outcome.SKIPPED;
      return new Result(
          step,
          switch (reply.path("outcome").asText()) {
            case "created" -> Outcome.CREATED;
            case "changed" -> Outcome.CHANGED;
            case "unchanged" -> Outcome.UNCHANGED;
            case "duplicate" -> reply.has("deleted") ? Outcome.SKIPPED_AND_DELETED : duplicate;
            default -> Outcome.UNKNOWN;
          });
    }
  }

  /** Returns each command's outcome or problem. */
  private List<JsonNode> replies(Response response, int expected) throws IOException {
    List<JsonNode> replies = new ArrayList<>();
    ExactJson.stream(
        response.body().input(),
        Set.of("results"),
        (field, result) -> {
          if (field.equals("results")) {
            replies.add(result);
          }
        });
    if (replies.size() != expected) {
      throw new TransferException(
          (endpoint.node() + " returned " + replies.size() + " results for " + expected)
              + " commands. Check that the URL belongs to a node.");
    }
    return replies;
  }
}
