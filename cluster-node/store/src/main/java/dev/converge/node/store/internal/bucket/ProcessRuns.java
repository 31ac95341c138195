package dev.converge.node.store.internal.bucket;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import org.jspecify.annotations.Nullable;

/**
 * Operations on a writer's process runs, as recorded in a bucket's causal context. Each run starts
 * its sequence numbers above any that an earlier run can have used, so it never reuses a dot even
 * if it has lost its state. This leaves a gap between runs, which stays open until its numbers are
 * known to be unused; see {@code RestartGapCloser}.
 */
public final class ProcessRuns {
  private ProcessRuns() {}

  /**
   * Adds the start of the run of {@code own} that begins at {@code runStart}; returns {@code
   * context} itself if it has that already.
   */
  public static CausalContext begun(
      CausalContext context, ReplicaId own, long runStart, boolean isSealed) {
    if (runStart == 0 || context.next(own).sequence() > runStart) {
      return context;
    }
    return isSealed && context.vector().next(own).equals(context.next(own))
        ? context.withRange(own, context.vector().get(own) + 1, runStart)
        : context.with(new Dot(own, runStart));
  }

  /**
   * Closes the gap before this process run; returns {@code context} itself if there is no gap, or
   * nothing before it.
   */
  public static CausalContext sealed(CausalContext context, ReplicaId own, long runStart) {
    long seen = context.vector().get(own);
    return seen >= runStart || context.next(own).sequence() == 1
        ? context
        : context.withRange(own, seen + 1, runStart);
  }

  /** Returns whether dots of an earlier process run were seen, and the gap after them is open. */
  public static boolean hasGap(CausalContext context, ReplicaId own, long runStart) {
    return context.vector().get(own) < runStart && context.next(own).sequence() > 1;
  }

  /** Returns the dots seen of {@code replica}, up to {@code last}. */
  public static DotRuns known(CausalContext context, ReplicaId replica, long last) {
    DotRuns[] own = {DotRuns.EMPTY};
    DotRuns.of(context)
        .between(null, new Dot(replica, last))
        .forEachRun((other, from, to) -> {
          if (other.equals(replica)) {
            own[0] = own[0].with(replica, from, to);
          }
        });
    return own[0];
  }

  /**
   * Adds all dots of {@code replica} up to {@code last}, the first of its current process run;
   * returns null unless exactly {@code known} was seen of them.
   */
  public static @Nullable CausalContext closed(
      CausalContext context, ReplicaId replica, long last, DotRuns known) {
    long seen = context.vector().get(replica);
    if (seen >= last) {
      return context;
    }
    return withoutLast(known(context, replica, last), replica, last)
            .equals(withoutLast(known, replica, last))
        ? context.withRange(replica, seen + 1, last)
        : null;
  }

  /**
   * Removes the dot that starts a process run, which only nodes that have seen more of that process
   * run know.
   */
  private static DotRuns withoutLast(DotRuns runs, ReplicaId replica, long last) {
    return runs.between(null, new Dot(replica, last - 1));
  }
}
