package dev.converge.node.timer;

import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.node.schedule.Times;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The runs of one schedule, whose name is the id. Every node starts a run that is due. The first
 * start in the total order counts, and its reaction is the job. Pure.
 */
final class ScheduleEntity
    extends ReplicatedEntity<ScheduleEntity.Change, ScheduleEntity.Change, ScheduleEntity.Runs> {
  static final EntityType<Change, Change, Runs> TYPE =
      BuiltInTypes.of(
          EntityType.<Change, Change, Runs>of(
                  "converge.schedule", Change.class, _ -> new ScheduleEntity())
              .withStates(Runs.class));

  /** Command and event. */
  sealed interface Change {}

  /** A change that calls the job. */
  sealed interface Work extends Change {}

  /** Records from when new times apply, so that a run is made up for even if it is the first. */
  record Define(String times, Instant since) implements Change {}

  record Start(String times, Instant run, Instant previous) implements Work {}

  /**
   * The entities of one call. They are stored, because a retry could find others.
   *
   * @param next the cursor of the following page; null for the last
   */
  record Page(Instant run, String entityType, List<String> ids, @Nullable String next)
      implements Work {}

  record Finish(Instant run) implements Change {}

  /**
   * The state.
   *
   * @param times the description of the times that were last used
   * @param since no run up to this time starts any more
   * @param hasStarted whether the last event has started a run
   */
  record Runs(
      String times,
      Instant since,
      @Nullable Instant last,
      @Nullable Instant finished,
      boolean hasStarted) {
    /**
     * Returns what a node has to write now.
     *
     * @param deployed when the node was started
     * @param mayDefine true only once for each start, so that nodes with different times settle
     */
    Optional<Change> due(Times own, Instant deployed, Instant now, boolean mayDefine) {
      Instant from = from(own, deployed, now);
      Instant run = own.latest(now);
      if (run.isAfter(from)) {
        return Optional.of(new Start(own.toString(), run, last == null ? from : last));
      }
      return mayDefine && !times.equals(own.toString())
          ? Optional.of(new Define(own.toString(), from))
          : Optional.empty();
    }

    Instant next(Times own, Instant deployed, Instant now) {
      Instant from = from(own, deployed, now);
      Instant latest = own.latest(now);
      return latest.isAfter(from) ? latest : own.next(from);
    }

    /** New times do not apply to the past, and a clock may have been set back since the start. */
    private Instant from(Times own, Instant deployed, Instant now) {
      return times.equals(own.toString())
          ? since
          : later(since, deployed.isAfter(now) ? now : deployed);
    }
  }

  private static Instant later(@Nullable Instant one, Instant other) {
    return one != null && one.isAfter(other) ? one : other;
  }

  @Override
  public Runs emptyState() {
    return new Runs("", Instant.EPOCH, null, null, false);
  }

  @Override
  public Effect<Change> onCommand(Runs state, Change command) {
    return Effect.persist(command);
  }

  @Override
  public Runs onEvent(Runs state, Change event, EventContext context) {
    Runs same = new Runs(state.times(), state.since(), state.last(), state.finished(), false);
    return switch (event) {
      case Define(String times, Instant since) ->
          times.equals(state.times())
              ? same
              : new Runs(times, later(state.since(), since), state.last(), state.finished(), false);
      case Start(String times, Instant run, _) ->
          run.isAfter(state.since()) ? new Runs(times, run, run, state.finished(), true) : same;
      case Page _ -> same;
      case Finish(Instant run) ->
          new Runs(state.times(), state.since(), state.last(), later(state.finished(), run), false);
    };
  }

  @Override
  public boolean usesContext() {
    return false;
  }
}
