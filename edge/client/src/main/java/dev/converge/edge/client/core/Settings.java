package dev.converge.edge.client.core;

/**
 * Numbers that the machine goes by. Times are in milliseconds.
 *
 * @param firstBackoff how long to wait after the first failure; doubled after each
 * @param longestBackoff the most
 * @param jitter by which part of itself a back-off is longer or shorter by chance
 * @param every how often to sync when nothing happens
 * @param debounce how long a write waits for others before a sync begins
 * @param poll how long the gateway may wait for something new while the device is idle; 0: nothing
 *     comes between two syncs
 * @param answer how long to wait for an answer, or a connection
 * @param batch the most writes in a message
 * @param batchSize the most characters of all commands in a message
 * @param maxTries how often a write may fail by itself
 * @param keepSynced how long writes are remembered that are done
 */
public record Settings(
    long firstBackoff,
    long longestBackoff,
    double jitter,
    long every,
    long debounce,
    long poll,
    long answer,
    int batch,
    int batchSize,
    int maxTries,
    long keepSynced) {
  /** The defaults, which suit most applications. */
  public static final Settings DEFAULT =
      new Settings(1_000, 30_000, 0.25, 30_000, 1_000, 25_000, 10_000, 500, 1 << 18, 5, 86_400_000);

  /**
   * Checks that the settings are in range.
   *
   * @throws IllegalArgumentException if one is out of its range
   */
  public Settings {
    check(firstBackoff >= 1 && longestBackoff >= firstBackoff, "backoff is 1 ms or longer");
    check(jitter >= 0 && jitter < 1, "jitter is from 0 to below 1");
    check(every >= 1 && answer >= 1, "times to wait are 1 ms or longer");
    check(debounce >= 0 && poll >= 0 && keepSynced >= 0, "times are 0 or longer");
    check(batch >= 1 && batchSize >= 1 && maxTries >= 1, "numbers of writes are 1 or more");
  }

  private static void check(boolean isRight, String rule) {
    if (!isRight) {
      throw new IllegalArgumentException(rule);
    }
  }

  /**
   * Returns the delay after a number of failures: {@code first · 2^(failures-1)} up to the maximum,
   * with jitter so that devices that lost the same gateway do not return at once.
   */
  public long backoff(int failures, double chance) {
    long plain = firstBackoff;
    for (int i = 1; i < failures && plain < longestBackoff; i++) {
      plain *= 2;
    }
    plain = Math.min(plain, longestBackoff);
    return Math.max(1, Math.round(plain * (1 - jitter + 2 * jitter * chance)));
  }
}
