package dev.converge.node.security.access;

import dev.converge.pekko.ReadLevel;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** What a node knows about its trees besides the entities' states. Thread-safe; nothing blocks. */
public interface TreeIndex {
  /** Knows nothing. */
  TreeIndex NONE = new TreeIndex() {};

  /**
   * Returns the present link of an ancestor.
   *
   * @param read reads it at a level, unless it is known to be unchanged
   */
  default CompletionStage<Chain.Link> link(
      String key, Function<ReadLevel, CompletionStage<Chain.Link>> read) {
    return read.apply(ReadLevel.local());
  }

  /** Returns the groups that a user lacks only because a document above their source is deleted. */
  default CompletionStage<Set<String>> hiddenGrants(String user, String deletedKey) {
    return CompletableFuture.completedFuture(Set.of());
  }
}
