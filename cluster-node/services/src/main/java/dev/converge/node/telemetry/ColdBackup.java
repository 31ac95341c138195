package dev.converge.node.telemetry;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.journal.BackupPart;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.telemetry.TelemetryType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cold files in a backup. A page has a device, a file name, an offset and bytes. The device's
 * manifest follows its files, with an empty name. Export them after the journals, so that they have
 * all that compaction removed from those.
 */
public final class ColdBackup implements BackupPart {
  private final ColdLocations locations;
  private final PartitionLayout layout;
  private final LongSupplier forgottenBefore;

  private interface Read<T> {
    T get() throws IOException;
  }

  ColdBackup(ColdLocations locations, PartitionLayout layout, LongSupplier forgottenBefore) {
    this.locations = locations;
    this.layout = layout;
    this.forgottenBefore = forgottenBefore;
  }

  @Override
  public boolean isEmpty() {
    return read(this::devices).isEmpty();
  }

  private Path rootOf(String device) {
    return locations.root(layout.id(layout.partitionOf(device)));
  }

  private List<String> devices() throws IOException {
    List<String> devices = new ArrayList<>();
    for (Path root :
        IntStream.range(0, layout.count())
            .mapToObj(number -> locations.root(layout.id(number)))
            .distinct()
            .filter(Files::isDirectory)
            .toList()) {
      try (Stream<Path> folders = Files.list(root)) {
        folders
            .filter(Files::isDirectory)
            .map(ColdDirectory::deviceOf)
            .filter(device -> TelemetryType.isDevice(device) && rootOf(device).equals(root))
            .forEach(devices::add);
      }
    }
    return devices;
  }

  @Override
  public void export(Pages out) throws IOException {
    for (String device : read(this::devices)) {
      ColdDirectory cold = new ColdDirectory(rootOf(device), device);
      Set<Manifest.ColdFile> sent = new HashSet<>();
      Manifest manifest;
      do {
        manifest = current(cold);
      } while (!exportFiles(device, cold, manifest, sent, out));
      manifest.files.replaceAll(ColdDirectory::asCopy);
      out.add(page(device, "", 0, manifest.encode()));
    }
  }

  /**
   * Returns false if a file has expired, or was erased or replaced, since the manifest was read.
   */
  private boolean exportFiles(
      String device, ColdDirectory cold, Manifest manifest, Set<Manifest.ColdFile> sent, Pages out)
      throws IOException {
    for (Manifest.ColdFile file : manifest.files) {
      try {
        if (!sent.contains(file)) {
          exportFile(device, cold, file, out);
          sent.add(file);
        }
      } catch (UncheckedIOException e) {
        if (current(cold).files.contains(file)) {
          throw e;
        }
        return false;
      }
    }
    return true;
  }

  private static void exportFile(
      String device, ColdDirectory cold, Manifest.ColdFile file, Pages out) throws IOException {
    long size = read(() -> Files.size(cold.verified(file)));
    for (long offset = 0; offset < size; offset += PAGE_BYTES) {
      long from = offset;
      byte[] piece = read(() -> cold.read(file.name(), from, PAGE_BYTES));
      out.add(page(device, ColdDirectory.asCopy(file).name(), offset, piece));
    }
  }

  private Manifest current(ColdDirectory cold) {
    Manifest manifest = read(cold::manifest);
    long before = forgottenBefore.getAsLong();
    manifest.files.removeIf(file -> file.received() < before);
    return manifest;
  }

  private static byte[] page(String device, String name, long offset, byte[] bytes) {
    return new BinaryWriter()
        .writeString(device)
        .writeString(name)
        .writeVarint(offset)
        .writeBytes32(bytes)
        .toByteArray();
  }

  private static <T> T read(Read<T> read) {
    try {
      return read.get();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read the cold telemetry: "
              + e.getMessage()
              + "; back up another node, or move that device's directory away and restart, so that"
              + " the node copies it from a peer",
          e);
    }
  }

  /**
   * Returns the receiver that restores the files. Repeating an interrupted restore is safe.
   *
   * @param sharedDir that of the region, if the node is one
   * @param until the last time of arrival that comes back; null for all
   */
  public static Pages restoreTo(
      NodeConfig node, Optional<Path> sharedDir, PartitionLayout layout, @Nullable Instant until) {
    return page -> {
      BinaryReader in = new BinaryReader(page, DecodingLimits.INPUT_SIZE);
      String device = in.readString();
      String name = in.readString();
      long offset = in.readNatural();
      Path root =
          sharedDir
              .map(shared -> ColdLocations.sharedRoot(node, shared))
              .orElseGet(
                  () -> ColdLocations.local(node).root(layout.id(layout.partitionOf(device))));
      ColdDirectory cold = new ColdDirectory(root, device);
      if (name.isEmpty()) {
        install(cold, Manifest.decode(in.readBytes32()), until);
      } else {
        cold.receive(name, offset, in.readBytes32());
      }
    };
  }

  private static void install(ColdDirectory cold, Manifest restored, @Nullable Instant until)
      throws IOException {
    for (Manifest.ColdFile file : restored.files) {
      cold.seal(file);
    }
    if (until != null) {
      cold.cut(restored, until.toEpochMilli());
    }
    cold.install(until == null ? newer(cold, restored).orElse(restored) : restored);
  }

  /**
   * Finds intact files that have outlived their journal, and may be the only copy of later data.
   */
  private static Optional<Manifest> newer(ColdDirectory cold, Manifest restored) {
    try {
      Manifest present = cold.manifest();
      for (Manifest.ColdFile file : present.files) {
        cold.verified(file);
      }
      return Optional.of(present)
          .filter(it -> it.summary.count() > restored.summary.count())
          .filter(it -> it.missingUntil <= restored.missingUntil)
          .filter(it -> restored.times.keySet().stream().allMatch(id -> it.reaches(restored, id)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
