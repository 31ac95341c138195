package dev.converge.engine.internal.fold;

import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.RepeatedEvent;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies consecutive events whose outcomes are known to the state before them. It needs neither
 * the resolver nor earlier events. Single-threaded; internal to a node.
 */
public final class Reapplication<S, E> {
  private final EntityModel<S, E> model;
  private final Caller<S, E> user;
  private final DuplicateEvents repeated;
  private final Lineage<S, E> state;

  /** Continues a lineage, with the {@link #duplicatesFor duplicates for} the events that follow. */
  public Reapplication(
      EntityModel<S, E> model,
      FoldOptions options,
      Lineage<S, E> start,
      List<RepeatedEvent> duplicates) {
    this.model = model;
    this.user = new Caller<>(model, options);
    this.state = start;
    this.repeated = new DuplicateEvents(!model.commutes());
    duplicates.forEach(one -> repeated.put(one.dot(), one.counted()));
  }

  /** Returns the duplicates that one of these events has seen without their original. */
  public static <E> List<RepeatedEvent> duplicatesFor(
      IndexedFold<?, E> fold, List<Folded<E>> events) {
    Set<RepeatedEvent> found = new LinkedHashSet<>();
    events.forEach(one -> fold.repeated().addSeenAlone(one.event().context(), found));
    return new ArrayList<>(found);
  }

  /** Returns an action that applies these events, the first of which has the given index. */
  static <S, E> Consumer<Lineage<S, E>> of(
      EntityModel<S, E> model,
      FoldOptions options,
      List<Folded<E>> events,
      long first,
      List<RepeatedEvent> duplicates) {
    return lineage -> {
      Reapplication<S, E> again = new Reapplication<>(model, options, lineage, duplicates);
      for (int i = 0; i < events.size(); i++) {
        again.apply(events.get(i), first + i);
      }
    };
  }

  /**
   * Applies the next event.
   *
   * @param index the number of events before it
   * @throws FoldException if the event handler throws
   */
  public void apply(Folded<E> outcome, long index) {
    Optional<E> effect = outcome.effect();
    if (!effect.isPresent()) {
      return;
    }
    ReplicatedEvent<E> event = outcome.event();
    user.apply(
        state,
        effect.get(),
        () ->
            new EventContext(
                repeated.seenBy(event),
                outcome.decision(),
                repeated.countedBy(event),
                outcome::concurrentWith,
                () -> EventContext.isConcurrent(model, event, index)));
  }
}
