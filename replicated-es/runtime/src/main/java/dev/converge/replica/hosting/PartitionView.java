package dev.converge.replica.hosting;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.entity.internal.StateHash;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.FinalHooks;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One partition as {@link Entities} uses it, wherever it is hosted; the methods are described
 * there. No method blocks. A returned supplier does, and may have begun its work already.
 */
public interface PartitionView {
  Supplier<List<String>> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit, boolean withErased);

  <S> Supplier<Optional<S>> peek(EntityType<?, ?, S> type, String id);

  Supplier<Optional<Erasure>> erasure(EntityType<?, ?, ?> type, String id);

  CompletionStage<Boolean> isErased(EntityType<?, ?, ?> type, String id);

  /** Returns journal keys, in no order. */
  CompletionStage<List<String>> conflicted();

  CompletionStage<HybridTimestamp> finalTime();

  CompletionStage<Void> awaitSession(SessionToken token, @Nullable Duration limit);

  CompletionStage<Erasure> erase(
      EntityType<?, ?, ?> type, String id, String reason, RunOptions options);

  /** Repairs an entity with the state of {@code node}; null stands for this node. */
  CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id, @Nullable String node);

  CompletionStage<Optional<StateHash>> stateHash(EntityType<?, ?, ?> type, String id);

  /** Returns the hooks, narrowed by {@link FinalHooks#named} with each name in turn. */
  Hooks hooks(List<String> selection);

  /** One partition's part of {@link FinalHooks}. */
  interface Hooks {
    CompletionStage<List<String>> names();

    CompletionStage<Long> waiting();

    CompletionStage<List<FinalHooks.Failure>> failures();

    CompletionStage<Boolean> retry(String key);

    CompletionStage<Long> skip(String key, boolean all);
  }

  /** Waits for a stage, and throws its own exception. */
  static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw Failures.cause(e) instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns the results of stages in their order, or the failure of one. */
  static <T> CompletionStage<List<T>> all(Stream<? extends CompletionStage<T>> stages) {
    List<CompletableFuture<T>> all = stages.map(CompletionStage::toCompletableFuture).toList();
    if (all.size() == 1) {
      return all.get(0).thenApply(Collections::singletonList);
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }
}
