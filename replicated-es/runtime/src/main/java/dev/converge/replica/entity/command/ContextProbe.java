package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.fold.CopyingModel;
import dev.converge.engine.internal.fold.Lineage;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.replica.entity.memory.EntityKind;
import java.util.List;

/**
 * Finds out whether events depend on what their author had seen. If they do not, a write from
 * beyond the offline horizon has the same outcome as any other, and need not be held. That keeps
 * logs and tallies working whose types do not declare {@code usesContext}.
 */
final class ContextProbe {
  private ContextProbe() {}

  /**
   * Returns whether one of the events has a conflict key, or folds to another state when its author
   * has seen nothing than when the author has seen everything. Changes nothing.
   */
  static <S, E> boolean matters(
      EntityKind<?, E, S> kind, EntityReplica<S, E> replica, List<E> events, HybridTimestamp time) {
    ConflictResolver<S, E> resolver = kind.model().conflicts();
    S state = replica.state();
    CausalContext all = replica.context();
    CausalContext own = CausalContext.empty();
    Dot dot = replica.vector().next(replica.self());
    for (E event : events) {
      // An opaque state cannot be tried twice, and its results could not be compared.
      if (replica.fold().isOpaque()
          || Lineage.of(kind.model(), state).isOpaque()
          || !resolver.conflictKeys(event).isEmpty()
          || resolver.resolution(event).isPresent()) {
        return true;
      }
      S informed = apply(kind, state, event, dot, time, all, false);
      if (!CopyingModel.areEqual(
          kind.model(), informed, apply(kind, state, event, dot, time, own, true))) {
        return true;
      }
      state = informed;
      all = all.with(dot);
      own = own.with(dot);
      dot = new Dot(dot.replica(), dot.sequence() + 1);
    }
    return Lineage.of(kind.model(), state).isOpaque();
  }

  private static <S, E> S apply(
      EntityKind<?, E, S> kind,
      S state,
      E payload,
      Dot dot,
      HybridTimestamp time,
      CausalContext context,
      boolean isConcurrent) {
    ReplicatedEvent<E> event =
        ReplicatedEvent.of(
            dot,
            time,
            context,
            kind.schema().versionOf(payload),
            null,
            EventFields.NONE.withRevision(kind.type().revision()),
            payload,
            kind.schema().encode(payload));
    return kind.model()
        .apply(state, payload, EventContext.of(event, Decision.apply(), List.of(), isConcurrent));
  }
}
