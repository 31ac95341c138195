package dev.converge.node.sync.partition;

import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.User;
import dev.converge.pekko.RunOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the writes of an upload at their entities, and returns verdicts. Thread-safe. */
public interface Commands {
  /** A write that can be run; the result is empty if an earlier one of its device is missing. */
  interface Command {
    CompletionStage<Optional<Verdict>> run(RunOptions options);
  }

  /**
   * The reason for which a write is refused unless it is stored.
   *
   * @param mayRead whether the entity is within the caller's scopes. If not, the verdict tells only
   *     that the name is stored and where, and only to the caller that wrote it
   */
  record Refusal(boolean mayRead, String rule, String why) {}

  /** A part of an all-or-nothing batch, with its command unwrapped. */
  record Part(HostedType<?, ?, ?> type, WriteItem item, RunOptions options) {}

  /**
   * Runs all parts or none. They must have passed {@link #parse} and {@code LocalBatch.check}.
   *
   * @return the verdict on each part if the batch is stored. Otherwise only parts that prevent it
   *     have one, as if they were single writes; none has if an earlier write is missing
   */
  CompletionStage<List<Optional<Verdict>>> runTogether(List<Part> parts, @Nullable User user);

  /**
   * Reads a write's command; throws as its type does if it is none.
   *
   * @param user with all groups; null for a caller who is not subject to access rules
   */
  <C, E, S> Command parse(HostedType<C, E, S> type, WriteItem item, @Nullable User user);

  /**
   * Refuses a write without running it. One that was sent before may have been applied under other
   * rules, so its name is looked up first.
   */
  <C, E, S> CompletionStage<Optional<Verdict>> refuse(
      @Nullable HostedType<C, E, S> type, WriteItem item, RunOptions options, Refusal refusal);

  /** Runs an action whose writes must reach each entity in the order in which it starts them. */
  default <T> T inOrder(Supplier<T> action) {
    return action.get();
  }
}
