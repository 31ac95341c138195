package dev.converge.replica.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides a node's limit among its partitions by max-min fairness: one may use all that the others
 * leave, and under pressure the largest users give way until they are equal. Each user counts its
 * own usage, and keeps to its {@linkplain #allowance allowance}. Thread-safe; reads are lock-free.
 */
public final class SharedAccount {
  private final List<AtomicLong> users = new CopyOnWriteArrayList<>();

  /** Creates an account without users. */
  public SharedAccount() {}

  /** Counts a user's usage from now on. */
  public void join(AtomicLong usage) {
    users.add(usage);
  }

  /** Returns a user's part to the others. */
  public void leave(AtomicLong usage) {
    users.remove(usage);
  }

  /** Returns the usage of all users. O(users). */
  public long total() {
    long total = 0;
    for (AtomicLong user : users) {
      total += user.get();
    }
    return total;
  }

  /**
   * Returns the most that a user may use now: the limit minus the usage of the others, each of
   * which counts for no more than the result. Usually O(users).
   */
  public long allowance(AtomicLong own, long limit) {
    long level = limit / (users.size() + 1);
    while (true) {
      long rest = limit;
      int atLevel = 1;
      for (AtomicLong other : users) {
        long used = other == own ? 0 : other.get();
        if (used <= level) {
          rest -= used;
        } else {
          atLevel++;
        }
      }
      long next = rest / atLevel;
      if (atLevel == 1 || next <= level) {
        return Math.max(level, next);
      }
      level = next;
    }
  }
}
