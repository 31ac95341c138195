package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A compact record of {@linkplain OriginId#author numbered} requests that have taken effect and
 * that no future event can duplicate. Only their numbers are kept, so that a retry is still
 * recognized. The record is consulted before a request is executed, never by the fold itself.
 *
 * <p>Immutable and thread-safe. Each range of numbers uses 32 bytes.
 */
public final class NumberedRequests {
  /** No requests. */
  public static final NumberedRequests NONE =
      new NumberedRequests(VersionVector.empty(), new long[0]);

  /** The number of array elements per range in {@link #ranges}. */
  public static final int WIDTH = 4;

  private static final long HOUR = 3_600_000;
  private static final Comparator<long[]> BY_PLACE =
      (a, b) -> a[0] != b[0] ? Long.compare(a[0], b[0]) : Long.compare(a[1], b[1]);

  private final VersionVector events;
  private final long[] ranges;

  private NumberedRequests(VersionVector events, long[] ranges) {
    this.events = events;
    this.ranges = ranges;
  }

  /**
   * Restores an instance from {@link #events} and {@link #ranges}, taking ownership of the array.
   *
   * @throws IllegalArgumentException if the ranges are malformed or not sorted
   */
  public static NumberedRequests of(VersionVector events, long[] ranges) {
    boolean isWhole = ranges.length % WIDTH == 0;
    for (int i = 0; isWhole && i < ranges.length; i += WIDTH) {
      boolean isApart =
          i == 0 || ranges[i - WIDTH] < ranges[i] || ranges[i - 2] < ranges[i + 1] - 1;
      boolean isSorted = i == 0 || ranges[i - WIDTH] <= ranges[i];
      isWhole = isApart && isSorted && ranges[i + 1] >= 1 && ranges[i + 2] >= ranges[i + 1];
    }
    if (!isWhole) {
      throw new IllegalArgumentException("invalid ranges of numbered requests");
    }
    return new NumberedRequests(events, ranges);
  }

  /** Returns each replica's last event that took effect for one of these requests. */
  public VersionVector events() {
    return events;
  }

  /**
   * Returns four numbers for each range, in order: the {@linkplain EventFields#hashOf hash} of the
   * author's name, the first and last request number, and an upper bound on the time of the newest
   * event, in hours since 1970. No two ranges touch. The array must not be modified.
   */
  public long[] ranges() {
    return ranges;
  }

  /** Returns the number of requests. O(ranges). */
  public long size() {
    long size = 0;
    for (int i = 0; i < ranges.length; i += WIDTH) {
      size += ranges[i + 2] - ranges[i + 1] + 1;
    }
    return size;
  }

  /**
   * Returns dots whose presence implies the request's counted event; empty if the request is
   * unknown. O(log ranges).
   */
  List<Dot> find(OriginId request) {
    String name = ranges.length == 0 ? null : request.author();
    if (name == null || !contains(hash(name), request.numberByAuthor())) {
      return List.of();
    }
    List<Dot> found = new ArrayList<>();
    events.forEach((replica, sequence) -> found.add(new Dot(replica, sequence)));
    return found;
  }

  private boolean contains(long author, long number) {
    int low = 0;
    int high = ranges.length / WIDTH;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int at = middle * WIDTH;
      if (ranges[at] < author || (ranges[at] == author && ranges[at + 2] < number)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    int at = low * WIDTH;
    return at < ranges.length && ranges[at] == author && ranges[at + 1] <= number;
  }

  private static long hash(String author) {
    return EventFields.hashOf(author.getBytes(StandardCharsets.UTF_8));
  }

  /** Adds the counted events of numbered requests. O(ranges). */
  NumberedRequests with(Collection<CountedRequest> counted) {
    VersionVector all = events;
    List<long[]> added = new ArrayList<>(counted.size());
    for (CountedRequest one : counted) {
      OriginId request = one.id().request();
      String author = request.author();
      if (author == null) {
        throw new IllegalArgumentException("the request " + request + " is not numbered");
      }
      long number = request.numberByAuthor();
      added.add(new long[] {hash(author), number, number, one.time().millis() / HOUR + 1});
      Dot dot = one.dot();
      all = all.contains(dot) ? all : all.with(dot.replica(), dot.sequence());
    }
    added.sort(BY_PLACE);
    long[] merged = new long[ranges.length + added.size() * WIDTH];
    int end = 0;
    int next = 0;
    for (int i = 0; i < ranges.length; i += WIDTH) {
      long[] range = Arrays.copyOfRange(ranges, i, i + WIDTH);
      while (next < added.size() && BY_PLACE.compare(added.get(next), range) < 0) {
        end = append(merged, end, added.get(next++));
      }
      end = append(merged, end, range);
    }
    while (next < added.size()) {
      end = append(merged, end, added.get(next++));
    }
    return new NumberedRequests(all, Arrays.copyOf(merged, end));
  }

  /** Puts a range behind the others, or into the last if it touches that; gives the new end. */
  private static int append(long[] to, int end, long[] range) {
    int last = end - WIDTH;
    if (last >= 0 && to[last] == range[0] && to[last + 2] >= range[1] - 1) {
      to[last + 2] = Math.max(to[last + 2], range[2]);
      to[last + 3] = Math.max(to[last + 3], range[3]);
      return end;
    }
    System.arraycopy(range, 0, to, end, WIDTH);
    return end + WIDTH;
  }

  /** Drops ranges older than {@code remembered}. O(ranges). */
  NumberedRequests since(HybridTimestamp now, long remembered) {
    long[] left = new long[ranges.length];
    int end = 0;
    for (int i = 0; i < ranges.length; i += WIDTH) {
      if (now.millis() - ranges[i + 3] * HOUR <= remembered) {
        System.arraycopy(ranges, i, left, end, WIDTH);
        end += WIDTH;
      }
    }
    if (end == ranges.length) {
      return this;
    }
    return end == 0 ? NONE : new NumberedRequests(events, Arrays.copyOf(left, end));
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof NumberedRequests other
        && events.equals(other.events)
        && Arrays.equals(ranges, other.ranges);
  }

  @Override
  public int hashCode() {
    return 31 * events.hashCode() + Arrays.hashCode(ranges);
  }

  @Override
  public String toString() {
    return size() + " requests in " + ranges.length / WIDTH + " ranges";
  }
}
