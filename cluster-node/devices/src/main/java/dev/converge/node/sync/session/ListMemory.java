package dev.converge.node.sync.session;

import dev.converge.pekko.SessionToken;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a session remembers of its lists of changes. A device can forge its cursor, so old states
 * are read only at a position that the session itself has chosen. Thread-safe.
 */
public final class ListMemory {
  /**
   * The start of a list.
   *
   * @param finalTo the final time that its states include
   */
  public record Start(SessionToken upTo, long finalTo) {}

  /** The most responses in a row that are held back, so that one entity cannot stop the others. */
  private static final int MAX_HELD_BACK = 3;

  private Set<String> groups = Set.of();
  private @Nullable Start start;
  private @Nullable SessionToken answered;
  private int heldBack;

  /** Returns the user's groups at the last page. */
  public synchronized Set<String> groups() {
    return groups;
  }

  /** Forgets the start too, since it may be older than the user's right to read. */
  public synchronized void regroup(Set<String> next) {
    groups = Set.copyOf(next);
    start = null;
  }

  /** Returns the start of the list in progress if it is at this position. */
  public synchronized @Nullable Start startAt(SessionToken upTo) {
    return start != null && start.upTo().equals(upTo) ? start : null;
  }

  /**
   * Notes a list that has further pages, for a user who had these groups before it began.
   *
   * @param list null if it is not consistent
   */
  public synchronized void continues(@Nullable Start list, Set<String> ofUser) {
    start = groups.equals(ofUser) ? list : null;
  }

  /**
   * Notes a page with parts of batches, and returns whether to hold it back for another attempt.
   *
   * @param isSplit whether a failed read has left a batch incomplete
   */
  public synchronized boolean holdsBack(boolean isSplit) {
    if (isSplit && heldBack == MAX_HELD_BACK) {
      return false;
    }
    heldBack = isSplit ? heldBack + 1 : 0;
    return isSplit;
  }

  /** Notes that the response to a cursor has states that the device stores all or none. */
  public synchronized void sentTogether(SessionToken from) {
    answered = from;
  }

  /** Returns whether the device may have ignored such states, which patches cannot build on. */
  public synchronized boolean isRepeated(SessionToken from) {
    return from.equals(answered);
  }
}
