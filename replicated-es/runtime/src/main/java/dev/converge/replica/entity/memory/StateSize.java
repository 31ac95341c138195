package dev.converge.replica.entity.memory;

/**
 * An estimate of a state's heap, from the size of its last snapshot and of the events since.
 * Single-threaded.
 */
public final class StateSize {
  /** The heap of a state for each byte of its snapshot, or of the events that built it. */
  private static final int EXPANSION = 4;

  /** The most that small events add until a snapshot tells whether the state has grown. */
  private static final int MAX_UNMEASURED_BYTES = 256 << 10;

  private long measured;
  private long unmeasured;

  /** Records the size of the snapshot that the fold started from. */
  public void loadedFrom(int snapshotBytes) {
    measured = Math.max(measured, snapshotBytes);
  }

  /** Records the size of a new snapshot. */
  public void measured(int snapshotBytes) {
    measured = snapshotBytes;
    unmeasured = 0;
  }

  void added(int payloadBytes) {
    long sum = Math.min(MAX_UNMEASURED_BYTES, unmeasured + payloadBytes);
    unmeasured = Math.max(sum, Math.max(unmeasured, payloadBytes));
  }

  public long bytes() {
    return EXPANSION * (measured + unmeasured);
  }
}
