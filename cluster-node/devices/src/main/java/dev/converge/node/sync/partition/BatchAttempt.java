package dev.converge.node.sync.partition;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.recording.DeviceCommands;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EarlierRequestMissingException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.entity.command.CommandGuard;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One execution of a device's batch at its partition; see {@link Commands#runTogether}. */
final class BatchAttempt {
  private final EntityCommands commands;
  private final HostedPartition partition;
  private final @Nullable User user;
  private final List<Step<?, ?, ?>> steps = new ArrayList<>();
  private final long finalTo;

  /** Entities evaluate preconditions only for a batch that they have not stored before. */
  private volatile boolean isNew;

  BatchAttempt(
      EntityCommands commands,
      HostedPartition partition,
      List<Commands.Part> parts,
      @Nullable User user) {
    this.commands = commands;
    this.partition = partition;
    this.user = user;
    this.finalTo = partition.completeTo();
    parts.forEach(part -> steps.add(new Step<>(part.type(), part.item(), part.options())));
  }

  CompletionStage<List<Optional<Verdict>>> run(AccessRules rules) {
    List<String> keys =
        steps.stream().map(step -> Keys.key(step.item.type(), step.item.id())).toList();
    return Failures.attempt(() -> rules.guardBatch(keys, user, partition::entity, this::attempt))
        .handle((answers, error) ->
            error == null ? stored(answers) : completedFuture(failed(Failures.cause(error))))
        .thenCompose(verdicts -> verdicts);
  }

  private CompletionStage<List<EntityAnswer<?>>> attempt(List<@Nullable CommandGuard<?>> guards) {
    isNew = false;
    List<LocalBatch.Part<?, ?, ?>> parts = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      parts.add(steps.get(i).part().guardedBy(guards.get(i)));
    }
    return partition.run(parts);
  }

  private CompletionStage<List<Optional<Verdict>>> stored(List<EntityAnswer<?>> answers) {
    List<CompletableFuture<Verdict>> verdicts = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      verdicts.add(steps.get(i).verdict(answers.get(i)).toCompletableFuture());
    }
    return CompletableFuture.allOf(verdicts.toArray(CompletableFuture[]::new))
        .thenApply(_ -> verdicts.stream().map(it -> Optional.of(it.join())).toList());
  }

  private List<Optional<Verdict>> failed(Throwable error) {
    List<Optional<Verdict>> verdicts =
        new ArrayList<>(Collections.nCopies(steps.size(), Optional.empty()));
    int part = error instanceof BatchRefusedException refused ? refused.part() : 0;
    Throwable cause = error instanceof BatchRefusedException refused ? refused.getCause() : error;
    if (!(cause instanceof EarlierRequestMissingException)) {
      verdicts.set(
          part, Optional.of(commands.failed(partition, steps.get(part).item, cause, finalTo)));
    }
    return verdicts;
  }

  private final class Step<C, E, S> {
    private final HostedType<C, E, S> type;
    private final WriteItem item;
    private final RunOptions options;

    Step(HostedType<C, E, S> type, WriteItem item, RunOptions options) {
      this.type = type;
      this.item = item;
      this.options = DeviceCommands.timed(options, item);
    }

    LocalBatch.Part<C, E, S> part() {
      C command = DeviceCommands.parse(type, item);
      return new LocalBatch.Part<>(
          type.type(),
          item.id(),
          ref ->
              user == null
                  ? ref.run(command, options)
                  : ref.runIf(this::noteAsNew, command, options));
    }

    private boolean noteAsNew(EntityAnswer<S> unused) {
      isNew = true;
      return true;
    }

    @SuppressWarnings("unchecked") // it is the response to this part
    CompletionStage<Verdict> verdict(EntityAnswer<?> answer) {
      EntityAnswer<S> response = (EntityAnswer<S>) answer;
      CompletionStage<EntityAnswer<S>> visible =
          user == null || isNew
              ? completedFuture(response)
              : commands.ifVisible(partition, item, user, options, response);
      return visible
          .thenCompose(same ->
              commands.verdict(
                  type.type(), partition.entity(type.type(), item.id()), item, user, same))
          .exceptionally(error -> withoutVerdict(Failures.cause(error)));
    }

    /** The batch is stored, so only a caller who is not its author may be refused. */
    private Verdict withoutVerdict(Throwable cause) {
      return cause instanceof AccessDeniedException
          ? commands.failed(partition, item, cause, finalTo)
          : EntityCommands.undecided(item, String.valueOf(cause.getMessage()));
    }
  }
}
