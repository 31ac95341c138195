package dev.converge.engine.fold;

/**
 * The state while consecutive entries are folded. A mutable state is copied only after it has been
 * kept, because a copy for each event would make the replay of a growing state quadratic.
 */
final class RunningState<S, E> {
  private final Judge<S, E> judge;
  private S state;
  private boolean isShared = true;

  RunningState(Judge<S, E> judge, S start) {
    this.judge = judge;
    this.state = start;
  }

  void judge(Entry<S, E> entry) {
    judge.judge(entry, state);
    isShared |= entry.asked; // a decision may contain a part of the state
  }

  void apply(Entry<S, E> entry) {
    S own = isShared ? judge.user().copy(state) : state;
    state = judge.apply(entry, own);
    isShared = state != own; // it may be a constant, such as the empty state
  }

  /** Returns the state, which later entries will not modify. */
  S keep() {
    isShared = true;
    return state;
  }
}
