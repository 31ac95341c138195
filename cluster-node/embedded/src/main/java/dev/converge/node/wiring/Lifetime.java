package dev.converge.node.wiring;

import dev.converge.node.ConvergeNode;
import java.util.concurrent.CompletableFuture;

/**
 * The started parts of a node, and the signals that end it.
 *
 * @param parts receives each part as it starts, so that a start that fails halfway can be undone
 * @param ended is completed when an essential part has ended
 * @param over see {@link ConvergeNode#over}
 */
public record Lifetime(
    StartedParts parts, CompletableFuture<Throwable> ended, CompletableFuture<Void> over) {
  public Lifetime(StartedParts parts) {
    this(parts, new CompletableFuture<>(), new CompletableFuture<>());
  }

  public void add(String name, StartedParts.Stop stop) {
    parts.add(name, stop);
  }
}
