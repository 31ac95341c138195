package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.ReplicaLog.ExportPage;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Daemon;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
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
  record Opened(long instance, BackupHeader.Settings settings) {}

  record Read(long instance, Part part) {}

  sealed interface Part {}

  /** Its result is a {@link #PROGRESS}. */
  record HookProgress() implements Part {}

  /** Its result is a {@link #PAGE}. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Page(byte[] cursor, int maxBytes) implements Part {}

  /** Its result is a {@link #VECTOR}. */
  record Hooks() implements Part {}

  private static final Wire<byte[]> BYTES =
      new Wire<>(BinaryWriter::writeBytes32, BinaryReader::readBytes32);

  private static final Wire<String> TEXT =
      BYTES.as(bytes -> new String(bytes, UTF_8), text -> text.getBytes(UTF_8));

  static final Wire<Optional<byte[]>> PROGRESS = BYTES.optional();

  static final Wire<VersionVector> VECTOR =
      new Wire<>(BackupService::writeVector, BackupService::readVector);

  static final Wire<ExportPage> PAGE =
      Wire.of(ExportPage.class, BYTES.at("body"), BYTES.at("cursor"), VECTOR.at("held"));

  private static final Wire<Opened> OPENED =
      Wire.of(
          Opened.class,
          Wire.FIXED64.at("instance"),
          Wire.of(BackupHeader.Settings.class, Wire.FIXED32.at("level"), TEXT.at("documents"))
              .at("settings"));

  /** Unlike in {@link Wire#optional}, true means empty. */
  private static final Wire<Optional<Opened>> UNLESS_JOINING =
      new Wire<>(
          (out, opened) -> {
            out.writeBoolean(opened.isEmpty());
            opened.ifPresent(it -> OPENED.write(out, it));
          },
          in -> in.readBoolean() ? Optional.empty() : Optional.of(OPENED.read(in)));

  private static final Wire<Part> PART =
      Wire.<Part>oneOf(
          List.of(
              Wire.of(HookProgress.class).tagged(0, HookProgress.class),
              Wire.of(Page.class, BYTES.at("cursor"), Wire.FIXED32.at("maxBytes"))
                  .tagged(1, Page.class),
              Wire.of(Hooks.class).tagged(2, Hooks.class)));

  /** Takes the milliseconds to catch up for, or 0. Returns empty while the partition is joining. */
  static final Service<Long, Optional<Opened>> OPEN =
      Service.of("backup-open/1", Delivery.POLL, Wire.FIXED64, UNLESS_JOINING);

  /** Returns the encoded result of the part, or empty if the instance has closed. */
  static final Service<Read, Optional<byte[]>> READ =
      Service.of(
              "backup-read/1",
              Delivery.REPEATABLE,
              Wire.of(Read.class, Wire.FIXED64.at("instance"), PART.at("part")),
              Wire.REST.optional())
          .withTimeout(Duration.ofMinutes(1));

  private final Partitions partitions;
  private final Map<JournalDatabase, Long> instances =
      Collections.synchronizedMap(new WeakHashMap<>());

  BackupService(Partitions partitions) {
    this.partitions = partitions;
  }

  void addTo(Region region) {
    OPEN.serve(region, (call, millis) -> open(partitions.get(call.partition()), millis));
    READ.serve(region, (call, read) -> blocking(() -> read(call.partition(), read)));
  }

  /** Starts a thread for each request; a backup makes few, and each reads up to a megabyte. */
  private static <T> CompletionStage<T> blocking(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, task -> Daemon.thread("backup-page", task).start());
  }

  private long instanceOf(Partition partition) {
    return instances.computeIfAbsent(
        partition.database(), _ -> ThreadLocalRandom.current().nextLong());
  }

  private CompletionStage<Optional<Opened>> open(Partition partition, long millis) {
    return partition
        .replicas()
        .status()
        .thenCompose(status -> {
          if (status.phase().equals("joining") || NodeBackup.isRecovering(partition)) {
            return CompletableFuture.completedFuture(Optional.<Opened>empty());
          }
          CompletionStage<Void> ready =
              millis > 0
                  ? partition.replicas().catchUpForBackup(Duration.ofMillis(millis))
                  : CompletableFuture.allOf();
          return ready.thenCompose(_ -> blocking(() -> opened(partition)));
        });
  }

  private Optional<Opened> opened(Partition partition) {
    BackupHeader.Settings settings = BackupExport.Source.of(partition, partitions).settings();
    return Optional.of(new Opened(instanceOf(partition), settings));
  }

  private Optional<byte[]> read(int number, Read read) {
    Partition partition = partitions.get(number);
    if (read.instance() != instanceOf(partition)) {
      return Optional.empty();
    }
    BackupSource source = BackupExport.Source.of(partition, partitions);
    byte[] result = result(source, read.part());
    return source.isIntact() ? Optional.of(result) : Optional.empty();
  }

  private static byte[] result(BackupSource source, Part part) {
    if (part instanceof Page page) {
      return PAGE.encode(source.page(page.cursor(), page.maxBytes()));
    }
    return part instanceof Hooks
        ? VECTOR.encode(source.hooks())
        : PROGRESS.encode(source.hookProgress());
  }

  private static void writeVector(BinaryWriter out, VersionVector vector) {
    out.writeFixed32(vector.entries().size());
    vector.forEach((origin, lsn) -> {
      out.writeModifiedUtf8(origin.toString());
      out.writeLong(lsn);
    });
  }

  private static VersionVector readVector(BinaryReader in) {
    Map<ReplicaId, Long> entries = new TreeMap<>();
    for (int left = in.readFixed32(); left > 0; left--) {
      entries.put(ReplicaId.parse(in.readModifiedUtf8()), in.readLong());
    }
    return VersionVector.of(entries);
  }
}
