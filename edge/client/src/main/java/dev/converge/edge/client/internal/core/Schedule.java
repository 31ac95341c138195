package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.internal.value.Moment;

/**
 * Alternates uploads and downloads on a connection, so that neither starves the other.
 *
 * @param horizon the sync in progress ends once the writes below this number are sent
 * @param fetchAt when states are next fetched during an upload, by the monotonic clock
 * @param isInterim whether the last request for states interrupted an upload
 * @param isRequested whether the application has asked for the sync in progress
 * @param isRepeated whether it has asked too late for that one, so that another has to follow
 * @param disconnects how many uploads in a row have lost their connection
 */
record Schedule(
    long horizon,
    long fetchAt,
    boolean isInterim,
    boolean isRequested,
    boolean isRepeated,
    int disconnects) {
  static final Schedule NONE = new Schedule(0, 0, false, false, false, 0);

  /** The longest that an upload keeps states waiting, in milliseconds, plus one round trip. */
  private static final long UPLOAD_SLICE = 2_000;

  /** After so many failed uploads a session fetches states first. */
  private static final int MAX_DISCONNECTS = 4;

  Schedule started(long nextSeq, Moment now) {
    boolean fetchesFirst = disconnects >= MAX_DISCONNECTS;
    return new Schedule(
        nextSeq,
        now.steady() + (fetchesFirst ? 0 : UPLOAD_SLICE),
        false,
        isRequested,
        isRepeated,
        fetchesFirst ? 0 : disconnects);
  }

  Schedule horizon(long nextSeq) {
    return new Schedule(nextSeq, fetchAt, isInterim, isRequested, isRepeated, disconnects);
  }

  Schedule fetching(boolean interim) {
    return new Schedule(horizon, fetchAt, interim, isRequested, isRepeated, disconnects);
  }

  Schedule fetched(Moment now) {
    return new Schedule(
        horizon, now.steady() + UPLOAD_SLICE, isInterim, isRequested, isRepeated, disconnects);
  }

  Schedule requested(boolean isInTime) {
    return new Schedule(
        horizon, fetchAt, isInterim, isRequested || isInTime, isRepeated || !isInTime, disconnects);
  }

  Schedule ended() {
    return new Schedule(horizon, fetchAt, false, isRepeated, false, disconnects);
  }

  Schedule disconnects(int count) {
    return new Schedule(horizon, fetchAt, isInterim, isRequested, isRepeated, count);
  }
}
