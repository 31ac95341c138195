package dev.converge.node;

import java.util.concurrent.CompletableFuture;

/**
 * What ends a node, and what stops with it.
 *
 * @param parts receives each part as it starts, so that a start that fails halfway can be undone
 * @param ended is completed when a part that the node cannot do without has ended
 * @param over see {@link ConvergeNode#over}
 */
record Lifetime(
    StartedParts parts, CompletableFuture<Throwable> ended, CompletableFuture<Void> over) {
  Lifetime(StartedParts parts) {
    this(parts, new CompletableFuture<>(), new CompletableFuture<>());
  }

  void add(String name, StartedParts.Stop stop) {
    parts.add(name, stop);
  }
}
