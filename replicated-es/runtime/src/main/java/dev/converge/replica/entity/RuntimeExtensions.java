package dev.converge.replica.entity;

import com.typesafe.config.Config;
import dev.converge.replica.partition.PartitionId;
import org.jspecify.annotations.Nullable;

/** Creates the parts that build on an {@link EntityRuntime}, while that is being constructed. */
public interface RuntimeExtensions {
  CommandOrder order(EntityRuntime runtime);

  /** Starts the hooks and reactions; returns null if no type has one. Blocks on the database. */
  @Nullable HookRunner hooks(EntityRuntime runtime, Config config);

  /** Returns null if no type needs one. */
  @Nullable CommandHook commandHook(EntityRuntime runtime, PartitionId partition);
}
