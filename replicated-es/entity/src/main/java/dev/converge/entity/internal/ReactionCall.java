package dev.converge.entity.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.FoldException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.CommandBatch;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityQuery;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Reaction;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.WriteLevelNotReachedException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One call of a reaction, which names and tracks the commands that it sends. Journals store their
 * request ids, so the derivation must never change. Thread-safe.
 */
public final class ReactionCall<S> implements ReactionContext<S> {
  /** Clients cannot send a request id with a leading tilde, so they cannot preempt a command. */
  private static final String REQUEST_PREFIX = "~reaction/";

  private static final int SUBJECT_DIGITS = 24;

  private final String entity;
  private final S state;
  private final String key;
  private final NamedReaction.Commands commands;

  // Guarded by this:
  private final Map<String, Integer> sentTo = new HashMap<>();
  private final Map<List<String>, Object> steps = new HashMap<>();

  /** {entity → completes when its commands so far have ended}. */
  private final Map<String, CompletableFuture<?>> outcomes = new HashMap<>();

  private boolean hasRead;

  /** A batch that has taken effect without leaving the event by which a retry would know. */
  private static final class UnrecordedStepException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    UnrecordedStepException(String step, String subject) {
      super(
          ("the batch of step '" + step + "' has taken effect, but its command to " + subject)
              + " wrote no event, so a retry could repeat it; let that command persist an event or"
              + " refuse, and skip this call");
    }
  }

  ReactionCall(String entity, S state, String key, NamedReaction.Commands commands) {
    this.entity = entity;
    this.state = state;
    this.key = key;
    this.commands = commands;
  }

  /** Returns whether a request id is that of a reaction's command or batch. */
  public static boolean isOwn(OriginId request) {
    return request.value().startsWith(REQUEST_PREFIX);
  }

  /**
   * Returns a call with its own key that sends its commands in the turn of this one.
   *
   * @param isRead whether a retry can get another state
   */
  public <T> ReactionCall<T> nested(String entity, T state, String key, boolean isRead) {
    ReactionCall<T> call = new ReactionCall<>(entity, state, key, commands);
    return isRead ? call.reading() : call;
  }

  private synchronized ReactionCall<S> reading() {
    hasRead = true;
    return this;
  }

  /** Calls a reaction; completes when it and its commands are done. */
  public <E> CompletionStage<?> complete(String name, Reaction<E, S> reaction, E event) {
    CompletionStage<?> returned =
        Objects.requireNonNull(
            reaction.react(event, this),
            "reaction '" + name + "' returned null instead of a stage");
    return returned.thenCompose(done -> commandsDone());
  }

  @Override
  public String id() {
    return Keys.idOf(entity);
  }

  @Override
  public S state() {
    return state;
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public synchronized <C, T> CompletionStage<T> run(
      EntityType<C, ?, T> type, String id, C command) {
    String target = type.key(id);
    if (hasRead) {
      throw new IllegalStateException(
          ("the command to " + Keys.shown(target) + " follows a read, so a retry may send other")
              + " commands before it; name its step: at.run(\"STEP\", type, id, command)");
    }
    int number = sentTo.getOrDefault(target, 0) + 1;
    sentTo.put(target, number);
    return tracked(List.of(target), commands.run(type, id, command, request("" + number)));
  }

  @Override
  public synchronized <C, T> CompletionStage<T> run(
      String step, EntityType<C, ?, T> type, String id, C command) {
    String target = type.key(id);
    begin(step, target, command);
    // With a suffix, because an id that ends in a period and digits counts as numbered.
    return tracked(List.of(target), commands.run(type, id, command, request(step + "/command")));
  }

  @Override
  public <R> CompletionStage<R> run(String step, CommandBatch<R> batch) {
    CommandBatch.Member<?, ?> deciding = decidingPart(batch);
    for (CommandBatch.Member<?, ?> part : batch.parts()) {
      if (deciding == null ? keyOf(part).equals(entity) : part.equals(deciding)) {
        return run(step, batch, part);
      }
    }
    throw new IllegalArgumentException(
        ("the batch of step '" + step + "' has no command for " + Keys.shown(entity) + ", by which")
            + " a retry would recognize it; add one, or name the part for whose entity it runs once:"
            + " at.run(step, batch, part)");
  }

  @Override
  public synchronized <R> CompletionStage<R> run(
      String step, CommandBatch<R> batch, CommandBatch.Member<?, ?> onceFor) {
    if (!batch.parts().contains(onceFor)) {
      throw new IllegalArgumentException(
          "the batch of step '"
              + step
              + "' lacks the part for which it runs once; pass a result of its add method");
    }
    CommandBatch.Member<?, ?> deciding = decidingPart(batch);
    if (deciding != null && !deciding.equals(onceFor)) {
      throw new IllegalArgumentException(
          ("the batch of step '" + step + "' can run once only for its linearizable part, ")
              + (Keys.shown(keyOf(deciding)) + "; use at.run(step, batch)"));
    }
    Map<String, Object> members = new TreeMap<>();
    batch.parts().forEach(part -> members.put(keyOf(part), part.command()));
    String subject = keyOf(onceFor);
    begin(step, subject, members);
    // The id omits the other entities, so that the subject knows it whichever a retry chooses.
    String hash = Sha256.hex(subject.getBytes(UTF_8)).substring(0, SUBJECT_DIGITS);
    byte[] content = String.join("\0", members.keySet()).getBytes(UTF_8);
    CompletionStage<R> result =
        commands
            .run(batch, request(step + "/batch-" + hash), content)
            .handle((answers, error) -> {
              if (error != null) {
                throw new CompletionException(explained(causeOf(error), step, batch, onceFor));
              }
              requireRecorded(answers, step, onceFor);
              return batch.resultOf(answers);
            });
    return tracked(members.keySet(), result);
  }

  /** The other parts are written later, so a retry could not recognize the step by them. */
  private static CommandBatch.@Nullable Member<?, ?> decidingPart(CommandBatch<?> batch) {
    for (CommandBatch.Member<?, ?> part : batch.parts()) {
      if (part.type().isLinearizable()) {
        return part;
      }
    }
    return null;
  }

  private static String keyOf(CommandBatch.Member<?, ?> part) {
    return part.type().key(part.id());
  }

  private static Throwable explained(
      Throwable error, String step, CommandBatch<?> batch, CommandBatch.Member<?, ?> onceFor) {
    if (!(error.getCause() instanceof RequestReusedException)) {
      return error;
    }
    String reason =
        ("an earlier attempt has run the step '" + step + "' with other entities; read this")
            + " entity to learn its result, or handle the refusal '"
            + RefusalCodes.STEP_DONE
            + "'";
    return batch.refusalOf(onceFor, new CommandRefusedException(RefusalCodes.STEP_DONE, reason));
  }

  private static void requireRecorded(
      List<EntityAnswer<?>> answers, String step, CommandBatch.Member<?, ?> onceFor) {
    if (answers.get(onceFor.index()).written().isEmpty()
        && answers.stream().anyMatch(answer -> !answer.written().isEmpty())) {
      throw new UnrecordedStepException(step, Keys.shown(keyOf(onceFor)));
    }
  }

  /** Allows the same content again, because a query can return an entity repeatedly. */
  private void begin(String step, String subject, Object content) {
    if (!step.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "a step name must be 1 to 64 characters of [A-Za-z0-9._-], but was '" + step + "'");
    }
    Object earlier = steps.putIfAbsent(Arrays.asList(step, subject), content);
    if (earlier != null && !earlier.equals(content)) {
      throw new IllegalArgumentException(
          ("the step '" + step + "' has two different commands for " + Keys.shown(subject))
              + ", of which only the first would take effect; give each its own step name");
    }
  }

  private OriginId request(String name) {
    return new OriginId(REQUEST_PREFIX + key + "/" + name);
  }

  private <T> CompletionStage<T> tracked(Collection<String> targets, CompletionStage<T> result) {
    CompletableFuture<?> ended =
        result.handle((value, error) -> requireKnown(error)).toCompletableFuture();
    for (String target : targets) {
      outcomes.merge(target, ended, (earlier, later) -> CompletableFuture.allOf(earlier, later));
    }
    return result;
  }

  @Override
  public synchronized <T> CompletionStage<T> get(EntityType<?, ?, T> type, String id) {
    hasRead = true;
    CompletableFuture<?> earlier = outcomes.get(type.key(id));
    return earlier == null
        ? commands.get(type, id)
        : earlier.thenCompose(done -> commands.get(type, id));
  }

  @Override
  public synchronized <P> CompletionStage<P> find(EntityType<?, ?, ?> type, EntityQuery<P> query) {
    hasRead = true;
    return commandsDone().thenCompose(done -> commands.find(type, query));
  }

  private static Throwable causeOf(Throwable error) {
    Throwable inner = error.getCause();
    return error instanceof CompletionException && inner != null ? causeOf(inner) : error;
  }

  private static boolean requireKnown(@Nullable Throwable error) {
    Throwable cause = error == null ? null : causeOf(error);
    // The refusal of a batch has the failure of its part.
    Throwable failure = cause instanceof CommandRefusedException ? cause.getCause() : cause;
    if (failure instanceof EntityUnavailableException
        || failure instanceof WriteLevelNotReachedException
        || failure instanceof EntityDamagedException
        || failure instanceof FoldException
        || failure instanceof UnrecordedStepException) {
      throw new CompletionException(failure);
    }
    return true;
  }

  /** Completes when all commands so far have ended; fails if one must be sent again. */
  public synchronized CompletionStage<Void> commandsDone() {
    return CompletableFuture.allOf(outcomes.values().toArray(new CompletableFuture<?>[0]));
  }
}
