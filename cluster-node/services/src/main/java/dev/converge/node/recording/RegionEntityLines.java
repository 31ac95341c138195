package dev.converge.node.recording;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.Failures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** Gets the lines of an entity from the worker that hosts it, and serves those of this one. */
final class RegionEntityLines extends EntityLines {
  /** The most bytes of one entity's lines that pass between workers. */
  private static final int ENTITY_BYTES = 32 << 20;

  /** Takes the key of an entity, and returns its lines. */
  private static final Service<String, byte[]> ENTITY =
      Service.of("recording-entity/1", Delivery.REPEATABLE, Wire.REST_STRING, Wire.REST)
          .withTimeout(READ_LIMIT.plus(Region.DEFAULT_TIMEOUT));

  private final Region region;
  private final PartitionLayout layout;

  RegionEntityLines(Partitions partitions, Collection<HostedType<?, ?, ?>> types, Region region) {
    super(partitions, types, /* namesReplicas= */ true);
    this.region = region;
    this.layout = partitions.layout();
    ENTITY.serve(region, (_, key) -> serve(key));
  }

  @Override
  void write(String key, OutputStream out) throws IOException, InterruptedException {
    int partition = layout.partitionOf(Keys.idOf(key));
    try {
      out.write(ENTITY.call(region, partition, key).toCompletableFuture().get());
    } catch (ExecutionException e) {
      ObjectNode last = Json.object().put("type", Keys.typeOf(key)).put("id", Keys.idOf(key));
      Recorder.line(out, last.put("unreadable", String.valueOf(Failures.cause(e).getMessage())));
    }
  }

  /** Reads on a thread of its own; each of a worker's few recordings makes one call at a time. */
  private CompletionStage<byte[]> serve(String key) {
    return CompletableFuture.supplyAsync(
        () -> linesOf(key), task -> Daemon.thread("recording", task).start());
  }

  private byte[] linesOf(String key) {
    if (!isServed(key)) {
      throw new IllegalStateException("its type is unknown to the partition's host");
    }
    ByteArrayOutputStream lines =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int from, int length) {
            if (size() > ENTITY_BYTES) {
              throw new IllegalStateException("its events exceed " + ENTITY_BYTES + " bytes");
            }
            super.write(bytes, from, length);
          }
        };
    try {
      super.write(key, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("its host is stopping", e);
    }
    return lines.toByteArray();
  }
}
