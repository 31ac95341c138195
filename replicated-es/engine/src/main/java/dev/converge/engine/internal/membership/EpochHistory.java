package dev.converge.engine.internal.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive decisions, and what remains of the earlier ones. Immutable and thread-safe.
 *
 * @param checkpoint the state before the first of the decisions; null if the reader knows it
 */
public record EpochHistory(@Nullable RosterState checkpoint, List<Decision> decisions) {
  public static final EpochHistory NONE = new EpochHistory(null, List.of());

  public EpochHistory {
    decisions = List.copyOf(decisions);
  }

  /** Returns a history of changes that release no member. */
  public static EpochHistory of(List<EpochChange> changes) {
    return new EpochHistory(null, changes.stream().map(Decision::of).collect(Collectors.toList()));
  }

  /** Returns the changes after the checkpoint. Only the {@link Roster} knows of all. */
  public List<EpochChange> changes() {
    return decisions.stream().map(Decision::change).collect(Collectors.toList());
  }

  /** Returns the last epoch. */
  public long epoch() {
    if (decisions.isEmpty()) {
      return checkpoint == null ? 0 : checkpoint.epoch();
    }
    return decisions.get(decisions.size() - 1).epoch();
  }

  /** Returns the roster before the first decision of a complete history. */
  public Roster start(ReplicaSet first) {
    return checkpoint == null ? Roster.of(first) : Roster.of(checkpoint);
  }

  /** Returns the decision that began an epoch; null if it is not kept. */
  @Nullable Decision decisionOf(long epoch) {
    long index = decisions.size() - 1 - (epoch() - epoch);
    return index < 0 || index >= decisions.size() ? null : decisions.get((int) index);
  }

  /** Returns what a node in an earlier epoch lacks. */
  EpochHistory since(long epoch) {
    long known = decisions.size() - (epoch() - Math.max(0, epoch));
    return known < 0
        ? this
        : new EpochHistory(null, decisions.subList((int) known, decisions.size()));
  }

  EpochHistory with(Decision next) {
    List<Decision> more = new ArrayList<>(decisions);
    more.add(next);
    return new EpochHistory(checkpoint, more);
  }

  /** Returns a history with a checkpoint in place of all but the last decisions. */
  EpochHistory keeping(int count, ReplicaSet first) {
    int dropped = Math.max(0, decisions.size() - count);
    RosterState state = checkpoint == null ? RosterState.of(first) : checkpoint;
    for (Decision decision : decisions.subList(0, dropped)) {
      state = state.after(decision);
    }
    return new EpochHistory(state, decisions.subList(dropped, decisions.size()));
  }
}
