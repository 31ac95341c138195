package dev.converge.node.access;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of the groups in one opening of a partition, for the workers that follow them.
 * Thread-safe.
 */
final class GroupLog {
  /** The most names that are kept. A worker that has missed more assumes that all have changed. */
  private static final int MOST_NAMES = 5_000;

  /**
   * A position in a log.
   *
   * @param index differs for each file of each opening; 0 for none
   */
  record Token(long index, long number) {
    static final Token NONE = new Token(0, 0);
  }

  /**
   * The changes up to a token.
   *
   * @param changes null if anything may have changed
   */
  record Page(Token token, @Nullable GroupChanges changes) {}

  private final long id = ThreadLocalRandom.current().nextLong(1, 1L << 62);
  private final GroupNotifier notifier;
  private final Deque<GroupChanges> latest = new ArrayDeque<>();
  private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
  private long number;
  private int names;

  GroupLog(Executor executor) {
    this.notifier = new GroupNotifier(executor);
    notifier.onChange(this::add);
  }

  /** Returns what the partition's index has to report to. */
  GroupNotifier notifier() {
    return notifier;
  }

  /** Returns {@link Token#index}. */
  long index() {
    return id + notifier.openings();
  }

  /** Returns a number that changes with any grant, and that no other opening has. */
  long grantsVersion() {
    return id + notifier.grantsVersion();
  }

  private synchronized void add(GroupChanges changes) {
    if (size(changes) == 0) {
      return;
    }
    number++;
    latest.add(changes);
    names += size(changes);
    while (names > MOST_NAMES) {
      names -= size(latest.remove());
    }
    wake();
  }

  private static int size(GroupChanges changes) {
    return changes.groups().size() + changes.users().size() + changes.departed().size();
  }

  /** Ends the waits. */
  synchronized void wake() {
    waiting.forEach(notifier::complete);
    waiting.clear();
  }

  /** Completes when there are changes after a token. The caller may complete it earlier. */
  synchronized CompletableFuture<Boolean> next(Token token) {
    notifier.expectWaiter();
    if (!token.equals(new Token(index(), number))) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> changed = new CompletableFuture<>();
    waiting.removeIf(CompletableFuture::isDone);
    waiting.add(changed);
    return changed;
  }

  synchronized Page after(Token token) {
    Token present = new Token(index(), number);
    long missed = number - token.number();
    if (token.index() != present.index() || missed > latest.size()) {
      return new Page(present, null);
    }
    GroupChanges all = new GroupChanges();
    Iterator<GroupChanges> newestFirst = latest.descendingIterator();
    for (long i = 0; i < missed; i++) {
      GroupChanges one = newestFirst.next();
      all.groups().addAll(one.groups());
      all.users().addAll(one.users());
      all.departed().addAll(one.departed());
    }
    return new Page(present, all);
  }
}
