package dev.converge.replica.membership.frontier;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * What every replica held at which time, as far back as the offline horizon. It is stored, because
 * a node that restarts more often than the horizon would otherwise never raise its floor.
 * Single-threaded.
 */
public final class StableHistory {
  private static final int FORMAT = 1;

  /** Limits the number of samples; with a horizon of 30 days there is one for each hour. */
  private static final int SAMPLES = 720;

  private record Sample(long millis, VersionVector stable) {}

  private final long horizonMillis;
  private final Deque<Sample> samples = new ArrayDeque<>();

  public StableHistory(Duration horizon) {
    this.horizonMillis = horizon.toMillis();
  }

  /**
   * Records what is stable at a time. A sample may replace its predecessor, which only delays the
   * floor.
   *
   * @return whether the history has changed
   */
  public boolean add(long millis, VersionVector stable) {
    Sample last = samples.peekLast();
    VersionVector before = last == null ? VersionVector.empty() : last.stable();
    if (before.covers(stable)) {
      return false;
    }
    long spacing = Math.max(1, horizonMillis / SAMPLES);
    if (last != null && last.millis() / spacing == millis / spacing) {
      samples.removeLast();
    }
    samples.addLast(new Sample(millis, before.merge(stable)));
    return true;
  }

  /** Returns what has been stable for the whole horizon, and drops the samples before that. */
  public VersionVector beyondHorizon(long now) {
    Sample newest = null;
    while (!samples.isEmpty() && now - samples.getFirst().millis() >= horizonMillis) {
      newest = samples.removeFirst();
    }
    if (newest == null) {
      return VersionVector.empty();
    }
    // It stays until a newer one is due, in case the node stops before it announces the floor.
    samples.addFirst(newest);
    return newest.stable();
  }

  /** Encodes the samples in short form, so expand what {@link #beyondHorizon} returns. */
  public byte[] encode(Lineage lineage) {
    return VersionedWriter.write(
        FORMAT,
        out ->
            out.list(
                samples, (o, one) -> o.number(one.millis()).vector(lineage.shorten(one.stable()))));
  }

  /** Returns whether the samples reach back over the whole horizon. */
  public boolean isComplete(long now) {
    return !samples.isEmpty() && now - samples.getFirst().millis() >= horizonMillis;
  }

  /**
   * Adds those samples that {@link #encode} wrote, here or at another member, which are older than
   * the present ones.
   *
   * @throws dev.converge.entity.internal.types.WireException if the bytes are damaged
   */
  public void load(byte[] bytes) {
    List<Sample> read =
        VersionedReader.read(
            "the stable frontier history",
            FORMAT,
            bytes,
            in -> in.list(one -> new Sample(one.number(), one.vector())));
    for (int i = read.size() - 1; i >= 0; i--) {
      if (samples.isEmpty() || read.get(i).millis() < samples.getFirst().millis()) {
        samples.addFirst(read.get(i));
      }
    }
  }
}
