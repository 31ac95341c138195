package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Judged;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** An event in the fold, with what is known of it so far. Ordered by the total order. */
final class Entry<S, E> implements Comparable<Entry<S, E>> {
  private static final long[] NOTHING = {};

  final ReplicatedEvent<E> event;
  final long sequence;

  /** The packed form of its time. */
  final long time;

  /** The event with all that its author had seen, also of events that had been repeated. */
  private ReplicatedEvent<E> seeing;

  private boolean hasCloud;

  /** Unmodifiable. Empty until the entry is in the conflict index; so are the next three. */
  SortedSet<String> keys = Collections.emptySortedSet();

  Set<String> kinds = Set.of();

  /** The index entries of the conflict keys, in the same order. */
  List<ConflictIndex.Touched<S, E>> touched = List.of();

  /** The context's vector, indexed by the replica numbers of the conflict index. */
  long[] seen = NOTHING;

  /** True if the index counts this as a rival of later events. */
  boolean counted;

  /** The event that counts in place of this one, or null; set by the request index. */
  @Nullable Dot insteadOf;

  /** True for a linearizable event that has {@linkplain Executions lost}, or is not judged yet. */
  boolean isLost;

  /** The resolution as written, if the event is a human decision. */
  @Nullable Resolution said;

  /** The resolution with duplicate events replaced by those that count. */
  @Nullable Resolution resolution;

  /** True if the entry must be judged, whatever else has changed. */
  boolean toJudge;

  /** True if the resolver was asked, which may answer otherwise when the state has changed. */
  boolean asked;

  /** True if user code or an escalation has used the list of all its rivals. */
  boolean listsRivals;

  /** The resolver's look-ups for its decision, if it read nothing else. */
  @Nullable Lookup<S, E> lookups;

  /** Why the entry's command is set aside, while it is in memory; null if it is not. */
  @Nullable FoldException misfit;

  /** True if the entry has no effect because events of its command are missing. */
  boolean isIncomplete;

  /** Its conflict by the rule of {@link MissedFirings}; null if it has none. */
  Decision.@Nullable Escalate<E> missedFiring;

  /** True if the entry is a valid resolution, even one that dismisses an event and is discarded. */
  boolean settles;

  /** Null until judged for the first time. */
  private @Nullable Decision<E> decision;

  private @Nullable Dot duplicateOf;

  /** The state after this entry, where a checkpoint stands. */
  @Nullable S checkpoint;

  Entry(ReplicatedEvent<E> event) {
    this.event = event;
    this.sequence = event.dot().sequence();
    this.time = event.time().packed();
    this.seeing = event;
    this.isLost = event.fields().isLinearizable();
    this.hasCloud = !event.context().cloud().isEmpty();
  }

  /** Creates an entry that is already judged. */
  Entry(Judged<E> judged) {
    this(judged.event());
    decide(judged.decision(), judged.duplicateOf());
  }

  /** Returns the event with all that its author had seen. */
  ReplicatedEvent<E> seeing() {
    return seeing;
  }

  /** Sets what the event's author had seen; true if that is different. */
  boolean see(ReplicatedEvent<E> now) {
    if (now.context().equals(seeing.context())) {
      return false;
    }
    seeing = now;
    hasCloud = now != event || !now.context().cloud().isEmpty();
    return true;
  }

  boolean isFresh() {
    return decision == null;
  }

  Decision<E> decision() {
    return Objects.requireNonNull(decision, "the decision was read before the event was resolved");
  }

  @Nullable Dot duplicateOf() {
    return duplicateOf;
  }

  /** Sets what was decided; true if that is new or different. */
  boolean decide(Decision<E> decision, @Nullable Dot duplicateOf) {
    boolean changed =
        !decision.equals(this.decision) || !Objects.equals(duplicateOf, this.duplicateOf);
    if (changed) { // else the object stays as well, by which others know that nothing has changed
      this.decision = decision;
      this.duplicateOf = duplicateOf;
    }
    return changed;
  }

  /**
   * Returns whether concurrent events can affect this one: it has conflict keys or decides a
   * conflict.
   */
  boolean meetsOthers() {
    return !keys.isEmpty() || resolution != null;
  }

  Judged<E> judged() {
    return new Judged<>(event, decision(), duplicateOf);
  }

  /** Returns whether later events meet this one as a rival. */
  boolean counts(boolean seesDiscarded) {
    return duplicateOf == null && Executions.counts(event, decision, seesDiscarded);
  }

  /** Returns whether this is a human decision that stands. */
  boolean stands() {
    return resolution != null && duplicateOf == null && settles;
  }

  boolean isSetAside() {
    return misfit != null;
  }

  /** Returns whether the sides of its conflict are the events of its command. */
  boolean isConflictOfCommand() {
    return isSetAside() || missedFiring != null;
  }

  /** Returns why it is handed to a person; it must be. */
  Decision.Escalate<E> escalation() {
    return missedFiring != null ? missedFiring : (Decision.Escalate<E>) decision();
  }

  /** Returns the last dot of a replica that the context's vector covers. */
  long seen(int replica) {
    return replica < seen.length ? seen[replica] : 0;
  }

  /** Returns whether the event's author had seen {@code other}, beyond the context's vector. */
  boolean isKnownByCloud(Entry<S, E> other) {
    return hasCloud && seeing.context().contains(other.event.dot());
  }

  @Override
  public int compareTo(Entry<S, E> other) {
    int byTime = Long.compare(time, other.time);
    return byTime != 0 ? byTime : event.dot().compareTo(other.event.dot());
  }

  // Identity is equality: one entry per dot in one fold, and compareTo agrees.
  @Override
  public boolean equals(@Nullable Object o) {
    return this == o;
  }

  @Override
  public int hashCode() {
    return event.dot().hashCode();
  }
}
