package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.FoldException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides the outcomes of one command's entries and applies them: the step that a fold repeats. */
final class Judge<S, E> {
  private final Caller<S, E> user;
  private final ConflictIndex<S, E> conflicts;
  private final Resolutions<S, E> resolutions;
  private final DuplicateEvents repeated;
  private final OriginIndex<S, E> origins;
  private final boolean readsState;
  private final Predicate<Entry<S, E>> isConcurrent;
  private final Consumer<Entry<S, E>> onLostChanged;

  /** The events that an earlier fold of the same events has set aside. */
  final Map<Dot, FoldException> knownMisfits = new HashMap<>();

  private boolean readsConcurrency;
  private long applied;
  private long judged;

  Judge(
      Caller<S, E> user,
      ConflictIndex<S, E> conflicts,
      Resolutions<S, E> resolutions,
      DuplicateEvents repeated,
      OriginIndex<S, E> origins,
      Predicate<Entry<S, E>> isConcurrent,
      Consumer<Entry<S, E>> onLostChanged) {
    this.onLostChanged = onLostChanged;
    this.isConcurrent = isConcurrent;
    this.user = user;
    this.conflicts = conflicts;
    this.resolutions = resolutions;
    this.repeated = repeated;
    this.origins = origins;
    this.readsState = user.resolver().readsState();
  }

  /** Asks what a new entry touches and says, and puts it where others find it. */
  void index(Entry<S, E> entry) {
    entry.keys = user.keys(entry.event);
    entry.kinds = entry.keys.isEmpty() ? Set.of() : user.kinds(entry.event);
    entry.said = user.resolution(entry.event);
    conflicts.add(entry);
    if (entry.said != null) {
      resolutions.add(entry, repeated.said(entry.said, entry.event));
    }
  }

  /**
   * Works like {@link #index}, for a judged entry that was released and is kept only as a rival.
   */
  void indexSettled(Entry<S, E> entry) {
    entry.keys = user.keys(entry.event);
    entry.kinds = entry.keys.isEmpty() ? Set.of() : user.kinds(entry.event);
    conflicts.addSettled(entry);
  }

  /**
   * Returns whether a new event has conflict keys or is a human decision; true if user code throws.
   */
  boolean meetsOthers(ReplicatedEvent<E> event) {
    try {
      return !user.keys(event).isEmpty() || user.resolution(event) != null;
    } catch (FoldException e) {
      return true;
    }
  }

  /** Returns whether an entry may be judged otherwise than before. */
  private boolean mayDiffer(Entry<S, E> entry) {
    return entry.toJudge
        || entry.isSetAside()
        || entry.isIncomplete
        || SetAside.followsRuling(entry.event)
        || (entry.asked && readsState)
        || entry.resolution != null
        || conflicts.mayHaveChanged(entry);
  }

  /**
   * Decides about the entries of a command where that may be necessary, and applies them or sets
   * them all aside.
   *
   * @return false if the lineage must not be used again, because user code threw
   * @throws FoldException if user code failed, and the entries cannot be set aside
   */
  boolean step(List<Entry<S, E>> command, Lineage<S, E> lineage) {
    Entry<S, E> first = command.get(0);
    Entry<S, E> last = command.get(command.size() - 1);
    if (!user.model().commutes() && !Commands.isComplete(first.event, last.event)) {
      withhold(command, null);
      return true;
    }
    FoldException known = knownMisfits.isEmpty() ? null : knownMisfits.get(first.event.dot());
    if (known != null) {
      withhold(command, known);
      return true;
    }
    for (int i = 0; i < command.size(); i++) {
      Entry<S, E> entry = command.get(i);
      try {
        if (entry.isFresh() || mayDiffer(entry)) {
          judge(entry, first, lineage);
        }
        apply(entry, lineage);
      } catch (FoldException e) {
        SetAside.requireExplained(
            e,
            user.model(),
            entry.event,
            () -> isConcurrent.test(entry) || conflicts.hasRival(entry.touched, null, entry));
        withhold(command, e);
        return false;
      }
    }
    return true;
  }

  /** Takes the effect from a command that does not fit or, without a failure, is incomplete. */
  private void withhold(List<Entry<S, E>> command, @Nullable FoldException misfit) {
    Decision<E> decision = misfit == null ? Commands.incomplete() : SetAside.after(misfit);
    for (Entry<S, E> entry : command) {
      var unused = lost(entry); // decides whether it counts for its request
      entry.misfit = misfit;
      entry.isIncomplete = misfit == null;
      entry.settles = false;
      entry.lookups = null;
      decide(entry, decision, entry.insteadOf);
    }
  }

  /** Decides about an entry, all before it being decided; {@code first} begins its command. */
  void judge(Entry<S, E> entry, Entry<S, E> first, Lineage<S, E> before) {
    Decision<E> lost = lost(entry);
    Dot duplicateOf = entry.insteadOf;
    boolean hasRival = false;
    if (duplicateOf == null && entry.lookups != null) {
      Lookup.Again again = entry.lookups.check(entry, conflicts);
      if (again == Lookup.Again.SAME) {
        list(entry);
        return;
      }
      hasRival = again == Lookup.Again.OTHER;
    }
    Decision<E> decision;
    entry.asked = false;
    entry.lookups = null;
    entry.misfit = null;
    entry.isIncomplete = false;
    entry.settles = false;
    if (lost != null) {
      decision = lost;
    } else if (duplicateOf != null) {
      decision = NaiveFold.duplicate(entry.event, duplicateOf);
    } else if (entry != first && SetAside.followsRuling(entry.event)) {
      decision = first.decision();
    } else if (entry.said != null) {
      Decision<E> onResolution =
          NaiveFold.unlessSuperseded(
              resolutions.judge(entry, repeated.said(entry.said, entry.event)),
              new IndexedConflict<>(before.keep(), entry, conflicts, new Lookup.Notes<>()));
      entry.settles = onResolution instanceof Decision.Apply;
      decision = SetAside.unlessDismissal(onResolution, entry.event);
    } else if (hasRival || conflicts.hasRival(entry.touched, null, entry)) {
      judged++;
      entry.asked = true;
      Lookup.Notes<S, E> notes = new Lookup.Notes<>();
      S state = readsState ? before.keep() : null;
      decision =
          user.decide(entry.event, () -> new IndexedConflict<>(state, entry, conflicts, notes));
      entry.lookups = readsState ? null : notes.taken();
    } else {
      decision = SetAside.withoutConflict(entry.event);
    }
    if (decision instanceof Decision.Escalate<E>) {
      conflicts.requireAll(entry.touched, null, entry); // they are the sides of the conflict
    }
    decide(entry, decision, duplicateOf);
  }

  private void decide(Entry<S, E> entry, Decision<E> decision, @Nullable Dot duplicateOf) {
    if (entry.decide(decision, duplicateOf)) {
      conflicts.decided(entry);
    }
    list(entry);
  }

  /** Lists a decided entry among the conflicts, or removes it from them. */
  private void list(Entry<S, E> entry) {
    entry.missedFiring =
        MissedFirings.isChecked(entry.event) && entry.duplicateOf() == null && !entry.isIncomplete
            ? MissedFirings.conflict(
                user.model(), entry.seeing(), entry.decision(), origins.firings())
            : null;
    resolutions.judged(entry);
  }

  /** Returns the decision on an entry if it is linearizable and has lost; otherwise null. */
  private @Nullable Decision<E> lost(Entry<S, E> entry) {
    if (!entry.event.fields().isLinearizable()) {
      return null;
    }
    user.requireOrdered(entry.event);
    Entry<S, E> missed = conflicts.earliest(entry.touched, null, entry);
    Decision<E> lost = Executions.lost(entry.event, missed == null ? null : missed.event.dot());
    if (entry.isLost != (lost != null)) {
      entry.isLost = lost != null;
      onLostChanged.accept(entry);
    }
    return lost;
  }

  /** Applies an entry that is decided. */
  void apply(Entry<S, E> entry, Lineage<S, E> lineage) {
    Optional<E> effect = entry.decision().effectOf(entry.event.payload());
    if (!effect.isPresent()) {
      return;
    }
    applied++;
    user.apply(
        lineage,
        effect.get(),
        () ->
            new EventContext(
                entry.seeing(),
                entry.decision(),
                repeated.countedBy(entry.event),
                () -> allRivals(entry),
                () -> {
                  readsConcurrency = true;
                  return isConcurrent.test(entry);
                }));
  }

  private List<Dot> allRivals(Entry<S, E> entry) {
    conflicts.requireAll(entry.touched, null, entry);
    return concurrentWith(entry);
  }

  /** Returns the dots of an entry's rivals, except for {@linkplain Eviction omitted} ones. */
  List<Dot> concurrentWith(Entry<S, E> entry) {
    return entry.duplicateOf() != null || entry.isSetAside() ? List.of() : conflicts.dots(entry);
  }

  /** Calls of the handler so far. */
  long applied() {
    return applied;
  }

  /** Calls of the resolver so far. */
  long judged() {
    return judged;
  }

  Caller<S, E> user() {
    return user;
  }

  /**
   * Returns whether the handler has called {@link EventContext#concurrent}, which a late event
   * changes for all later ones.
   */
  boolean readsConcurrency() {
    return readsConcurrency;
  }
}
