package dev.converge.node.files;

import dev.converge.node.config.internal.FileSettings;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.Partitions;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.remote.Region;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Where a node's files are, and who looks after them. The workers of a region share one directory,
 * and each has the {@link Custody} of the partitions that it hosts.
 */
public sealed class FilePlacement {
  /** The placement on a node that hosts all its partitions. */
  public static final FilePlacement LOCAL = new FilePlacement();

  private FilePlacement() {}

  /** Returns the placement on a worker that hosts these partitions. */
  public static FilePlacement inRegion(Region region, Partitions partitions) {
    return new Shared(region, partitions);
  }

  /** See {@link FileDirectories#prepare}. */
  FileDirectories prepare(FileSettings settings, Path dataDir) {
    return FileDirectories.prepare(dataDir, settings.directory(), dataDir);
  }

  Custody custody() {
    return Custody.ALL;
  }

  /**
   * Returns the receiver of peers' offers, which gives those for this process to {@code onOffer}.
   */
  Consumer<FileKey> start(
      PeerQuestions questions,
      Predicate<EntityKey> isErased,
      Consumer<FileKey> onOffer,
      FileStatistics statistics) {
    return onOffer;
  }

  /** Returns the files of the reachable peers. */
  RemoteFiles remote(PeerFiles peers, Predicate<EntityKey> isErased) {
    return new RemoteFiles(peers, isErased);
  }

  private static final class Shared extends FilePlacement {
    private final Path root;
    private final Partitions partitions;
    private final RegionFiles workers;

    Shared(Region region, Partitions partitions) {
      this.root = region.sharedDir();
      this.partitions = partitions;
      this.workers = new RegionFiles(region, partitions.layout());
    }

    @Override
    FileDirectories prepare(FileSettings settings, Path dataDir) {
      return FileDirectories.prepare(root, settings.directory().map(root::resolve), dataDir);
    }

    @Override
    Custody custody() {
      return Custody.of(partitions);
    }

    @Override
    Consumer<FileKey> start(
        PeerQuestions questions,
        Predicate<EntityKey> isErased,
        Consumer<FileKey> onOffer,
        FileStatistics statistics) {
      workers.serve(questions, isErased, onOffer, statistics);
      return workers::offered;
    }

    @Override
    RemoteFiles remote(PeerFiles peers, Predicate<EntityKey> isErased) {
      return workers.remote();
    }
  }
}
