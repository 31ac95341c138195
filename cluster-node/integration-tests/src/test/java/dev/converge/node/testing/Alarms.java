package dev.converge.node.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.access.Holds;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** An entity type with two timers. It counts every firing, so that a second effect shows. */
public final class Alarms extends ReplicatedEntity<Alarms.Change, Alarms.Change, Alarms.Alarm> {
  public static final Duration WINDOW = Duration.ofDays(1);

  public static final EntityType<Change, Change, Alarm> TYPE =
      EntityType.<Change, Change, Alarm>of("alarm", Alarms::new)
          .withStates()
          .withDeleteEventsOnSnapshot()
          .timer("ring", Alarm::ringsAt, new Ring())
          .timer("warn", Alarm::warnsAt, new Warn());

  public static final Deployment DEPLOYMENT =
      new Deployment(
          Resolver.FIELD_MERGE,
          node ->
              node.serve(TYPE)
                  .host(Holds.TYPE)
                  .settings(ConfigFactory.parseString("converge.timers.takeover-delay = 500ms")));

  public enum Mode {
    RINGS,
    WARNS_FIRST,
    KEEPS_DUE_TIME,
    REJECTS,
    STORES_NOTHING,
    THROWS,
    HAS_NO_DUE_TIME
  }

  public sealed interface Change {}

  /** Sets the alarm to a time in milliseconds, or cancels it with 0. */
  public record Arm(long at, Mode mode) implements Change {}

  public record Ring() implements Change {}

  record Warn() implements Change {}

  public record Touch() implements Change {}

  public record Alarm(long at, Mode mode, int rings, int warnings) {
    Optional<Instant> ringsAt() {
      if (mode == Mode.HAS_NO_DUE_TIME) {
        throw new IllegalStateException("a bug in the due function");
      }
      return at == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(at));
    }

    Optional<Instant> warnsAt() {
      return mode == Mode.WARNS_FIRST && warnings == 0
          ? ringsAt().map(time -> time.minusSeconds(60))
          : Optional.empty();
    }
  }

  @Override
  public Alarm emptyState() {
    return new Alarm(0, Mode.RINGS, 0, 0);
  }

  @Override
  public Effect<Change> onCommand(Alarm state, Change command) {
    if (!(command instanceof Ring)) {
      return Effect.persist(command);
    }
    return switch (state.mode()) {
      case REJECTS -> Effect.refuse("not now");
      case STORES_NOTHING -> Effect.none();
      case THROWS -> throw new IllegalStateException("a bug in the command handler");
      default -> Effect.persist(command);
    };
  }

  @Override
  public Alarm onEvent(Alarm state, Change event, EventContext context) {
    if (event instanceof Arm arm) {
      return new Alarm(arm.at(), arm.mode(), state.rings(), state.warnings());
    }
    if (event instanceof Ring) {
      long at = state.mode() == Mode.KEEPS_DUE_TIME ? state.at() : 0;
      return new Alarm(at, state.mode(), state.rings() + 1, state.warnings());
    }
    return event instanceof Warn
        ? new Alarm(state.at(), state.mode(), state.rings(), state.warnings() + 1)
        : state;
  }

  @Override
  public long rememberRequestsMillis() {
    return WINDOW.toMillis();
  }

  public static EntityAnswer<Alarm> run(ConvergeNode node, String id, Change command) {
    return node.entities().get(TYPE, id).run(command).toCompletableFuture().join();
  }

  public static Alarm state(ConvergeNode node, String id) {
    return node.entities().get(TYPE, id).get().toCompletableFuture().join().state();
  }

  /** Returns the value of a gauge without labels. */
  public static double gauge(ConvergeNode node, String name) {
    return node.metrics().toCompletableFuture().join().stream()
        .filter(metric -> metric.getMetadata().getName().equals(name))
        .flatMap(metric -> ((GaugeSnapshot) metric).getDataPoints().stream())
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  /** Returns the alarms of one kind in a response of {@code /v1/status}. */
  public static List<JsonNode> raised(JsonNode status, String kind) {
    return status
        .path("alarms")
        .valueStream()
        .filter(it -> kind.equals(it.path("kind").asText()))
        .toList();
  }

  /**
   * Returns the number of this type's attempts with an outcome since the node started. Other types
   * do not count, because a rebuilt index retries the timers that other tests have left set.
   */
  public static long attempts(ConvergeNode node, String outcome) {
    return node.metrics().toCompletableFuture().join().stream()
        .filter(metric -> metric.getMetadata().getName().equals("converge_timer_attempts"))
        .flatMap(metric -> ((CounterSnapshot) metric).getDataPoints().stream())
        .filter(point -> TYPE.name().equals(point.getLabels().get("type")))
        .filter(point -> outcome.equals(point.getLabels().get("outcome")))
        .mapToLong(point -> (long) point.getValue())
        .sum();
  }
}
