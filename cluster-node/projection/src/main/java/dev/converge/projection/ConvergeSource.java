package dev.converge.projection;

import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FirstStates;
import dev.converge.replica.feed.FeedReaders;
import dev.converge.replica.logging.Loggers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The feed of one entity type, as a source for Apache Pekko Projections. Without a stored offset it
 * begins with the entities' {@linkplain FinalFeed#firstStates first states}, so a read model can be
 * added after compaction. Offsets are valid on every node.
 *
 * <p>The stream waits while no event becomes final, and fails at an entity that cannot be read;
 * Pekko then restarts it from the stored offset. It never skips a change. Pekko does not prevent
 * two runners of one projection from applying the same change; {@link JdbcProjections} does.
 *
 * <p>Immutable and thread-safe. It holds one page of the feed in memory.
 *
 * @param <E> the event type
 * @param <S> the state type
 */
public final class ConvergeSource<E, S> extends SourceProvider<String, Change<E, S>> {
  private static final Logger LOG = Loggers.of(ConvergeSource.class);
  private static final int PAGE = 1_000;
  private static final CompletionStage<Void> READY = CompletableFuture.allOf();

  private final FinalFeed feed;
  private final String type;
  private final String key;

  /**
   * A stream's position.
   *
   * @param more completes when the next page is worth reading
   * @param blocked that of the last page, so that the warning does not repeat
   */
  private record Position(String cursor, CompletionStage<Void> more, @Nullable String blocked) {}

  private ConvergeSource(FinalFeed feed, String type, String key) {
    this.feed = feed;
    this.type = type;
    this.key = key;
  }

  /** Returns the source of all entities of a type that the node hosts. */
  public static <E, S> ConvergeSource<E, S> of(Entities entities, EntityType<?, E, S> type) {
    return new ConvergeSource<E, S>(entities.feed(), type.name(), "all");
  }

  /**
   * Returns the source of one partition, for projections that run in parallel. It has its own
   * offsets.
   *
   * @throws IllegalArgumentException if the partition does not exist
   */
  public ConvergeSource<E, S> partition(int number) {
    return new ConvergeSource<E, S>(feed.partition(number), type, Integer.toString(number));
  }

  /** Returns the key of a projection's id, which tells the sources of its partitions apart. */
  String key() {
    return key;
  }

  String type() {
    return type;
  }

  FeedReaders readers() {
    return FeedReaders.of(feed);
  }

  @Override
  public CompletionStage<Source<Change<E, S>, NotUsed>> source(
      Supplier<CompletionStage<Optional<String>>> offset) {
    return offset.get().thenApply(this::changes);
  }

  private Source<Change<E, S>, NotUsed> changes(Optional<String> offset) {
    return pages(offset).<Change<E, S>>mapConcat(ChangePage::changes);
  }

  @Override
  public String extractOffset(Change<E, S> change) {
    return change.offset();
  }

  /** Returns the time of an event in milliseconds since the epoch, and 0 for other changes. */
  @Override
  public long extractCreationTime(Change<E, S> change) {
    return change instanceof Change.Event<E, S> event ? event.time().millis() : 0;
  }

  /** Returns the changes after an offset, in pages that may be empty. */
  Source<ChangePage<E, S>, NotUsed> pages(Optional<String> offset) {
    Position first = new Position(offset.orElse(FirstStates.START), READY, null);
    return Source.<Position, ChangePage<E, S>>unfoldAsync(
        first, position -> position.more().thenCompose(_ -> next(position)));
  }

  private CompletionStage<Optional<Pair<Position, ChangePage<E, S>>>> next(Position from) {
    // Before the read, so that no notification is missed.
    CompletionStage<Void> moved = feed.moved();
    return read(from.cursor())
        .thenApply(page -> Optional.of(Pair.create(after(from, page, moved), page)));
  }

  private CompletionStage<ChangePage<E, S>> read(String cursor) {
    Predicate<EntityKey> wanted = entity -> entity.type().equals(type);
    if (FirstStates.isCursor(cursor)) {
      return feed.firstStates(cursor, PAGE, type, wanted)
          .thenApply(page -> ChangePage.<E, S>ofStates(cursor, page));
    }
    return feed.readWithStates(feed.cursor(cursor), PAGE, wanted)
        .thenApply(page -> ChangePage.<E, S>ofEvents(cursor, page));
  }

  private Position after(Position from, ChangePage<E, S> page, CompletionStage<Void> moved) {
    String failure = page.failure();
    if (failure != null) {
      CompletionStage<Void> failed =
          CompletableFuture.failedFuture(
              new StuckAtEntityException(page.unreadable(), failure, null));
      return new Position(page.next(), failed, null);
    }
    String blocked = page.blocked();
    if (blocked != null && !blocked.equals(from.blocked())) {
      LOG.warn("a projection of entity type '{}' is waiting: {}", type, blocked);
    }
    return new Position(page.next(), page.atEnd() ? moved : READY, blocked);
  }
}
