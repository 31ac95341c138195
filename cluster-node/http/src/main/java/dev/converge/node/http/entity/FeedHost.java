package dev.converge.node.http.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.feed.FeedCursor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The routes' view of the feed: in a node, {@link FinalFeed}. */
interface FeedHost {
  CompletionStage<FinalFeed.Result> read(FeedCursor from, int limit, Predicate<EntityKey> wanted);

  CompletionStage<FinalFeed.ResultWithStates> readWithStates(
      FeedCursor from, int limit, Predicate<EntityKey> wanted);

  /** See {@link FinalFeed#firstStates}. */
  CompletionStage<FirstStates> firstStates(
      String from, int limit, String type, Predicate<EntityKey> wanted);

  CompletionStage<FeedCursor> end();

  CompletionStage<Void> moved();

  CompletionStage<List<ReplicaId>> heldBackBy();

  ReplicaId self();

  boolean isHosted(String type);

  CompletionStage<Boolean> isOnlyElsewhere(String type);

  /** See {@link FinalFeed#cursor}. */
  FeedCursor cursor(String text);

  /** See {@link FinalFeed#partition}. */
  FeedHost partition(int number);

  static FeedHost of(Entities entities) {
    return of(entities, entities.feed());
  }

  private static FeedHost of(Entities entities, FinalFeed feed) {
    return new FeedHost() {
      @Override
      public FeedCursor cursor(String text) {
        return feed.cursor(text);
      }

      @Override
      public FeedHost partition(int number) {
        return FeedHost.of(entities, feed.partition(number));
      }

      @Override
      public CompletionStage<FinalFeed.Result> read(
          FeedCursor from, int limit, Predicate<EntityKey> wanted) {
        return feed.read(from, limit, wanted);
      }

      @Override
      public CompletionStage<FinalFeed.ResultWithStates> readWithStates(
          FeedCursor from, int limit, Predicate<EntityKey> wanted) {
        return feed.readWithStates(from, limit, wanted);
      }

      @Override
      public CompletionStage<FirstStates> firstStates(
          String from, int limit, String type, Predicate<EntityKey> wanted) {
        return feed.firstStates(from, limit, type, wanted);
      }

      @Override
      public CompletionStage<FeedCursor> end() {
        return feed.end();
      }

      @Override
      public CompletionStage<Void> moved() {
        return feed.moved();
      }

      @Override
      public CompletionStage<List<ReplicaId>> heldBackBy() {
        return feed.heldBackBy();
      }

      @Override
      public ReplicaId self() {
        return entities.self();
      }

      @Override
      public boolean isHosted(String type) {
        return feed.isHosted(type);
      }

      @Override
      public CompletionStage<Boolean> isOnlyElsewhere(String type) {
        return feed.isOnlyElsewhere(type);
      }
    };
  }
}
