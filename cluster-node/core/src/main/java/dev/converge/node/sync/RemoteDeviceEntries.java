package dev.converge.node.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.sync.HostCalls.Body;
import dev.converge.node.sync.HostCalls.Service;
import dev.converge.pekko.region.Region;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The registry's entries at their hosts. Only the host caches an entry, so no worker accepts a
 * token after it was replaced. Thread-safe; nothing blocks.
 */
final class RemoteDeviceEntries implements DeviceEntries {
  private static final Service FIND = Service.query("device-find/1");
  private static final Service NAMES = Service.query("device-names/1");
  private static final Service CHANGE =
      new Service("device-change/1", Region.Delivery.ONCE, Region.DEFAULT_TIMEOUT.plusSeconds(5));

  private final HostCalls calls;

  /** Creates the entries of a region, and serves those that are {@code hosted} on this worker. */
  RemoteDeviceEntries(HostCalls calls, DeviceEntries hosted) {
    this.calls = calls;
    calls.serve(
        FIND,
        (partition, in) ->
            hosted
                .find(partition, SyncWire.text(in))
                .<Body>thenApply(entry -> out -> write(out, entry)));
    calls.serve(
        NAMES,
        (partition, in) ->
            hosted
                .names(partition, SyncWire.text(in), SyncWire.text(in), SyncWire.count(in))
                .<Body>thenApply(names -> out -> SyncWire.texts(out, names)));
    calls.serve(
        CHANGE,
        (partition, in) ->
            hosted
                .run(
                    partition,
                    SyncWire.text(in),
                    new DeviceEntity.Change(
                        SyncWire.nullable(in, RemoteDeviceEntries::read), in.readBoolean()),
                    SyncWire.nullable(in, SyncWire::text))
                .<Body>thenApply(done -> out -> {}));
  }

  @Override
  public CompletionStage<DeviceRecord> find(int partition, String device) {
    return calls
        .call(partition, FIND, out -> SyncWire.text(out, device))
        .thenApply(RemoteDeviceEntries::read);
  }

  @Override
  public CompletionStage<List<String>> names(
      int partition, String prefix, String after, int limit) {
    Body request =
        out -> {
          SyncWire.text(out, prefix);
          SyncWire.text(out, after);
          out.writeVarint(limit);
        };
    return calls.call(partition, NAMES, request).thenApply(SyncWire::texts);
  }

  @Override
  public CompletionStage<?> run(
      int partition, String device, DeviceEntity.Change change, @Nullable String author) {
    Body request =
        out -> {
          SyncWire.text(out, device);
          SyncWire.nullable(out, change.enrolled(), RemoteDeviceEntries::write);
          out.writeBoolean(change.replaces());
          SyncWire.nullable(out, author, SyncWire::text);
        };
    return calls.call(partition, CHANGE, request);
  }

  private static void write(BinaryWriter out, DeviceRecord entry) {
    SyncWire.text(out, entry.hash());
    SyncWire.text(out, entry.by());
    SyncWire.texts(out, entry.types());
    SyncWire.texts(out, entry.writes());
    out.writeLong(entry.until()).writeBoolean(entry.revoked()).writeVarint(entry.revocations());
  }

  private static DeviceRecord read(BinaryReader in) {
    return new DeviceRecord(
        SyncWire.text(in),
        SyncWire.text(in),
        SyncWire.texts(in),
        SyncWire.texts(in),
        in.readLong(),
        in.readBoolean(),
        in.readVarint());
  }
}
