package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.Partition;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.ReplicaLog.ExportPage;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.Daemon;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * The host's side of {@link RemoteSource}. Each response names the partition's instance, because a
 * cursor is valid for that instance only. Thread-safe.
 */
final class BackupService {
  /** Takes the milliseconds to catch up for, or 0. Returns whether it is joining, else settings. */
  static final String OPEN = "backup-open/1";

  /** Takes an instance and one of the reads below. Returns whether it is open, and the result. */
  static final String READ = "backup-read/1";

  static final int HOOK_PROGRESS = 0;
  static final int PAGE = 1;
  static final int HOOKS = 2;

  private final Partitions partitions;
  private final Map<JournalDatabase, Long> instances =
      Collections.synchronizedMap(new WeakHashMap<>());

  BackupService(Partitions partitions) {
    this.partitions = partitions;
  }

  void addTo(Region region) {
    region.serve(OPEN, this::open);
    region.serve(READ, request -> blocking(() -> read(request)));
  }

  /** Starts a thread for each request; a backup makes few, and each reads up to a megabyte. */
  private static CompletionStage<byte[]> blocking(Supplier<byte[]> work) {
    return CompletableFuture.supplyAsync(work, task -> Daemon.thread("backup-page", task).start());
  }

  private long instanceOf(Partition partition) {
    return instances.computeIfAbsent(
        partition.database(), first -> ThreadLocalRandom.current().nextLong());
  }

  private CompletionStage<byte[]> open(Region.Request request) {
    Partition partition = partitions.get(request.partition());
    long millis = reader(request.bytes()).readLong();
    return partition
        .replicas()
        .status()
        .thenCompose(
            status -> {
              if (status.phase().equals("joining")) {
                return CompletableFuture.completedFuture(
                    new BinaryWriter().writeBoolean(true).toByteArray());
              }
              CompletionStage<Void> ready =
                  millis > 0
                      ? partition.replicas().catchUp(Duration.ofMillis(millis))
                      : CompletableFuture.allOf();
              return ready.thenCompose(done -> blocking(() -> settings(partition)));
            });
  }

  private byte[] settings(Partition partition) {
    BackupHeader.Settings settings = BackupExport.Source.of(partition, partitions).settings();
    BinaryWriter out = new BinaryWriter().writeBoolean(false);
    out.writeLong(instanceOf(partition));
    out.writeFixed32(settings.level());
    return out.writeBytes32(settings.documents().getBytes(UTF_8)).toByteArray();
  }

  private byte[] read(Region.Request request) {
    Partition partition = partitions.get(request.partition());
    BinaryReader in = reader(request.bytes());
    byte[] closed = new BinaryWriter().writeBoolean(false).toByteArray();
    if (in.readLong() != instanceOf(partition)) {
      return closed;
    }
    BackupSource source = BackupExport.Source.of(partition, partitions);
    BinaryWriter out = new BinaryWriter().writeBoolean(true);
    int what = in.readByte();
    switch (what) {
      case HOOK_PROGRESS -> {
        Optional<byte[]> progress = source.hookProgress();
        out.writeBoolean(progress.isPresent());
        progress.ifPresent(out::writeBytes32);
      }
      case PAGE -> {
        ExportPage page = source.page(in.readBytes32(), in.readFixed32());
        writeVector(out.writeBytes32(page.body()).writeBytes32(page.cursor()), page.held());
      }
      case HOOKS -> writeVector(out, source.hooks());
      default -> throw in.malformed("unknown backup request " + what);
    }
    return source.isIntact() ? out.toByteArray() : closed;
  }

  private static void writeVector(BinaryWriter out, VersionVector vector) {
    out.writeFixed32(vector.entries().size());
    vector.forEach(
        (origin, lsn) -> {
          out.writeModifiedUtf8(origin.toString());
          out.writeLong(lsn);
        });
  }

  static VersionVector readVector(BinaryReader in) {
    Map<ReplicaId, Long> entries = new TreeMap<>();
    for (int left = in.readFixed32(); left > 0; left--) {
      entries.put(ReplicaId.parse(in.readModifiedUtf8()), in.readLong());
    }
    return VersionVector.of(entries);
  }

  static BinaryReader reader(byte[] bytes) {
    return new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
  }
}
