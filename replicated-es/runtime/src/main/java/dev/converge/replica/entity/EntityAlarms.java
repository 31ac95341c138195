package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.logging.Loggers;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports one entity's conflicts and failing code to the node. Confined to the actor. */
final class EntityAlarms {
  private static final Logger LOG = Loggers.of(EntityAlarms.class);

  private final String key;
  private final EntityHost host;

  /** The last reported failure of the fold; null if it succeeded. */
  private @Nullable FoldException broken;

  /** Whether the entity had conflicts at the last report; null before the first report. */
  private @Nullable Boolean conflicts;

  /** The number of events that were set aside at the last report; -1 before the first. */
  private int setAside = -1;

  EntityAlarms(String key, EntityHost host) {
    this.key = key;
    this.host = host;
  }

  /**
   * Raises the alarm for an entity that its type's code cannot load, and returns the caller's
   * exception. It is one to retry: the request is not at fault, and another node may have other
   * code.
   */
  static RuntimeException codeFailed(String key, EntityHost host, Throwable thrown) {
    RuntimeException failure =
        UserCode.failure("its factory, emptyState, a codec or an upcaster", thrown);
    String message =
        Keys.shown(key)
            + " cannot be loaded: "
            + failure.getMessage()
            + "; fix the code of its entity type";
    if (host.failing(key, message)) {
      LOG.error("{}", message, thrown);
    }
    return new EntityUnavailableException(message, failure);
  }

  /** Raises the alarm for a cause of divergence, once for the type. Any thread may call this. */
  void mayDiverge(String cause) {
    String type = Keys.typeOf(key);
    String finding = "entity type '" + type + "': " + cause;
    if (host.handlerChecks(type).add(finding, Keys.shown(key))) {
      LOG.error("{}. It was first seen in {}", finding, Keys.shown(key));
    }
  }

  /** Reports whether the entity has conflicts, if that has changed. */
  void reportConflicts(LiveEntity<?, ?, ?> live, boolean isRefolding) {
    try {
      // Listed in advance, so that conflicts of deferred events are not lost if the node stops.
      boolean open =
          live.hasConflicts()
              || (live.kind().type().escalates() && isRefolding && live.memory().hasDeferred());
      if (conflicts == null || open != conflicts) {
        conflicts = open;
        host.conflicts(key, open);
      }
      reportSetAside(live, open ? live.setAside() : List.of());
      folded(null);
    } catch (FoldException e) {
      folded(e);
    }
  }

  private void reportSetAside(LiveEntity<?, ?, ?> live, List<Dot> events) {
    if (events.size() != setAside) {
      setAside = events.size();
      if (host.setAside(key, setAside)) {
        // Without the exception's message, which may hold data that an erasure cannot reach here.
        Throwable thrown =
            live.memory()
                .replica()
                .fold()
                .misfit(events.get(0))
                .map(Throwable::getCause)
                .orElse(null);
        LOG.warn(
            "{} has {}{}",
            Keys.shown(key),
            SetAsideAlarm.describe(setAside),
            thrown == null ? "" : ". The first threw " + origin(thrown));
      }
    }
  }

  private static String origin(Throwable thrown) {
    if (MissingCase.is(thrown)) {
      return thrown.toString();
    }
    return thrown.getClass().getName()
        + Arrays.stream(thrown.getStackTrace()).findFirst().map(at -> " at " + at).orElse("");
  }

  /** Reports the result of a load, which replaces any alarm from an earlier one. */
  void loaded(EntityMemory<?, ?> memory) {
    try {
      var unused = memory.replica().state();
      broken = null;
      host.failing(key, null);
    } catch (FoldException e) {
      folded(e);
    }
  }

  /** Raises or clears the alarm for a fold that fails. */
  void folded(@Nullable FoldException failure) {
    if (!Objects.equals(failure, broken)) {
      broken = failure;
      if (host.failing(key, failure == null ? null : String.valueOf(failure.getMessage()))) {
        LOG.error("{} cannot be folded", key, failure);
      }
    }
  }
}
