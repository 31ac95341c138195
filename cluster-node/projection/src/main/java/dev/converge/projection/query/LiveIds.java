package dev.converge.projection.query;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.FirstStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The persistence ids of the entities at a cut of the feed, and then of each entity whose first
 * event follows the cut. Each id is therefore emitted once, without a record of the earlier ones.
 */
final class LiveIds implements Pager<String> {
  private static final int PAGE = 500;

  private final Entities entities;
  private final FinalFeed feed;

  private String cursor = FirstStates.START;
  private CompletionStage<Void> more = CompletableFuture.allOf();

  LiveIds(Entities entities) {
    this.entities = entities;
    this.feed = entities.feed();
  }

  @Override
  public boolean isDone() {
    return false;
  }

  @Override
  public CompletionStage<List<String>> next() {
    return more.thenCompose(_ -> {
      // Before the read, so that no notification is missed.
      CompletionStage<Void> moved = feed.moved();
      if (FirstStates.isCursor(cursor)) {
        return feed.firstStates(cursor, PAGE, "", this::isHosted)
            .thenApply(page -> {
              advance(page.next(), page.atEnd(), moved);
              return page.entries().stream()
                  .map(one -> Keys.key(one.entity().type(), one.entity().id()))
                  .toList();
            });
      }
      return feed.read(feed.cursor(cursor), PAGE, this::isHosted)
          .thenCompose(read -> {
            advance(read.page().next().text(), read.page().atEnd(), moved);
            return created(read);
          });
    });
  }

  private boolean isHosted(EntityKey entity) {
    return feed.isHosted(entity.type());
  }

  private void advance(String next, boolean atEnd, CompletionStage<Void> moved) {
    cursor = next;
    more = atEnd ? moved : CompletableFuture.allOf();
  }

  private CompletionStage<List<String>> created(Result read) {
    List<CompletableFuture<Optional<String>>> ids = new ArrayList<>();
    for (FinalFeed.Unreadable one : read.unreadable()) {
      if (FinalFeed.Control.isCompacted(one)) {
        throw new IllegalStateException(
            "the query of persistence ids cannot read %s: %s"
                .formatted(one.entity(), one.reason()));
      } else if (one.dot().sequence() == 1) {
        ids.add(Histories.unlessErased(ifFirst(one), Optional.empty()).toCompletableFuture());
      }
    }
    for (FeedEvent one : read.page().events()) {
      // Several events can be written without having seen another; only one of them is the first.
      if (one.event().outcome().event().context().isEmpty()) {
        ids.add(
            Histories.unlessErased(ifFirst(one.event()), Optional.empty()).toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(ids.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> ids.stream().flatMap(id -> id.join().stream()).toList());
  }

  /** A history lists its events even if they cannot be folded. */
  private CompletionStage<Optional<String>> ifFirst(FinalFeed.Unreadable event) {
    EntityKey key = event.entity();
    EntityType<?, ?, ?> type = Objects.requireNonNull(entities.hostedTypes().get(key.type()));
    return entities
        .get(type, key.id())
        .history(0, 1)
        .thenApply(page ->
            page.events().stream()
                .filter(first -> page.from() == 0 && first.dot().equals(event.dot()))
                .map(_ -> type.key(key.id()))
                .findFirst());
  }

  private CompletionStage<Optional<String>> ifFirst(FinalEvent<?> event) {
    EntityType<?, ?, ?> type = Objects.requireNonNull(entities.hostedTypes().get(event.type()));
    return Histories.positionOf(entities.get(type, event.id()), event.outcome().event())
        .thenApply(position ->
            position.orElse(-1) == 0 ? Optional.of(type.key(event.id())) : Optional.empty());
  }
}
