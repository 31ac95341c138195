package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Plans the recovery, under a replica's next incarnation, of one entity's events that the replica
 * acknowledged and no member has. Single-threaded, mutable.
 *
 * <p>Each event keeps its origin id, or gets one derived from its dot and content, so it is
 * deduplicated if a crash repeats the recovery. Its context is what its author had seen, as far as
 * that still exists, with the new dots of recovered events.
 */
public final class EventRecoveryPlan {
  private final VersionVector valid;
  private final Map<Dot, Dot> renamed = new HashMap<>();

  /** Whether an event has come back to other events than its author had seen. */
  private boolean hasDiverged;

  /**
   * Creates the plan for one entity.
   *
   * @param valid the entity's dots that the new incarnation holds, from its sponsor
   */
  public EventRecoveryPlan(VersionVector valid) {
    this.valid = valid;
  }

  /** Continues a plan with its {@link #renamed} dots, as far as the new ones are still valid. */
  public EventRecoveryPlan(VersionVector valid, Map<Dot, Dot> earlier) {
    this(valid);
    renamed.putAll(earlier);
    hasDiverged = !earlier.isEmpty();
    renamed.values().removeIf(now -> !valid.contains(now));
  }

  /** Returns the new dot of each event that has come back. */
  public Map<Dot, Dot> renamed() {
    return new HashMap<>(renamed);
  }

  /** Returns the name of the request behind an event, under which it comes back. */
  public static OriginId originOf(ReplicatedEvent<?> event) {
    OriginId origin = event.originId();
    return origin != null ? origin : new OriginId("carried:" + event.dot() + ":" + event.hash());
  }

  /** Returns the event's context, translated to current dots. Costs O(dots beyond what is held). */
  public CausalContext contextOf(ReplicatedEvent<?> event) {
    VersionVector vector = event.context().vector().meet(valid);
    TreeSet<Dot> cloud = new TreeSet<>();
    event
        .context()
        .forEachBeyond(
            CausalContext.of(valid),
            dot -> {
              Dot now = renamed.get(dot);
              if (now != null) {
                cloud.add(now);
              }
            });
    for (Dot dot : event.context().cloud()) {
      if (valid.contains(dot)) {
        cloud.add(dot);
      }
    }
    return CausalContext.of(vector, cloud);
  }

  /**
   * Returns the fields with which an event comes back under {@code self}.
   *
   * <p>A linearizable event of this replica set is void: it was never acknowledged, and a retry of
   * its command may have been refused since. One of another set may have been final there, and is
   * void unless it follows exactly the events that its author had seen, in the same order. Its new
   * context cannot show that, because it omits the events that no member has.
   */
  public EventFields fieldsOf(ReplicatedEvent<?> event, ReplicaId self, boolean isOfAnotherSet) {
    boolean mayApply =
        !event.fields().isLinearizable()
            || (isOfAnotherSet
                && followsAll(event)
                && renamed.values().stream().allMatch(now -> now.replica().equals(self)));
    return mayApply ? event.fields() : event.fields().voided();
  }

  private boolean followsAll(ReplicatedEvent<?> event) {
    return !hasDiverged
        && event.context().vector().covers(valid)
        && event.context().size() == CausalContext.of(valid).size() + renamed.size();
  }

  /** Records the new dot of an event rewritten with {@link #originOf} and {@link #contextOf}. */
  public void cameBack(ReplicatedEvent<?> event, Dot now) {
    hasDiverged = !followsAll(event);
    renamed.put(event.dot(), now);
  }
}
