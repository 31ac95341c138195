package dev.converge.replica.clock;

/**
 * What a peer's wall clock reads at present, extrapolated by the local monotonic clock. All times
 * are in milliseconds.
 *
 * @param low by its last message, so it is low by the transit time
 * @param high by the quickest of its recent messages
 * @param roundTrip what that message may have taken
 * @param age the time since its last message
 */
public record PeerClock(long low, long high, long roundTrip, long age) {
  /** Returns the reading so much later. */
  public PeerClock after(long millis) {
    return new PeerClock(low + millis, high + millis, roundTrip, age + millis);
  }
}
