package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.pekko.entity.HookControl;
import dev.converge.pekko.entity.HookProgress;
import dev.converge.pekko.peer.Keys;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Presents the {@link HookControl} of each partition in the types of the public API. */
final class NodeHooks implements FinalHooks {
  private final EntityPlacement placement;
  private final UnaryOperator<HookControl> selection;

  NodeHooks(EntityPlacement placement) {
    this(placement, UnaryOperator.identity());
  }

  private NodeHooks(EntityPlacement placement, UnaryOperator<HookControl> selection) {
    this.placement = placement;
    this.selection = selection;
  }

  private Stream<HookControl> all() {
    return placement.covering("").stream().map(this::selected);
  }

  private HookControl control(EntityKey entity) {
    return selected(placement.of(entity.id()));
  }

  private HookControl selected(PartitionEntities entities) {
    return selection.apply(new HookControl(entities.hosting()));
  }

  @Override
  public List<String> names() {
    return all().flatMap(control -> control.names().stream()).distinct().sorted().toList();
  }

  @Override
  public FinalHooks named(String name) {
    return new NodeHooks(placement, control -> selection.apply(control).named(name));
  }

  @Override
  public long waiting() {
    return all().mapToLong(HookControl::waiting).sum();
  }

  @Override
  public List<Failure> failures() {
    return all()
        .flatMap(control -> control.failing().stream())
        .map(NodeHooks::failure)
        .sorted(Comparator.comparing(Failure::entity))
        .toList();
  }

  private static Failure failure(HookProgress.Failing one) {
    String event = one.event();
    return new Failure(
        new EntityKey(Keys.typeOf(one.key()), Keys.idOf(one.key())),
        event == null ? null : Dot.parse(event),
        one.waiting(),
        Instant.ofEpochMilli(one.since()),
        String.valueOf(one.error()));
  }

  @Override
  public boolean retry(EntityKey entity) {
    return control(entity).retry(key(entity));
  }

  @Override
  public CompletionStage<Long> skip(EntityKey entity) {
    return EntityPlacement.staged(() -> control(entity).skip(key(entity)));
  }

  @Override
  public CompletionStage<Long> skipAll(EntityKey entity) {
    return EntityPlacement.staged(() -> control(entity).skipAll(key(entity)));
  }

  private static String key(EntityKey entity) {
    return Keys.key(entity.type(), entity.id());
  }
}
