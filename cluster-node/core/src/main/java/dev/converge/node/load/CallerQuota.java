package dev.converge.node.load;

import java.util.HashMap;
import java.util.Map;

/**
 * A limit on the heap that callers hold together. Any caller may fill the capacity. A reserve of
 * half as much again serves only callers that hold little, so that one cannot exclude the others.
 * Thread-safe; O(1).
 */
public final class CallerQuota {
  private final long capacity;
  private final Map<String, Long> byCaller = new HashMap<>();
  private long total;

  /** Creates a quota of {@code capacity} bytes, not counting the reserve. */
  public CallerQuota(long capacity) {
    this.capacity = capacity;
  }

  /** Returns the bytes that all callers hold. */
  public synchronized long used() {
    return total;
  }

  /** Returns an empty holding of a caller. */
  public Holding holding(String caller) {
    return new Holding(caller);
  }

  /** The bytes held for one request, stream or connection. Thread-safe. */
  public final class Holding {
    private final String caller;
    private long bytes;
    private boolean isClosed;

    private Holding(String caller) {
      this.caller = caller;
    }

    /**
     * Returns whether more bytes fit. In an empty quota any amount does, so that it can be sent.
     * Nothing fits once the holding is closed, because it would not be counted.
     */
    public boolean hasRoom(long more) {
      synchronized (CallerQuota.this) {
        if (isClosed) {
          return false;
        }
        if (total + more <= capacity || total == 0) {
          return true;
        }
        long ofCaller = byCaller.getOrDefault(caller, 0L);
        return total + more <= capacity + capacity / 2
            && (ofCaller == 0 || total == bytes || ofCaller + more <= capacity / 8);
      }
    }

    /** Adds bytes if they fit; returns whether they did. */
    public boolean tryAdd(long more) {
      synchronized (CallerQuota.this) {
        boolean fits = hasRoom(more);
        if (fits) {
          add(more);
        }
        return fits;
      }
    }

    /** Adds bytes regardless of the limit, or returns them if negative. Ignored once closed. */
    public void add(long more) {
      synchronized (CallerQuota.this) {
        if (more != 0 && !isClosed) {
          bytes += more;
          total += more;
          byCaller.merge(caller, more, (a, b) -> a + b == 0 ? null : a + b);
        }
      }
    }

    public boolean isClosed() {
      synchronized (CallerQuota.this) {
        return isClosed;
      }
    }

    /** Returns all bytes for good. Idempotent. */
    public void close() {
      synchronized (CallerQuota.this) {
        add(-bytes);
        isClosed = true;
      }
    }
  }
}
