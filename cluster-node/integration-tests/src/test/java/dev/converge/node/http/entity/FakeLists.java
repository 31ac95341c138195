package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.IndexStatus;
import dev.converge.node.index.internal.Candidates;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Counters with one index of two columns, whose responses a test sets. */
public final class FakeLists implements ListHost {
  Function<String, Optional<?>> states = id -> Optional.of(BigInteger.TEN);
  IndexPage page = new IndexPage(List.of(), Optional.empty(), 0);
  boolean isReady = true;
  @Nullable RuntimeException failure;

  @Override
  @SuppressWarnings("unchecked") // A test sets states that fit the type that it requests.
  public <S> Optional<S> peek(EntityType<?, ?, S> type, String id) {
    return (Optional<S>) states.apply(id);
  }

  @Override
  public CompletionStage<IndexPage> find(
      EntityType<?, ?, ?> type, IndexQuery query, Optional<Candidates> among) {
    return respond(page);
  }

  @Override
  public CompletionStage<IndexCount> count(
      EntityType<?, ?, ?> type, IndexQuery query, Optional<Candidates> among) {
    return respond(new IndexCount(3, 1));
  }

  @Override
  public CompletionStage<IndexGroups> aggregate(
      EntityType<?, ?, ?> type, IndexQuery query, int groupBy, Optional<Candidates> among) {
    JsonNode text = Json.text("x");
    IndexGroups.Group mixed =
        new IndexGroups.Group(List.of(text), 3, 1, 1, BigDecimal.TEN, Json.tree(10), text);
    return respond(new IndexGroups(List.of(mixed), Optional.empty(), 1));
  }

  private <T> CompletionStage<T> respond(T value) {
    return failure == null
        ? CompletableFuture.completedFuture(value)
        : CompletableFuture.failedFuture(failure);
  }

  @Override
  public List<IndexStatus> indexes() {
    return List.of(
        new IndexStatus("counter", "i", List.of("a", "b"), isReady, 42, 7, 1, Optional.empty()));
  }
}
