package dev.converge.edge.client.core;

/**
 * The timeouts, intervals and batch sizes of the sync. Times are in milliseconds.
 *
 * @param firstBackoff the delay after the first failure; it doubles with each further failure
 * @param longestBackoff the maximum backoff delay
 * @param jitter the fraction by which a backoff delay is randomly lengthened or shortened
 * @param every the interval between syncs while the device is idle
 * @param debounce how long a write waits for further writes before a sync starts
 * @param poll how long a gateway may hold a long poll while the device is idle; 0 disables live
 *     updates between syncs
 * @param answer the timeout for a connection attempt or a response
 * @param batch the maximum number of writes per message
 * @param batchSize the maximum total length of the commands in a message, in characters
 * @param maxTries the number of failures caused by a write after which it is no longer retried
 *     automatically
 * @param keepSynced how long completed writes are retained, and can still be reported as lost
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
      new Settings(
          1_000, 30_000, 0.25, 30_000, 1_000, 25_000, 10_000, 500, 1 << 18, 5, 30 * 86_400_000L);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range
   */
  public Settings {
    check(
        firstBackoff >= 1 && longestBackoff >= firstBackoff,
        "the first backoff must be at least 1 ms and must not exceed the longest backoff");
    check(jitter >= 0 && jitter < 1, "jitter must be at least 0 and less than 1");
    check(every >= 1 && answer >= 1, "'every' and 'answer' must be at least 1 ms");
    check(
        debounce >= 0 && poll >= 0 && keepSynced >= 0,
        "debounce, poll and keepSynced must not be negative");
    check(
        batch >= 1 && batchSize >= 1 && maxTries >= 1,
        "batch, batchSize and maxTries must be positive");
  }

  private static void check(boolean isRight, String rule) {
    if (!isRight) {
      throw new IllegalArgumentException(rule);
    }
  }

  /**
   * Returns the delay after a number of consecutive failures: {@code first · 2^(failures-1)},
   * capped at the maximum. Jitter prevents devices that lost the same gateway from reconnecting
   * simultaneously.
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
