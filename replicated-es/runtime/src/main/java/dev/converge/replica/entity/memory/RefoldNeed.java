package dev.converge.replica.entity.memory;

import dev.converge.engine.internal.fold.ConflictingEventNeeds;
import dev.converge.engine.internal.fold.Omissions;
import dev.converge.engine.internal.fold.TailNeeded;
import dev.converge.replica.snapshot.EntitySnapshot;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Something that an entity's memory lacks, and that a new fold of its journal must provide.
 *
 * @param needed an event that is ordered before released ones, or has not seen dropped ones
 * @param author an author who has not seen all released events
 * @param conflictingEvents omitted conflicting events that an event needs; not changed once it is
 *     here
 * @param isForDecision whether user code needs those conflicting events, rather than only the
 *     history's display
 */
public record RefoldNeed(
    @Nullable TailNeeded needed,
    AuthorPast.@Nullable Author author,
    @Nullable ConflictingEventNeeds conflictingEvents,
    boolean isForDecision) {
  public static RefoldNeed of(TailNeeded needed) {
    return new RefoldNeed(needed, null, null, false);
  }

  public static RefoldNeed of(AuthorPast.Author author) {
    return new RefoldNeed(null, author, null, false);
  }

  public static RefoldNeed of(ConflictingEventNeeds conflictingEvents, boolean isForDecision) {
    return new RefoldNeed(null, null, conflictingEvents, isForDecision);
  }

  /** Returns the same need for a command that is run again, and whose events get later times. */
  public RefoldNeed forLaterEvents() {
    ConflictingEventNeeds later = new ConflictingEventNeeds();
    later.add(Objects.requireNonNull(conflictingEvents));
    later.extendTo(FoldLimits.END_OF_TIME);
    return of(later, isForDecision);
  }

  /** Returns whether a snapshot is old enough. */
  public boolean isMetBy(EntitySnapshot<?, ?> snapshot) {
    Omissions omissions = snapshot.omissions();
    return (needed == null || needed.isMetBy(snapshot.fold()))
        && (author == null || author.seen().merge(author.floor()).covers(snapshot.covered()))
        && (conflictingEvents == null || omissions == null || conflictingEvents.allows(omissions));
  }
}
