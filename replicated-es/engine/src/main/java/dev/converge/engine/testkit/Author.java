package dev.converge.engine.testkit;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.internal.fold.NaiveFold;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replica that writes the next event of a random history.
 *
 * @param <S> the state type
 */
public final class Author<S> {
  private final Dot dot;
  private final CausalContext context;
  private final Supplier<? extends NaiveFold.Result<S, ?>> folding;
  private NaiveFold.@Nullable Result<S, ?> folded;

  @InternalApi
  public Author(
      Dot dot, CausalContext context, Supplier<? extends NaiveFold.Result<S, ?>> folding) {
    this.dot = dot;
    this.context = context;
    this.folding = folding;
  }

  private NaiveFold.Result<S, ?> folded() {
    if (folded == null) {
      folded = folding.get();
    }
    return folded;
  }

  /** Returns the dot of the event to write. */
  public Dot dot() {
    return dot;
  }

  /** Returns the context that the event will have. */
  public CausalContext context() {
    return context;
  }

  /**
   * Returns the state after the events that the author has observed. The first call costs O(n²).
   */
  public S state() {
    return folded().state();
  }

  /** Returns the conflicts that are open in the author's view. The first call costs O(n²). */
  public List<Escalation> openConflicts() {
    return folded().conflicts();
  }
}
