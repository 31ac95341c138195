package dev.converge.node.config.internal;

/**
 * The per-caller rate limits of the HTTP API. Immutable.
 *
 * @param rate requests per second, per token, or per client address without a token; 0 for no limit
 * @param burst the number of requests allowed in a burst
 * @param maxStreams the maximum number of concurrent change streams per token
 */
public record RateConfig(int rate, int burst, int maxStreams) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final RateConfig DEFAULT = new RateConfig(0, 100, 100);

  private static final int MOST = 1_000_000;

  /** Reads it from {@code converge.http}. */
  static RateConfig of(Section http) {
    return new RateConfig(
        http.number("rate", 0, MOST, "must be an integer from 0 to 1000000; 0 is no limit"),
        http.number("burst", 1, MOST, "must be an integer from 1 to 1000000"),
        http.number("max-streams-each", 1, MOST, "must be an integer from 1 to 1000000"));
  }
}
