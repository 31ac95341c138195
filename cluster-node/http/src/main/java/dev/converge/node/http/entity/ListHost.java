package dev.converge.node.http.entity;

import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.IndexStatus;
import dev.converge.node.index.Indexes;
import dev.converge.node.index.internal.Candidates;
import dev.converge.node.index.internal.IndexService;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The source of the states and index entries that lists return. */
public interface ListHost {
  /** See {@link Entities#peek}. Blocks on the database. */
  <S> Optional<S> peek(EntityType<?, ?, S> type, String id);

  /** See {@link Entities#peekLater}. */
  default <S> Supplier<Optional<S>> peekLater(EntityType<?, ?, S> type, String id) {
    return () -> peek(type, id);
  }

  /** See {@link Indexes#find}; {@code among} confines the query, if it is present. */
  CompletionStage<IndexPage> find(
      EntityType<?, ?, ?> type, IndexQuery query, Optional<Candidates> among);

  /** See {@link Indexes#count}. */
  CompletionStage<IndexCount> count(
      EntityType<?, ?, ?> type, IndexQuery query, Optional<Candidates> among);

  /** See {@link Indexes#aggregate}. */
  CompletionStage<IndexGroups> aggregate(
      EntityType<?, ?, ?> type, IndexQuery query, int groupBy, Optional<Candidates> among);

  /** Returns the declared indexes of all types, without accessing the database. */
  List<IndexStatus> indexes();

  static ListHost of(Entities entities, IndexService indexes) {
    return new ListHost() {
      @Override
      public <S> Optional<S> peek(EntityType<?, ?, S> type, String id) {
        return entities.peek(type, id);
      }

      @Override
      public <S> Supplier<Optional<S>> peekLater(EntityType<?, ?, S> type, String id) {
        return entities.peekLater(type, id);
      }

      @Override
      public CompletionStage<IndexPage> find(
          EntityType<?, ?, ?> type, IndexQuery query, Optional<Candidates> among) {
        return among.isPresent()
            ? indexes.findForResponse(type, query, among.get())
            : indexes.findForResponse(type, query);
      }

      @Override
      public CompletionStage<IndexCount> count(
          EntityType<?, ?, ?> type, IndexQuery query, Optional<Candidates> among) {
        return among.isPresent()
            ? indexes.count(type, query, among.get())
            : indexes.count(type, query);
      }

      @Override
      public CompletionStage<IndexGroups> aggregate(
          EntityType<?, ?, ?> type, IndexQuery query, int groupBy, Optional<Candidates> among) {
        return among.isPresent()
            ? indexes.aggregate(type, query, groupBy, among.get())
            : indexes.aggregate(type, query, groupBy);
      }

      @Override
      public List<IndexStatus> indexes() {
        return indexes.status();
      }
    };
  }
}
