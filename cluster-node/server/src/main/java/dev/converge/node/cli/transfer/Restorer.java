package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.Endpoint.Response;
import dev.converge.node.cli.transfer.Outcome.Result;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives entities the states of rows: it reads each entity, and sends the commands that make up the
 * difference. A row can therefore be repeated at any time, also if it was applied only in part.
 */
final class Restorer {
  private final Endpoint endpoint;
  private final Survey survey;
  private final TargetType type;
  private final BatchSender sender;
  private final int batchSize;
  private @Nullable Boolean isAllNew;

  /** A row's result so far, and what the keys of its commands start with. */
  private record Plan(Result result, String key) {}

  Restorer(Endpoint endpoint, Survey survey, TargetType type, BatchSender sender, int batchSize) {
    this.endpoint = endpoint;
    this.survey = survey;
    this.type = type;
    this.sender = sender;
    this.batchSize = batchSize;
  }

  /** Returns the result of each row. The rows must concern different entities. */
  List<Result> restore(List<Step> rows) throws IOException {
    Map<Origin, Plan> plans = new HashMap<>();
    Batcher batcher = new Batcher(batchSize);
    for (Step row : rows) {
      Iterator<RowCommand> commands = plan(row, plans);
      for (long number = 0; commands.hasNext(); number++) {
        batcher.add(Step.of(number, row.origin(), row.id(), commands.next(), 0));
        while (batcher.isFull()) {
          send(batcher.take(), plans);
        }
      }
    }
    while (!batcher.isEmpty()) {
      send(batcher.take(), plans);
    }
    return plans.values().stream().map(Plan::result).toList();
  }

  private Iterator<RowCommand> plan(Step row, Map<Origin, Plan> plans) throws IOException {
    try {
      JsonNode entity = read(row.id());
      boolean hasEvents = !entity.path("version").isEmpty();
      JsonNode state = hasEvents ? entity.path("state") : Json.object();
      boolean isNew = !hasEvents || state.path("deleted").asBoolean();
      Iterator<RowCommand> commands = type.restore(row, state).iterator();
      Outcome effect = isNew ? Outcome.CREATED : Outcome.CHANGED;
      Result result = new Result(row, commands.hasNext() ? effect : Outcome.UNCHANGED);
      plans.put(row.origin(), new Plan(result, survey.key(row, entity.path("version"))));
      return commands;
    } catch (InvalidRowException e) {
      plans.put(row.origin(), new Plan(new Result(row, Outcome.REJECTED, e.reason()), ""));
      return List.<RowCommand>of().iterator();
    }
  }

  private void send(List<Step> commands, Map<Origin, Plan> plans) throws IOException {
    List<Step> wanted = new ArrayList<>(commands);
    wanted.removeIf(step -> planOf(step, plans).result().outcome() == Outcome.REJECTED);
    for (Result sent : sender.send(wanted, step -> planOf(step, plans).key() + step.number())) {
      Plan plan = planOf(sent.step(), plans);
      if (sent.outcome() == Outcome.REJECTED) {
        Result rejected = new Result(plan.result().step(), Outcome.REJECTED, sent.reason());
        plans.put(sent.step().origin(), new Plan(rejected, plan.key()));
      }
    }
  }

  private static Plan planOf(Step command, Map<Origin, Plan> plans) {
    return Objects.requireNonNull(plans.get(command.origin()));
  }

  /** Returns an entity with its state and version, or an empty object if it does not exist. */
  private JsonNode read(String id) throws IOException, InvalidRowException {
    ObjectNode entity = Json.object();
    if (isAllNew()) {
      return entity;
    }
    try (Response response = endpoint.send("/" + Endpoint.encoded(id), Map.of(), null)) {
      if (response.status() == 401) {
        throw endpoint.failure(response);
      } else if (response.isSuccess()) {
        ExactJson.stream(response.body().input(), Set.of(), entity::set);
      } else if (response.status() != 404) { // which hides an entity under access rules
        throw new InvalidRowException(response.detail());
      }
    }
    return entity;
  }

  /** Returns whether no row can meet an existing entity, which saves a bulk load all reads. */
  private boolean isAllNew() throws IOException {
    if (isAllNew == null) {
      ObjectNode page = Json.object();
      try (Response response = endpoint.send("?limit=1", Map.of(), null)) {
        if (response.isSuccess()) {
          ExactJson.stream(response.body().input(), Set.of(), page::set);
        }
      }
      boolean isEmpty = page.path("ids").isArray() && page.path("ids").isEmpty();
      isAllNew = isEmpty && survey.isAllStates() && survey.repeated().rows() == 0;
    }
    return isAllNew;
  }
}
