package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.pekko.entity.HookControl;
import dev.converge.pekko.entity.HookProgress;
import dev.converge.pekko.peer.Keys;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Presents a node's {@link HookControl} in the types of the public API. */
final class NodeHooks implements FinalHooks {
  private final HookControl control;

  NodeHooks(HookControl control) {
    this.control = control;
  }

  @Override
  public long waiting() {
    return control.waiting();
  }

  @Override
  public List<Failure> failures() {
    return control.failing().stream()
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
    return control.retry(key(entity));
  }

  @Override
  public CompletionStage<Long> skip(EntityKey entity) {
    return control.skip(key(entity));
  }

  @Override
  public CompletionStage<Long> skipAll(EntityKey entity) {
    return control.skipAll(key(entity));
  }

  private static String key(EntityKey entity) {
    return Keys.key(entity.type(), entity.id());
  }
}
