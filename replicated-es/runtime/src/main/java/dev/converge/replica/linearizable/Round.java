package dev.converge.replica.linearizable;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityAnswer;
import dev.converge.replica.entity.QueuedCommand;
import dev.converge.replica.entity.command.Attempt;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of a {@link Turn}'s commands that have run one after the other, with no event of
 * another node between them. Pure.
 *
 * @param runs the attempts in their order; at least one
 * @param rowsBefore the lane's count of rows at the start of the first
 */
record Round(List<Run> runs, int rowsBefore) {
  /** An attempt with its tentative outcome, which is a response or a refusal. */
  record Run(
      QueuedCommand command,
      Attempt attempt,
      @Nullable EntityAnswer<Object> answer,
      @Nullable Throwable refusal) {
    boolean hasEvents() {
      return attempt.events() > 0;
    }

    Dot firstEvent() {
      return Objects.requireNonNull(answer).written().get(0);
    }
  }

  Attempt first() {
    return runs.get(0).attempt();
  }

  /** Returns the time of the last event that a command saw or wrote. */
  HybridTimestamp time() {
    return runs.stream()
        .map(it -> it.attempt().time())
        .max(HybridTimestamp::compareTo)
        .orElseThrow();
  }

  /** Returns the first event of each command that has events. */
  List<Dot> firstEvents() {
    return runs.stream().filter(Run::hasEvents).map(Run::firstEvent).toList();
  }

  /** Returns the lane's count of rows if none but the round's own have followed its start. */
  int rowsAfter() {
    return rowsBefore + runs.stream().mapToInt(it -> it.attempt().events()).sum();
  }

  /**
   * Returns the attempts that count: those whose events are applied, and those without events that
   * saw the state immediately before or after such an attempt.
   *
   * @param outcomes gives the final outcome of each of the {@link #firstEvents}, or null
   * @return empty if an outcome is missing
   */
  Optional<List<Run>> confirmedBy(Function<Dot, @Nullable Folded<?>> outcomes) {
    Set<Dot> applied = new HashSet<>();
    Set<VersionVector> finalStates = new HashSet<>();
    for (Run run : runs) {
      if (!run.hasEvents()) {
        continue;
      }
      Folded<?> outcome = outcomes.apply(run.firstEvent());
      if (outcome == null) {
        return Optional.empty();
      } else if (outcome.effect().isPresent()) {
        applied.add(run.firstEvent());
        finalStates.add(run.attempt().seen());
        finalStates.add(run.attempt().left());
      }
    }
    return Optional.of(
        runs.stream()
            .filter(it ->
                it.hasEvents()
                    ? applied.contains(it.firstEvent())
                    : finalStates.contains(it.attempt().seen()))
            .toList());
  }
}
