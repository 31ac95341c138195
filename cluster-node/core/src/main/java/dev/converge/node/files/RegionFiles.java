package dev.converge.node.files;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.PeerQuestions;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the workers of a region ask each other about files. None of it carries a file of this
 * region, because all of them read the same directory. Thread-safe.
 */
final class RegionFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RegionFiles.class);

  /** A file that another region offers. Response: empty. */
  private static final String OFFER = "file-offer/1";

  /** An entity. Response: whether it is erased. */
  private static final String ERASED = "file-erased/1";

  /** Empty. Response: the regions that the host reaches. */
  private static final String PEERS = "file-peers/1";

  /** A region, a topic, a timeout and a request of {@link PeerFiles}. Response: that region's. */
  private static final String RELAY = "file-relay/1";

  /** The size of the files in a worker's custody. */
  private static final String FACT = "files";

  /** The partition whose host relays for a backup, since the worker that takes it may host none. */
  private static final int RELAYING = 0;

  private final Region region;
  private final PartitionLayout layout;

  RegionFiles(Region region, PartitionLayout layout) {
    this.region = region;
    this.layout = layout;
  }

  /**
   * Answers the other workers, and shares this one's usage with them.
   *
   * @param questions reaches other regions over the links of the partitions that are hosted here
   * @param onOffer takes the offers for those partitions
   */
  void serve(
      PeerQuestions questions,
      Predicate<EntityKey> isErased,
      Consumer<FileKey> onOffer,
      FileStatistics statistics) {
    region.publish(FACT, () -> Long.toString(statistics.ownBytes()));
    statistics.includeRegion(this::bytesElsewhere);
    region.serve(
        OFFER,
        request -> {
          onOffer.accept(FileKey.read(reader(request.bytes())));
          return CompletableFuture.completedFuture(new byte[0]);
        });
    region.serve(
        ERASED,
        request -> {
          EntityKey entity = EntityKey.of(reader(request.bytes()).readString());
          return respond(new BinaryWriter().writeBoolean(isErased.test(entity)));
        });
    region.serve(
        PEERS,
        request -> {
          BinaryWriter names = new BinaryWriter();
          questions.peers().forEach(names::writeString);
          return respond(names);
        });
    region.serve(
        RELAY,
        request -> {
          BinaryReader in = reader(request.bytes());
          String peer = in.readString();
          String topic = in.readString();
          Duration limit = Duration.ofMillis(in.readNatural());
          return questions.ask(peer, topic, in.readBytes(), limit);
        });
  }

  private static BinaryReader reader(byte[] bytes) {
    return new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
  }

  private static CompletionStage<byte[]> respond(BinaryWriter response) {
    return CompletableFuture.completedFuture(response.toByteArray());
  }

  private long bytesElsewhere() {
    return region.workers().stream()
        .filter(worker -> !worker.name().equals(region.worker()))
        .mapToLong(worker -> Long.parseLong(worker.facts().getOrDefault(FACT, "0")))
        .sum();
  }

  /** Passes an offer to the host of its entity; it can arrive over the link of any partition. */
  void offered(FileKey key) {
    call(
            layout.partitionOf(key.entity().id()),
            OFFER,
            key.writeTo(new BinaryWriter()),
            Duration.ZERO)
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                LOG.debug("Cannot pass on the offer of {}; its host will catch up", key, error);
              }
            });
  }

  /** Returns the files of the reachable regions, whichever partitions this worker hosts. */
  RemoteFiles remote() {
    return new RemoteFiles(new PeerFiles(new Relay()), this::isErased);
  }

  private boolean isErased(EntityKey entity) {
    BinaryWriter request = new BinaryWriter().writeString(entity.toString());
    return await(call(layout.partitionOf(entity.id()), ERASED, request, Duration.ZERO))
        .readBoolean();
  }

  private static BinaryReader await(CompletionStage<byte[]> response) {
    try {
      return reader(response.toCompletableFuture().join());
    } catch (CompletionException e) {
      throw new FileException(
          FileException.Reason.UNAVAILABLE,
          "cannot read the attachments of other regions: " + Failures.cause(e).getMessage());
    }
  }

  /** Calls a host, whose handler takes up to {@code work}. */
  private CompletionStage<byte[]> call(
      int partition, String service, BinaryWriter request, Duration work) {
    Duration timeout = Region.DEFAULT_TIMEOUT.plus(work);
    return region.call(
        partition, service, request.toByteArray(), Region.Delivery.REPEATABLE, timeout);
  }

  /** Asks other regions through a host. Unlike in other implementations, {@link #peers} blocks. */
  private final class Relay implements PeerQuestions {
    @Override
    public Set<String> peers() {
      BinaryReader in = await(call(RELAYING, PEERS, new BinaryWriter(), Duration.ZERO));
      Set<String> names = new TreeSet<>();
      while (in.remaining() > 0) {
        names.add(in.readString());
      }
      return names;
    }

    @Override
    public CompletionStage<byte[]> ask(String peer, String topic, byte[] question, Duration limit) {
      BinaryWriter request = new BinaryWriter().writeString(peer).writeString(topic);
      request.writeVarint(limit.toMillis()).writeBytes(question);
      return call(RELAYING, RELAY, request, limit);
    }

    @Override
    public void answer(String topic, Answerer answerer) {
      throw new UnsupportedOperationException("a relay only sends requests");
    }
  }
}
