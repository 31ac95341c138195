package dev.converge.replica.hosting;

import com.typesafe.config.Config;
import dev.converge.pekko.ReplicaNames;
import dev.converge.replica.entity.CommandHook;
import dev.converge.replica.entity.CommandOrder;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.HookRunner;
import dev.converge.replica.entity.RuntimeExtensions;
import dev.converge.replica.entity.hooks.HookGroups;
import dev.converge.replica.escrow.Escrows;
import dev.converge.replica.linearizable.Sequencer;
import dev.converge.replica.partition.PartitionId;
import org.jspecify.annotations.Nullable;

/** Gives a runtime its linearizable commands, its hooks and reactions, and its escrows. */
public final class NodeExtensions implements RuntimeExtensions {
  @Override
  public CommandOrder order(EntityRuntime runtime) {
    return new Sequencer(runtime);
  }

  @Override
  public @Nullable HookRunner hooks(EntityRuntime runtime, Config config) {
    int count = runtime.shared().partitions();
    return HookGroups.start(
        runtime,
        config,
        replica ->
            new ReplicaNames(runtime.log().held().entries().keySet(), count).display(replica));
  }

  @Override
  public @Nullable CommandHook commandHook(EntityRuntime runtime, PartitionId partition) {
    return Escrows.of(runtime, partition);
  }
}
