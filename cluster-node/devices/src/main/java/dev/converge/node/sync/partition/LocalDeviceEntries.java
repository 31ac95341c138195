package dev.converge.node.sync.partition;

import dev.converge.node.sync.registry.DeviceEntity;
import dev.converge.node.sync.registry.DeviceEntries;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.pekko.RunOptions;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The registry's entries in the partitions that are open in this process. */
public record LocalDeviceEntries(LocalNode node) implements DeviceEntries {
  @Override
  public CompletionStage<DeviceRecord> find(int partition, String device) {
    return node.in(partition, local -> local.records().find(device));
  }

  @Override
  public CompletionStage<List<String>> names(
      int partition, String prefix, String after, int limit) {
    return node.in(partition, local -> local.records().names(prefix, after, limit));
  }

  @Override
  public CompletionStage<?> run(
      int partition, String device, DeviceEntity.Change change, @Nullable String author) {
    RunOptions options = RunOptions.DEFAULT.by(author);
    return node.in(
        partition, local -> local.entity(DeviceEntity.TYPE, device).run(change, options));
  }
}
