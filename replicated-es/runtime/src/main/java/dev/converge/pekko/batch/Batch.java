package dev.converge.pekko.batch;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.pekko.CommandBatch;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Commands to different entities, of which either all or none are accepted. Their events are stored
 * and replicated together. A batch is not isolated from concurrent writes at other nodes.
 *
 * <pre>{@code
 * Batch batch = new Batch();
 * var from = batch.add(ACCOUNT, "bank/ada", new Withdraw(10));
 * batch.add(ACCOUNT, "bank/bob", new Deposit(10));
 * entities.run(batch, RunOptions.DEFAULT).thenApply(result -> result.of(from).state());
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class Batch implements CommandBatch<Batch.Result> {
  /** The maximum number of commands in a batch. */
  public static final int MAX_PARTS = 100;

  private final List<Part<?, ?>> parts = new ArrayList<>();

  /**
   * One command of a batch.
   *
   * @param index its position in the batch, from 0
   */
  public record Part<C, S>(int index, EntityType<C, ?, S> type, String id, C command)
      implements Member<C, S> {}

  /**
   * The response to a batch.
   *
   * @param answers the response to each part, in order
   */
  public record Result(List<EntityAnswer<?>> answers) {
    /** Copies the list. */
    public Result {
      answers = List.copyOf(answers);
    }

    /** Returns the response to one part of the batch. */
    @SuppressWarnings("unchecked") // the answer at that index is of the part's type
    public <S> EntityAnswer<S> of(Part<?, S> part) {
      return (EntityAnswer<S>) answers.get(part.index());
    }

    /** Returns the session token that covers all parts. */
    public SessionToken token() {
      return answers.stream()
          .map(EntityAnswer::token)
          .reduce(SessionToken.EMPTY, SessionToken::merge);
    }
  }

  /** Creates an empty batch. */
  public Batch() {}

  /**
   * Adds a command. A batch has 1 to {@value #MAX_PARTS} commands and at most one for each entity,
   * which is checked when it is run.
   *
   * @return the part, by which {@link Result#of} finds its response
   */
  public <C, S> Part<C, S> add(EntityType<C, ?, S> type, String id, C command) {
    Part<C, S> part =
        new Part<>(
            parts.size(),
            Objects.requireNonNull(type, "type"),
            Objects.requireNonNull(id, "id"),
            Objects.requireNonNull(command, "command"));
    parts.add(part);
    return part;
  }

  /** Returns the commands that have been added so far, in order. */
  @Override
  public List<Part<?, ?>> parts() {
    return List.copyOf(parts);
  }

  @InternalApi
  @Override
  public Result resultOf(List<EntityAnswer<?>> answers) {
    return new Result(answers);
  }

  @InternalApi
  @Override
  public BatchRefusedException refusalOf(Member<?, ?> part, RuntimeException cause) {
    return new BatchRefusedException(part.index(), part.type().name() + "/" + part.id(), cause);
  }
}
