package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.DefaultLevels;
import dev.converge.entity.internal.builtin.KeyedJson;
import dev.converge.escrow.Escrow;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Batches;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.Preconditions;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.UnderReplicatedWrite;
import dev.converge.node.http.WriteOutcomes;
import dev.converge.node.http.auth.NamedUsers;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.entity.GuardedWrites.Result;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.replica.entity.CommandRow;
import dev.converge.replica.entity.command.IssuedKey;
import dev.converge.replica.entity.command.SessionRef;
import dev.converge.replica.threads.Failures;
import io.opentelemetry.context.Context;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs commands on entities, singly or in bulk. {@link BatchRoute} runs all-or-nothing batches. */
final class EntityWrites {
  private static final int MAX_BATCH = 1_000;

  /** From this size on a batch is a bulk load, whose new entities are unlikely to be used soon. */
  private static final int MIN_BULK = 32;

  /** The number of a batch's commands to one entity that may share a commit. */
  private static final int PIPELINE_DEPTH = 100;

  /** Few batches are pipelined at a time, so that they cannot fill an entity's queue of 1,000. */
  private final Semaphore pipelines = new Semaphore(4);

  private final EntityHost entities;
  private final HostedTypes types;
  private final GuardedWrites guarded;
  private final GuardedWrites inBulk;
  private final EntityJson json;

  EntityWrites(EntityHost entities, HostedTypes types, RuleCheck rules, EntityJson json) {
    this.entities = entities;
    this.types = types;
    this.guarded = new GuardedWrites(entities, rules);
    this.inBulk = guarded.inBulk();
    this.json = json;
  }

  /**
   * The result of a command.
   *
   * @param shown renders the entity, or the problem; not called if the caller wants no body
   * @param token of the entity; null for a failure without effect
   * @param late whether the command is committed but has not reached its consistency level
   */
  record Done(Supplier<? extends JsonNode> shown, @Nullable SessionToken token, boolean late) {}

  /** The options for running a request's commands. */
  record Execution(RunOptions options, Optional<SessionToken> session, boolean seesOnlySession) {
    /** Runs a command with either the full local context or only its author's. */
    <S> CompletionStage<EntityAnswer<S>> run(
        EntityRef<?, ?, S> ref,
        Function<RunOptions, CompletionStage<EntityAnswer<S>>> command,
        RunOptions named) {
      if (session.isEmpty()) {
        return command.apply(named);
      }
      return seesOnlySession
          ? command.apply(named.withSeen(session.get()))
          : SessionRef.afterRead(ref, session.get(), named, () -> command.apply(named));
    }

    /** Works like {@link #run} for a command without a condition. */
    <C, S> CompletionStage<EntityAnswer<S>> runPlain(
        EntityRef<C, ?, S> ref, C command, RunOptions named) {
      return session.isEmpty() || seesOnlySession
          ? run(ref, given -> ref.run(command, given), named)
          : SessionRef.run(ref, session.get(), command, named);
    }
  }

  Execution execution(Call call, HostedType<?, ?, ?> type) {
    checkQuery(call);
    RunOptions asked = EntityLevels.write(call, types.levels(type));
    return new Execution(
        asked.withLevel(DefaultLevels.write(type.type(), asked.level())),
        EntityLevels.session(call),
        EntityLevels.seesOnlySession(call));
  }

  /** Rejects query parameters that a write does not support. */
  static void checkQuery(Call call) {
    call.onlyQuery(
        "write", "timeout", "seen", UnderReplicatedWrite.PARAMETER, NamedUsers.PARAMETER);
    boolean unused = UnderReplicatedWrite.isAccepted(call);
  }

  <C, E, S> CompletionStage<HttpResponse> run(Call call, HostedType<C, E, S> type) {
    Execution execution = execution(call, type);
    String id = Call.checkNewKey("id", call.key("id"));
    JsonNode body = call.json();
    C command = type.parseCommand(Fields.of("the body", body));
    RunOptions options =
        EntityLevels.named(type.type(), execution.options(), IdempotencyKey.of(call), body);
    Preconditions conditions = Preconditions.of(call);
    if (conditions.isEmpty()) {
      return respond(
          call, type, id, options, (ref, with) -> execution.runPlain(ref, command, with));
    }
    WriteLevel level = options.level();
    requireCheckable(type, level, false);
    Predicate<EntityAnswer<S>> holds = test(type, conditions);
    return respond(
            call,
            type,
            id,
            options,
            // The guard runs a final write at the local level, which must not apply to a condition.
            (ref, with) ->
                execution.run(
                    ref,
                    given -> ref.runIf(holds, command, given),
                    type.type().isLinearizable() ? with : with.withLevel(level)))
        .thenApply(it -> it.getHeader("ETag").isPresent() ? it : Preconditions.tagged(it));
  }

  /** Returns the test of a request's conditions. */
  <S> Predicate<EntityAnswer<S>> test(HostedType<?, ?, S> type, Preconditions conditions) {
    return now -> {
      ObjectNode entity = json.answer(type, now);
      boolean exists = exists(type, now);
      return type.type().isLinearizable()
          ? conditions.holdForState(entity, exists)
          : conditions.holdFor(entity, exists);
    };
  }

  /** Returns whether an entity exists for a precondition. */
  static <S> boolean exists(HostedType<?, ?, S> type, EntityAnswer<S> entity) {
    return entity.parked() > 0
        || (!entity.version().isEmpty() && !GuardedType.hasExpired(type, entity.state()));
  }

  /** Refuses a condition that other nodes could break, unless its caller accepts that. */
  static void requireCheckable(HostedType<?, ?, ?> type, WriteLevel level, boolean isInBatch) {
    String refusal = DefaultLevels.conditionRefusal(type.type(), level, isInBatch);
    if (refusal != null) {
      throw Problem.badRequest(refusal + " (write=local)");
    }
  }

  /** Runs a command or decision on the guarded entity, and converts its result to a response. */
  <C, E, S> CompletionStage<HttpResponse> respond(
      Call call,
      HostedType<C, E, S> type,
      String id,
      RunOptions options,
      BiFunction<EntityRef<C, E, S>, RunOptions, CompletionStage<EntityAnswer<S>>> write) {
    CompletionStage<Result<S>> written = guarded.run(call, type, id, options, write);
    return written.handle((result, error) -> {
      EntityAnswer<S> answer = error == null ? result.answer() : late(error);
      if (answer == null || (error != null && !UnderReplicatedWrite.isAccepted(call))) {
        throw problem(
            Preconditions.of(call).isEmpty()
                ? type.type().isLinearizable()
                : DefaultLevels.ordersCondition(type.type(), options.level()),
            error);
      }
      try {
        HttpResponse response =
            error == null
                ? response(call, type, result)
                : UnderReplicatedWrite.accepted(call, rendered(call, type, answer));
        return Responses.seen(call, response, answer.token(), entities::shorten);
      } catch (RuntimeException e) {
        throw afterwards(!answer.written().isEmpty(), e);
      }
    });
  }

  /** A linearizable command is rejected only once the fate of its earlier attempts is known. */
  private static Problem problem(boolean isLinearizable, Throwable error) {
    Problem problem = Problem.ofCommand(error);
    boolean isVerdict =
        problem.is(ProblemType.REFUSED)
            || problem.is(ProblemType.PRECONDITION_FAILED)
            || problem.is(ProblemType.INVALID);
    return isVerdict && isLinearizable ? problem.with("final", BooleanNode.TRUE) : problem;
  }

  /** Returns the problem for a command that has succeeded, but whose response has failed. */
  static Problem afterwards(boolean isStored, Throwable failure) {
    return isStored ? WriteOutcomes.done(failure) : Problem.of(failure);
  }

  private <S> HttpResponse response(Call call, HostedType<?, ?, S> type, Result<S> result) {
    ObjectNode entity = rendered(call, type, result.answer());
    if (type.type().isLinearizable() && entity.has("state") && !Preconditions.of(call).isEmpty()) {
      return Responses.afterWrite(call, EntityJson.decided(entity, result.decision()))
          .addHeader(Preconditions.tagOfState(entity));
    }
    if (result.decision() == null || call.wantsMinimal() || Preconditions.of(call).isEmpty()) {
      return Responses.afterWrite(call, EntityJson.decided(entity, result.decision()));
    }
    // The tag is for the caller's next precondition, which is compared with the entity alone.
    HttpResponse plain = Preconditions.tagged(Responses.json(entity.deepCopy().without("lost")));
    return Responses.afterWrite(call, EntityJson.decided(entity, result.decision()))
        .addHeader(plain.getHeader("ETag").orElseThrow());
  }

  private <S> ObjectNode rendered(Call call, HostedType<?, ?, S> type, EntityAnswer<S> answer) {
    return GuardedWrites.isHidden(call, answer)
        ? json.withoutState(type, answer)
        : json.answer(type, answer);
  }

  /**
   * Returns the local result of a command that reached too few replicas; null for other failures.
   */
  @SuppressWarnings("unchecked") // the failure is that of a command to this type
  static <S> @Nullable EntityAnswer<S> late(Throwable error) {
    Throwable cause = Failures.cause(error);
    return cause instanceof WriteLevelNotReachedException late
        ? (EntityAnswer<S>) late.answer()
        : null;
  }

  /**
   * Runs a batch of commands, each with its own idempotency key: in order for one entity, in
   * parallel across entities. A failure does not stop later commands.
   */
  <C, E, S> CompletionStage<HttpResponse> batch(
      Call call, HostedType<C, E, S> type, SplitBatch split) {
    Execution execution = execution(call, type);
    if (IdempotencyKey.of(call).isPresent()) {
      throw Problem.badRequest(
          "the header 'Idempotency-Key' is not supported for a batch; set the field"
              + " 'key' of each command instead");
    }
    List<JsonNode> commands = Batches.of(call, "commands", MAX_BATCH);
    if (call.partition().isPresent()) {
      return runAll(call, type, execution, commands)
          .thenApply(SplitBatch::response)
          .exceptionally(WriteOutcomes::throwUnknown);
    }
    CompletionStage<List<Done>> results =
        split.isNeeded()
            ? all(
                split.run(
                    call,
                    commands,
                    i ->
                        one(
                            call,
                            type,
                            execution,
                            guarded,
                            null,
                            new PageBudget(),
                            "command " + i,
                            commands.get(i))))
            : runAll(call, type, execution, commands);
    return results
        .thenApply(done -> batchResponse(call, done))
        .exceptionally(WriteOutcomes::throwUnknown);
  }

  private static CompletionStage<List<Done>> all(List<CompletableFuture<Done>> results) {
    return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
        .thenApply(_ -> results.stream().map(CompletableFuture::join).toList());
  }

  /** Runs a batch here. In a part of a {@link SplitBatch}, null stands for another's command. */
  private <C, E, S> CompletionStage<List<Done>> runAll(
      Call call, HostedType<C, E, S> type, Execution execution, List<JsonNode> commands) {
    boolean isPart = call.partition().isPresent();
    WriteLevel level = execution.options().level();
    boolean isLocal =
        (level instanceof WriteLevel.Local || level instanceof WriteLevel.Default)
            && execution.session().isEmpty();
    // Others wait for rows or replicas before they reach the entity, and could be reordered.
    boolean isPipelined = isLocal && !RuleCheck.applies(call) && pipelines.tryAcquire();
    Map<String, Pipeline> byId = new HashMap<>();
    Map<String, CommandRow> rows = new HashMap<>();
    Map<String, Boolean> isOnlyCommand = new HashMap<>(2 * commands.size());
    for (JsonNode each : commands) {
      isOnlyCommand.merge(each.path("id").asText(), true, (_, _) -> false);
    }
    List<CompletableFuture<Done>> results = new ArrayList<>();
    PageBudget budget =
        isPart
            ? new PageBudget(commands.stream().filter(JsonNode::isObject).count(), commands.size())
            : new PageBudget();
    for (int i = 0; i < commands.size(); i++) {
      JsonNode each = commands.get(i);
      if (isPart && each.isNull()) {
        continue;
      }
      String where = "command " + i;
      String entity = each.path("id").asText();
      if (isOnlyCommand.getOrDefault(entity, false)) {
        GuardedWrites writes = commands.size() >= MIN_BULK ? inBulk : guarded;
        results.add(
            one(call, type, execution, writes, null, budget, where, each).toCompletableFuture());
        continue;
      }
      Pipeline pipeline =
          byId.computeIfAbsent(entity, _ -> new Pipeline(isPipelined ? PIPELINE_DEPTH : 1));
      // A command behind another to its entity is queued work that the entity does not see yet.
      boolean isQueued = isLocal && pipeline.wouldWait();
      if (isQueued) {
        entities.backlog().add(1);
      }
      // A sale waits for units outside its entity's queue, where the next command would pass it. So
      // does the retry with an issued key, for its first attempt.
      CommandRow row =
          isPipelined && Escrow.is(type.type())
              ? rows.computeIfAbsent(entity, _ -> new CommandRow())
              : null;
      results.add(
          pipeline.add(
              IssuedKey.mayBeIn(each.path("key").asText()),
              Context.current()
                  .wrapSupplier(() -> {
                    if (isQueued) {
                      entities.backlog().handOver(1);
                    }
                    return one(call, type, execution, guarded, row, budget, where, each);
                  })));
    }
    return all(results).whenComplete((_, _) -> pipelines.release(isPipelined ? 1 : 0));
  }

  private <C, E, S> CompletionStage<Done> one(
      Call call,
      HostedType<C, E, S> type,
      Execution execution,
      GuardedWrites writes,
      @Nullable CommandRow row,
      PageBudget budget,
      String where,
      JsonNode node) {
    CommandOutcome<S> outcome = CommandOutcome.isWanted(call) ? new CommandOutcome<>() : null;
    CompletionStage<Result<S>> written;
    try {
      Fields fields = Fields.of(where, node);
      String id = Call.checkNewKey("id", fields.text("id"));
      ScopeCheck.entity(call.who(), type.type().name(), id);
      // A state needs no key, because restoring it again changes nothing.
      boolean isState = fields.has("state") && !fields.has("body");
      Optional<OriginId> name =
          fields.has("key") && !isState
              ? Optional.of(IdempotencyKey.parse("field 'key' of " + where, fields.text("key")))
              : Optional.empty();
      JsonNode body = fields.any(isState ? "state" : "body");
      fields.end();
      C command =
          isState
              ? ExportedStates.restoration(call, type, body)
              : type.parseCommand(Fields.of("'body' of " + where, body));
      RunOptions options = EntityLevels.named(type.type(), execution.options(), name, body);
      written =
          writes.run(
              call,
              type,
              id,
              options,
              (ref, with) ->
                  row != null
                      ? row.run(ref, command, outcome, with)
                      : outcome == null
                          ? execution.runPlain(ref, command, with)
                          : execution.run(ref, given -> ref.runIf(outcome, command, given), with));
    } catch (RuntimeException e) {
      written = CompletableFuture.failedFuture(e);
    }
    String key = node.path("key").textValue();
    return written.handle((result, error) -> {
      EntityAnswer<S> answer = error == null ? result.answer() : late(error);
      if (answer == null || (error != null && !UnderReplicatedWrite.isAccepted(call))) {
        ObjectNode problem =
            WriteOutcomes.stated(problem(type.type().isLinearizable(), error), key).json();
        return new Done(() -> problem, answer == null ? null : answer.token(), answer != null);
      }
      Supplier<ObjectNode> shown = shown(call, type, answer, budget, outcome);
      // Only references to these are kept, not to the state.
      Decision<?> decision = error == null ? result.decision() : null;
      boolean isLate = error != null;
      boolean isStored = !answer.written().isEmpty();
      return new Done(
          () -> {
            try {
              return isLate
                  ? UnderReplicatedWrite.marked(shown.get())
                  : EntityJson.decided(shown.get(), decision);
            } catch (RuntimeException e) {
              return WriteOutcomes.stated(afterwards(isStored, e), key).json();
            }
          },
          answer.token(),
          isLate);
    });
  }

  /**
   * Returns how a result is rendered, with its own context token, since the header covers the whole
   * batch. A state that does not fit the response is released at once.
   */
  <S> Supplier<ObjectNode> shown(
      Call call,
      HostedType<?, ?, S> type,
      EntityAnswer<S> answer,
      PageBudget budget,
      @Nullable CommandOutcome<S> outcome) {
    if (outcome != null) {
      ObjectNode brief = outcome.json(answer, GuardedWrites.isHidden(call, answer));
      return () -> brief;
    }
    if (GuardedWrites.isHidden(call, answer) || !fits(type, answer, budget)) {
      ObjectNode omitted =
          json.withoutState(type, answer).put("context", entities.shorten(answer.token()).text());
      return () -> omitted;
    }
    // Rendering again is cheaper than keeping trees, which no limit counts, for the slowest
    // command.
    return () -> json.answer(type, answer).put("context", entities.shorten(answer.token()).text());
  }

  private static <S> boolean fits(
      HostedType<?, ?, S> type, EntityAnswer<S> answer, PageBudget budget) {
    if (budget.isSpent()) {
      return false;
    }
    try {
      KeyedJson<?> keyed = GuardedType.keyed(type, answer.state(), false);
      return keyed == null ? budget.admit(type.state(answer.state())) : budget.admit(keyed);
    } catch (UserCodeException e) {
      return true; // Reported when the response is rendered, if the caller wants it at all.
    }
  }

  /**
   * Builds the batch response. If it contains a problem, the body is sent even to a client that
   * wants none.
   */
  private HttpResponse batchResponse(Call call, List<Done> results) {
    ObjectNode body = Json.object();
    ArrayNode shown = body.putArray("results");
    SessionToken seen = SessionToken.EMPTY;
    boolean allSucceeded = true;
    for (Done done : results) {
      allSucceeded &= done.token() != null && !done.late();
      if (done.token() != null) {
        seen = seen.merge(done.token());
      }
    }
    boolean needsBody = !allSucceeded || CommandOutcome.isWanted(call);
    if (needsBody || !call.wantsMinimal()) {
      results.forEach(done -> shown.add(done.shown().get()));
    }
    HttpResponse answer = needsBody ? Responses.json(body) : Responses.afterWrite(call, body);
    return seen.equals(SessionToken.EMPTY)
        ? answer
        : Responses.seen(call, answer, seen, entities::shorten);
  }
}
