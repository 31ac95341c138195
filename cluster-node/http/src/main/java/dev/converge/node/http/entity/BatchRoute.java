package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.event.OriginId;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Access;
import dev.converge.node.http.Batches;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.Preconditions;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.UnderReplicatedWrite;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.entity.EntityWrites.Execution;
import dev.converge.node.http.entity.GuardedWrites.Result;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Failures;
import io.opentelemetry.context.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Serves {@code POST /v1/batch}: commands to several entities, of which all or none are stored. */
final class BatchRoute {
  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck rules;

  private final GuardedWrites guarded;
  private final EntityWrites writes;

  BatchRoute(EntityHost hosted, HostedTypes types, RuleCheck rules, EntityWrites writes) {
    this.entities = hosted;
    this.types = types;
    this.rules = rules;

    this.guarded = new GuardedWrites(hosted, rules);
    this.writes = writes;
  }

  void addTo(Router router, PartitionLayout layout) {
    // The host rejects a body that is invalid, or whose other parts belong elsewhere.
    HostedAt host = call -> layout.partitionOf(call.json().at("/commands/0/id").asText());
    router.add("POST", RoutePaths.BATCH, Access.WRITE, host, this::run);
  }

  /**
   * A part's result.
   *
   * @param late why it has not become final; null if it has, or need not
   */
  private record Done(Supplier<ObjectNode> shown, SessionToken token, @Nullable String late) {}

  /** One command of the request. */
  private final class Part<C, E, S> {
    private final Call call;
    private final HostedType<C, E, S> type;
    private final String id;
    private final C command;
    private final Preconditions conditions;
    private final Execution execution;

    Part(Call call, HostedType<C, E, S> type, String where, Fields fields) {
      this.call = call;
      this.type = type;
      this.id = Call.checkNewKey("id", fields.text("id"));
      ScopeCheck.entity(call.who(), type.type().name(), id);
      this.conditions = Preconditions.of(fields);
      JsonNode body = fields.any("body");
      fields.end();
      this.command = type.parseCommand(Fields.of("'body' of " + where, body));
      this.execution = writes.execution(call, type);
      if (!conditions.isEmpty()) {
        EntityWrites.requireCheckable(type, execution.options().level(), true);
      }
    }

    String key() {
      return type.type().key(id);
    }

    /** Returns the write with the request's name. Finality is awaited later, outside the guards. */
    LocalBatch.Part<C, E, S> write(RunOptions named) {
      WriteLevel level = execution.options().level();
      RunOptions options = named.withLevel(level.isFinal() ? WriteLevel.local() : level);
      return new LocalBatch.Part<>(
          type.type(), id, ref -> execution.run(ref, given -> run(ref, given), options));
    }

    private CompletionStage<EntityAnswer<S>> run(EntityRef<C, E, S> ref, RunOptions options) {
      return conditions.isEmpty()
          ? ref.run(command, options)
          : ref.runIf(writes.test(type, conditions), command, options);
    }

    @SuppressWarnings("unchecked") // the answer is that of this part
    CompletionStage<Done> committed(EntityAnswer<?> untyped, PageBudget budget) {
      EntityAnswer<S> answer = (EntityAnswer<S>) untyped;
      return guarded
          .ofPart(call, type.type(), answer, execution.options())
          .handle((result, error) -> {
            if (error == null) {
              return done(result, budget, null);
            }
            // For a user under access rules, the failure has what that user may see.
            EntityAnswer<S> shown = Objects.requireNonNullElse(EntityWrites.late(error), answer);
            String why = String.valueOf(Failures.cause(error).getMessage());
            return done(new Result<>(shown, null), budget, why);
          });
    }

    private Done done(Result<S> result, PageBudget budget, @Nullable String late) {
      Supplier<ObjectNode> shown = writes.shown(call, type, result.answer(), budget, null);
      return new Done(
          () -> EntityJson.decided(shown.get(), result.decision()), result.answer().token(), late);
    }

    <T> CompletionStage<T> refused(int index, RuntimeException cause) {
      CompletionStage<EntityAnswer<S>> shown =
          RuleCheck.applies(call)
              ? guarded.failure(call, type.type(), id, cause)
              : CompletableFuture.failedFuture(cause);
      return shown.handle((_, error) -> {
        throw ofPart(index, type.type().name() + "/" + id, Problem.ofCommand(error));
      });
    }
  }

  private static Problem ofPart(int index, String what, Problem problem) {
    return problem
        .prefixed("part %s of the batch (%s) failed: ".formatted(index, what))
        .with("part", IntNode.valueOf(index));
  }

  private CompletionStage<HttpResponse> run(Call call) {
    // Before the body, so that an error in the query is not reported as one of the first part.
    EntityWrites.checkQuery(call);
    List<Part<?, ?, ?>> parts = parse(call);
    List<String> keys = parts.stream().map(Part::key).toList();
    try {
      LocalBatch.check(keys, entities.layout());
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
    Part<?, ?, ?> first = parts.get(0);
    Optional<OriginId> key = IdempotencyKey.of(call).map(it -> LocalBatch.requestId(it, keys));
    RunOptions plain = first.execution.options();
    RunOptions named =
        key.isEmpty() ? plain : EntityLevels.named(first.type.type(), plain, key, call.json());
    Function<@Nullable User, CompletionStage<LocalBatch.Outcome>> asUser =
        user ->
            rules
                .rules()
                .guardBatch(
                    keys,
                    user,
                    entities,
                    guards ->
                        entities.runBatch(
                            IntStream.range(0, parts.size())
                                .<LocalBatch.Part<?, ?, ?>>mapToObj(
                                    i -> parts.get(i).write(named).guardedBy(guards.get(i)))
                                .toList()));
    return (RuleCheck.applies(call)
            ? rules.user(call).thenCompose(Context.current().wrapFunction(asUser))
            : asUser.apply(null))
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof BatchRefusedException refused
                ? parts.get(refused.part()).refused(refused.part(), refused.getCause())
                : CompletableFuture.failedFuture(error))
        .thenCompose(outcome ->
            Failures.attempt(() -> respond(call, parts, outcome))
                .exceptionally(error -> {
                  boolean isStored =
                      outcome.answers().stream().anyMatch(it -> !it.written().isEmpty());
                  throw EntityWrites.afterwards(isStored, error);
                }));
  }

  private List<Part<?, ?, ?>> parse(Call call) {
    List<Part<?, ?, ?>> parts = new ArrayList<>();
    for (JsonNode each : Batches.of(call, "commands", Batch.MAX_PARTS)) {
      String where = "command " + parts.size();
      try {
        Fields fields = Fields.of(where, each);
        parts.add(new Part<>(call, types.named(fields.text("type")), where, fields));
      } catch (RuntimeException e) {
        throw Problem.ofCommand(e).with("part", IntNode.valueOf(parts.size()));
      }
    }
    return parts;
  }

  private CompletionStage<HttpResponse> respond(
      Call call, List<Part<?, ?, ?>> parts, LocalBatch.Outcome outcome) {
    PageBudget budget = new PageBudget();
    List<CompletableFuture<Done>> results =
        IntStream.range(0, parts.size())
            .mapToObj(
                i -> parts.get(i).committed(outcome.answers().get(i), budget).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
        .thenApply(
            _ -> response(call, results.stream().map(CompletableFuture::join).toList(), outcome));
  }

  private HttpResponse response(Call call, List<Done> results, LocalBatch.Outcome outcome) {
    String late = outcome.late();
    SessionToken token = SessionToken.EMPTY;
    for (Done done : results) {
      late = late == null ? done.late() : late;
      token = token.merge(done.token());
    }
    if (late != null && !UnderReplicatedWrite.isAccepted(call)) {
      throw Problem.levelNotReached(late).withHeader(Responses.context(entities.shorten(token)));
    }
    ObjectNode body = Json.object();
    ArrayNode shown = body.putArray("results");
    if (!call.wantsMinimal()) {
      results.forEach(done -> shown.add(done.shown().get()));
    }
    return Responses.seen(
        call,
        late == null ? Responses.afterWrite(call, body) : UnderReplicatedWrite.accepted(call, body),
        token,
        entities::shorten);
  }
}
