package dev.converge.replica.entity.storage;

import dev.converge.engine.fold.FoldException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the steps that write or read an entity's snapshots and caches, so that their failure cannot
 * fail a read or a write. It is counted by its {@link FastPath}, and becomes a warning about the
 * entity's type: one for its code, and one for the database. A node has one instance. Thread-safe.
 */
public final class OptionalSteps {
  private static final Logger LOG = Loggers.of(OptionalSteps.class);

  /**
   * A database recovers without a restart, so its warning ends this long after the last failure.
   */
  static final Duration DATABASE_WARNING = Duration.ofMinutes(10);

  /** Failures of an entity's events or of its partition, which others report if they matter. */
  private static final List<Class<? extends Exception>> NOT_OF_THE_STEP =
      List.of(
          UnreadableException.class,
          DamagedRowException.class,
          FoldException.class,
          FencedException.class,
          EntityUnavailableException.class);

  private record Topic(String type, boolean isOfDatabase) {}

  private record Warning(String text, long lastFailure) {}

  private final Map<Topic, Warning> warnings = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;

  public OptionalSteps(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns the result of a step for the entity with this key, or null if it fails. */
  public <T> @Nullable T get(FastPath path, String key, Supplier<@Nullable T> step) {
    try {
      return step.get();
    } catch (Throwable e) {
      failed(path, key, e);
      return null;
    }
  }

  /** Runs a step; returns whether it has succeeded. */
  public boolean run(FastPath path, String key, Runnable step) {
    Supplier<@Nullable Boolean> done =
        () -> {
          step.run();
          return true;
        };
    return get(path, key, done) != null;
  }

  /** Starts a step; the result completes normally however that ends. */
  CompletionStage<Void> start(FastPath path, String key, Supplier<CompletionStage<Void>> step) {
    return CompletableFuture.allOf()
        .thenCompose(_ -> step.get())
        .exceptionallyCompose(error -> {
          failed(path, key, error);
          return CompletableFuture.allOf();
        });
  }

  /** Records the failure of a step that its caller has run. */
  public void failed(FastPath path, String key, Throwable error) {
    path.failed(key, error);
    Throwable cause = Failures.cause(error);
    if (NOT_OF_THE_STEP.stream().anyMatch(type -> type.isInstance(cause))) {
      return;
    }
    warnings.compute(
        new Topic(Keys.typeOf(key), cause instanceof JournalException),
        (topic, last) ->
            new Warning(
                last != null && lasts(topic, last) ? last.text() : announce(path, key, cause),
                nanoTime.getAsLong()));
  }

  private static String announce(FastPath path, String key, Throwable cause) {
    String text =
        ("entity type '%s': cannot %s of %s, and possibly of others. Results stay correct, but"
                + " loads and histories are slower, and events without a snapshot are not"
                + " compacted. Cause: %s")
            .formatted(Keys.typeOf(key), path.action(), Keys.shown(key), cause);
    LOG.warn("{}", text);
    return text;
  }

  private boolean lasts(Topic topic, Warning warning) {
    return !topic.isOfDatabase()
        || nanoTime.getAsLong() - warning.lastFailure() < DATABASE_WARNING.toNanos();
  }

  /** Returns the present warnings. */
  public Stream<String> warnings() {
    return warnings.entrySet().stream()
        .filter(one -> lasts(one.getKey(), one.getValue()))
        .map(one -> one.getValue().text());
  }
}
