package dev.converge.replica.hosting;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.entity.internal.StateHash;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.FinalHooks;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.entity.SessionWait;
import dev.converge.replica.entity.StateReader;
import dev.converge.replica.entity.hooks.HookControl;
import dev.converge.replica.entity.hooks.HookProgress;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A partition that is open in this process. */
public record LocalView(PartitionEntities entities) implements PartitionView {
  @Override
  public Supplier<List<String>> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit, boolean withErased) {
    return () -> entities.ids(type, prefix, after, limit, withErased);
  }

  @Override
  public <S> Supplier<Optional<S>> peek(EntityType<?, ?, S> type, String id) {
    return () -> {
      LocalRef.requireConfirmed(entities.log());
      StateReader states = entities.hosting().stateReader();
      StateReader.Reading<S> reading = entities.read(() -> states.read(type, id, () -> true));
      return Optional.ofNullable(reading.state());
    };
  }

  @Override
  public Supplier<Optional<Erasure>> erasure(EntityType<?, ?, ?> type, String id) {
    return () -> entities.read(() -> entities.log().erasure(type.key(id))).map(Erasure::of);
  }

  @Override
  public CompletionStage<Boolean> isErased(EntityType<?, ?, ?> type, String id) {
    return completedFuture(entities.log().isErased(type.key(id)));
  }

  @Override
  public CompletionStage<List<String>> conflicted() {
    return Failures.attempt(() -> {
      LocalRef.requireConfirmed(entities.log());
      return completedFuture(List.copyOf(entities.hosting().conflicted()));
    });
  }

  @Override
  public CompletionStage<HybridTimestamp> finalTime() {
    return completedFuture(entities.hosting().frontier().finalTime());
  }

  @Override
  public CompletionStage<Void> awaitSession(SessionToken token, @Nullable Duration limit) {
    return SessionWait.reach(entities.hosting(), entities.partition(), token, limit);
  }

  @Override
  public CompletionStage<Erasure> erase(
      EntityType<?, ?, ?> type, String id, String reason, RunOptions options) {
    return entities.get(type, id).erase(reason, options);
  }

  @Override
  public CompletionStage<RepairReport> repair(
      EntityType<?, ?, ?> type, String id, @Nullable String node) {
    return entities.repair(type, id, node == null ? entities.node() : node);
  }

  @Override
  public CompletionStage<Optional<StateHash>> stateHash(EntityType<?, ?, ?> type, String id) {
    return entities.care().stateHash(type, id);
  }

  @Override
  public Hooks hooks(List<String> selection) {
    HookControl control = new HookControl(entities.hosting());
    for (String name : selection) {
      control = control.named(name);
    }
    return new LocalHooks(control);
  }

  private record LocalHooks(HookControl control) implements Hooks {
    @Override
    public CompletionStage<List<String>> names() {
      return completedFuture(control.names());
    }

    @Override
    public CompletionStage<Long> waiting() {
      return completedFuture(control.waiting());
    }

    @Override
    public CompletionStage<List<FinalHooks.Failure>> failures() {
      return completedFuture(control.failing().stream().map(LocalHooks::failure).toList());
    }

    private static FinalHooks.Failure failure(HookProgress.Failing one) {
      String event = one.event();
      return new FinalHooks.Failure(
          new EntityKey(Keys.typeOf(one.key()), Keys.idOf(one.key())),
          event == null ? null : Dot.parse(event),
          one.waiting(),
          Instant.ofEpochMilli(one.since()),
          String.valueOf(one.error()));
    }

    @Override
    public CompletionStage<Boolean> retry(String key) {
      return completedFuture(control.retry(key));
    }

    @Override
    public CompletionStage<Long> skip(String key, boolean all) {
      return all ? control.skipAll(key) : control.skip(key);
    }
  }
}
