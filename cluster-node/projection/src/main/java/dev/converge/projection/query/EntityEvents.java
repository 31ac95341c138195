package dev.converge.projection.query;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.feed.FeedGoneException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.jspecify.annotations.Nullable;

/** The final events of one entity, from its history. */
final class EntityEvents implements Pager<EventEnvelope> {
  private static final int PAGE = 500;

  private final String persistenceId;
  private final EntityRef<?, ?, ?> entity;
  private final FinalFeed feed;
  private final long to;
  private final boolean isLive;
  private final boolean skipsCompacted;

  /** The position of the next event, which is the sequence number of the previous one. */
  private long position;

  /** The time of the newest event when a current query began. */
  private @Nullable HybridTimestamp end;

  private CompletionStage<?> more = CompletableFuture.allOf();
  private boolean isDone;

  /** Prepares a query for the sequence numbers {@code from} to {@code to}, both included. */
  EntityEvents(
      Entities entities,
      EntityType<?, ?, ?> type,
      String id,
      long from,
      long to,
      boolean isLive,
      boolean skipsCompacted) {
    this.persistenceId = type.key(id);
    this.entity = entities.get(type, id);
    this.feed =
        entities
            .feed()
            .partition(entities.partitions().map(all -> all.layout().partitionOf(id)).orElse(0));
    this.position = Math.max(1, from) - 1;
    this.to = to;
    this.isLive = isLive;
    this.skipsCompacted = skipsCompacted;
    if (!isLive) {
      more = entity.get(ReadLevel.local(), null).thenAccept(now -> end = now.time());
    }
  }

  @Override
  public boolean isDone() {
    return isDone || position >= to;
  }

  @Override
  public CompletionStage<List<EventEnvelope>> next() {
    return more.thenCompose(_ -> {
      // Before the read, so that no notification is missed.
      CompletionStage<Void> moved = feed.moved();
      int from = (int) Math.min(position, Integer.MAX_VALUE - PAGE);
      return entity
          .history(from, (int) Math.min(PAGE, to - position), Histories.PAGE_BYTES)
          .thenApply(page -> envelopes(page, moved));
    });
  }

  private List<EventEnvelope> envelopes(HistoryPage<?> page, CompletionStage<Void> moved) {
    if (page.from() > position && !skipsCompacted) {
      throw new FeedGoneException(
          "compaction has removed the events of %s up to sequence number %s (converge.entities.retention); begin after it, or set skip-compacted = on"
              .formatted(persistenceId, page.from()));
    }
    position = Math.max(position, page.from());
    List<EventEnvelope> envelopes = new ArrayList<>();
    for (Folded<?> outcome : page.events()) {
      HybridTimestamp time = outcome.event().time();
      isDone = position >= to || (end != null && time.compareTo(end) > 0);
      if (isDone || !outcome.isFinal()) {
        more = moved;
        return envelopes;
      }
      position++;
      if (Histories.counts(outcome)) {
        envelopes.add(
            new EventEnvelope(
                Offset.sequence(position),
                persistenceId,
                position,
                outcome.effect().orElseThrow(),
                time.millis()));
      }
    }
    isDone = !isLive && !page.hasMore();
    more = page.hasMore() ? CompletableFuture.allOf() : moved;
    return envelopes;
  }
}
