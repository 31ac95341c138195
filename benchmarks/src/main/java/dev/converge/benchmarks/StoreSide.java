package dev.converge.benchmarks;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A store on nodes in this JVM, each with an ActorSystem of its own, that are to be one cluster.
 */
interface StoreSide extends AutoCloseable {
  /** Makes a side. */
  @FunctionalInterface
  interface Factory {
    /** Returns a side without nodes. */
    StoreSide open();
  }

  /** Starts one more node, which joins those before. Returns when they are one cluster. */
  void addNode();

  /** Adds 1 to a counter, which is created at first use. Completes when it is done at that node. */
  CompletionStage<?> increment(int node, String key);

  /** Returns the counter's value at a node; 0 if it is absent. */
  long count(int node, String key);

  /** Adds to a set. */
  CompletionStage<?> add(int node, String key, String element);

  /** Returns the set's size at a node. */
  int size(int node, String key);

  /** Removes a key. */
  CompletionStage<?> delete(int node, String key);

  /** Returns the number of keys at a node. */
  int keys(int node);

  /** Completes all of them. */
  static void join(List<? extends CompletionStage<?>> stages) {
    stages.forEach(stage -> stage.toCompletableFuture().join());
  }

  @Override
  void close();
}
