package dev.converge.node.sync.region;

import static dev.converge.node.changes.remote.SyncWire.TEXT;
import static dev.converge.node.changes.remote.SyncWire.TEXTS;
import static dev.converge.node.changes.remote.SyncWire.VARINT;
import static dev.converge.replica.remote.Wire.COUNT;
import static dev.converge.replica.remote.Wire.FIXED64;

import dev.converge.node.changes.remote.SyncServices;
import dev.converge.node.sync.registry.DeviceEntity;
import dev.converge.node.sync.registry.DeviceEntries;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The registry's entries at their hosts. Only the host caches an entry, so no worker accepts a
 * token after it was replaced. Thread-safe; nothing blocks.
 */
public final class RemoteDeviceEntries implements DeviceEntries {
  private record Names(String prefix, String after, int limit) {}

  private record Run(String device, DeviceEntity.Change change, @Nullable String author) {}

  /** The components of the entry, and of a change, define a message format. */
  private static final Wire<DeviceRecord> ENTRY =
      Wire.of(
          DeviceRecord.class,
          TEXT.at("hash"),
          TEXT.at("by"),
          TEXTS.at("types"),
          TEXTS.at("writes"),
          FIXED64.at("until"),
          VARINT.at("revocations"));

  private static final Service<String, DeviceRecord> FIND =
      SyncServices.query("device-find/1", TEXT, ENTRY);

  private static final Service<Names, List<String>> NAMES =
      SyncServices.query(
          "device-names/1",
          Wire.of(Names.class, TEXT.at("prefix"), TEXT.at("after"), COUNT.at("limit")),
          TEXTS);

  private static final Service<Run, Empty> CHANGE =
      Service.of(
              "device-change/1",
              Delivery.ONCE,
              Wire.of(
                  Run.class,
                  TEXT.at("device"),
                  Wire.of(DeviceEntity.Change.class, ENTRY.nullableAt("enrolled")).at("change"),
                  TEXT.nullableAt("author")),
              Wire.EMPTY)
          .withErrors(SyncServices.ERRORS)
          .withTimeout(Region.DEFAULT_TIMEOUT.plusSeconds(5));

  private final Region region;

  /** Creates the entries of a region, and serves those that are {@code hosted} on this worker. */
  public RemoteDeviceEntries(Region region, DeviceEntries hosted) {
    this.region = region;
    FIND.serve(region, (call, device) -> hosted.find(call.partition(), device));
    NAMES.serve(
        region, (call, it) -> hosted.names(call.partition(), it.prefix(), it.after(), it.limit()));
    CHANGE.serve(
        region,
        (call, it) ->
            hosted
                .run(call.partition(), it.device(), it.change(), it.author())
                .thenApply(_ -> Empty.VALUE));
  }

  @Override
  public CompletionStage<DeviceRecord> find(int partition, String device) {
    return FIND.call(region, partition, device);
  }

  @Override
  public CompletionStage<List<String>> names(
      int partition, String prefix, String after, int limit) {
    return NAMES.call(region, partition, new Names(prefix, after, limit));
  }

  @Override
  public CompletionStage<?> run(
      int partition, String device, DeviceEntity.Change change, @Nullable String author) {
    return CHANGE.call(region, partition, new Run(device, change, author));
  }
}
