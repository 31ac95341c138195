package dev.converge.replica.hosting;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalHooks;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Combines the hooks of all partitions. */
public final class NodeHooks implements FinalHooks {
  private final EntityPlacement placement;
  private final List<String> selection;

  public NodeHooks(EntityPlacement placement) {
    this(placement, List.of());
  }

  private NodeHooks(EntityPlacement placement, List<String> selection) {
    this.placement = placement;
    this.selection = selection;
  }

  private <T> Stream<T> all(Function<PartitionView.Hooks, CompletionStage<T>> query) {
    Stream<CompletionStage<T>> results =
        placement.spanning("").stream().map(view -> query.apply(view.hooks(selection)));
    return PartitionView.await(PartitionView.all(results)).stream();
  }

  private PartitionView.Hooks of(EntityKey entity) {
    return placement.at(entity.id()).hooks(selection);
  }

  @Override
  public List<String> names() {
    return all(PartitionView.Hooks::names).flatMap(List::stream).distinct().sorted().toList();
  }

  @Override
  public FinalHooks named(String name) {
    return new NodeHooks(placement, Stream.concat(selection.stream(), Stream.of(name)).toList());
  }

  @Override
  public long waiting() {
    return all(PartitionView.Hooks::waiting).mapToLong(Long::longValue).sum();
  }

  @Override
  public List<Failure> failures() {
    return all(PartitionView.Hooks::failures)
        .flatMap(List::stream)
        .sorted(Comparator.comparing(Failure::entity))
        .toList();
  }

  @Override
  public boolean retry(EntityKey entity) {
    return PartitionView.await(of(entity).retry(key(entity)));
  }

  @Override
  public CompletionStage<Long> skip(EntityKey entity) {
    return EntityPlacement.staged(() -> of(entity).skip(key(entity), false));
  }

  @Override
  public CompletionStage<Long> skipAll(EntityKey entity) {
    return EntityPlacement.staged(() -> of(entity).skip(key(entity), true));
  }

  private static String key(EntityKey entity) {
    return Keys.key(entity.type(), entity.id());
  }
}
