package dev.converge.node.sync.registry;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The entries of the {@link DeviceRegistry} in each partition. Thread-safe; nothing blocks. */
public interface DeviceEntries {
  CompletionStage<DeviceRecord> find(int partition, String device);

  /** Returns the first names with a prefix, sorted. */
  CompletionStage<List<String>> names(int partition, String prefix, String after, int limit);

  CompletionStage<?> run(
      int partition, String device, DeviceEntity.Change change, @Nullable String author);
}
