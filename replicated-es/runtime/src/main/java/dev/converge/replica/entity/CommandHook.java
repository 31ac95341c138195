package dev.converge.replica.entity;

import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What runs around the commands of one entity type in a partition. It may rewrite a command, and
 * repeat it or its batch. Thread-safe.
 */
public interface CommandHook {
  /** One command or batch, in all its attempts. */
  interface Call {
    /** Returns a command as its entity takes it. */
    Object prepare(String id, Object command, RunOptions options);

    /** Returns the timeout of an attempt. */
    @Nullable Duration limit(@Nullable Duration given);
  }

  /** Returns whether the commands of a type pass through this hook. */
  boolean covers(EntityType<?, ?, ?> type);

  /**
   * Runs attempts, each of which passes the covered commands through {@link Call#prepare}.
   *
   * @param isCovered tests a position in the batch; a single command has position 0
   */
  <T> CompletionStage<T> around(IntPredicate isCovered, Function<Call, CompletionStage<T>> attempt);

  /** Returns a test of whether a command would end in its first attempt, if it ran on a state. */
  Predicate<EntityAnswer<?>> runsAtOnce(Object command);

  /**
   * Returns the command that reserves what a prepared one would spend; null if that spends nothing.
   *
   * @param name unique
   * @throws dev.converge.pekko.CommandRefusedException if it cannot wait for a linearizable part
   */
  @Nullable Object hold(Object prepared, String name);

  /** Returns the prepared command that ends a {@link #hold}, with or without the held effect. */
  Object settlement(String name, boolean isApplied);

  /** Signals that the runtime accepts work. */
  void start();

  /** Is called every second. */
  void tick();

  /** Handles committed rows; runs on the commit thread. */
  void committed(List<LogRow> rows);

  /** Signals that the stored data has been replaced. */
  void reloaded();
}
