package dev.converge.node.files;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.pekko.EntityKey;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * What the workers of a region ask each other about files. None of it carries a file of this
 * region, because all of them read the same directory. Thread-safe.
 */
final class RegionFiles {
  private static final Logger LOG = Loggers.of(RegionFiles.class);

  /** A request of {@link PeerFiles} to another region. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Question(String peer, String topic, Duration limit, byte[] bytes) {}

  private static final Wire<FileKey> KEY =
      new Wire<>((out, key) -> key.writeTo(out), FileKey::read);

  private static final Wire<EntityKey> ENTITY = Wire.STRING.as(EntityKey::of, EntityKey::toString);
  private static final Wire<Duration> MILLIS =
      Wire.NATURAL.as(Duration::ofMillis, Duration::toMillis);

  private static final Wire<Set<String>> NAMES =
      Wire.STRING.untilEnd().as(TreeSet::new, List::copyOf);

  /** Takes a file that another region offers. */
  private static final Service<FileKey, Empty> OFFER =
      Service.of("file-offer/1", Delivery.REPEATABLE, KEY, Wire.EMPTY);

  private static final Service<EntityKey, Boolean> ERASED =
      Service.of("file-erased/1", Delivery.REPEATABLE, ENTITY, Wire.BOOLEAN);

  /** Returns the regions that the host reaches. */
  private static final Service<Empty, Set<String>> PEERS =
      Service.of("file-peers/1", Delivery.REPEATABLE, Wire.EMPTY, NAMES);

  /** Returns the other region's response. */
  private static final Service<Question, byte[]> RELAY =
      Service.of(
          "file-relay/1",
          Delivery.REPEATABLE,
          Wire.of(Question.class, MILLIS.at("limit")),
          Wire.REST);

  /** Far longer than a narrow link needs, because the host's request times out by itself. */
  private static final Duration RELAY_TIMEOUT = Duration.ofMinutes(10);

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
    OFFER.serve(
        region,
        (_, key) -> {
          onOffer.accept(key);
          return completedFuture(Empty.VALUE);
        });
    ERASED.serve(region, (_, entity) -> completedFuture(isErased.test(entity)));
    PEERS.serve(region, (_, _) -> completedFuture(questions.peers()));
    RELAY.serve(region, (_, it) -> questions.ask(it.peer(), it.topic(), it.bytes(), it.limit()));
  }

  private long bytesElsewhere() {
    return region.workers().stream()
        .filter(worker -> !worker.name().equals(region.worker()))
        .mapToLong(worker -> Long.parseLong(worker.facts().getOrDefault(FACT, "0")))
        .sum();
  }

  /** Passes an offer to the host of its entity; it can arrive over the link of any partition. */
  void offered(FileKey key) {
    OFFER
        .call(region, layout.partitionOf(key.entity().id()), key)
        .whenComplete((_, error) -> {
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
    return await(ERASED.call(region, layout.partitionOf(entity.id()), entity));
  }

  private static <T> T await(CompletionStage<T> response) {
    try {
      return response.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new FileException(
          FileException.Reason.UNAVAILABLE,
          "cannot read the attachments of other regions: " + Failures.cause(e).getMessage());
    }
  }

  /** Asks other regions through a host. Unlike in other implementations, {@link #peers} blocks. */
  private final class Relay implements PeerQuestions {
    @Override
    public Set<String> peers() {
      return await(PEERS.call(region, RELAYING, Empty.VALUE));
    }

    @Override
    public CompletionStage<byte[]> ask(String peer, String topic, byte[] question, Duration limit) {
      return RELAY
          .withTimeout(RELAY_TIMEOUT)
          .call(region, RELAYING, new Question(peer, topic, limit, question));
    }

    @Override
    public void answer(String topic, Answerer answerer) {
      throw new UnsupportedOperationException("a relay only sends requests");
    }
  }
}
