package dev.converge.node.load;

import java.util.HashMap;
import java.util.Map;

/**
 * A limit on the heap that callers hold together. Any caller may fill the capacity. A reserve of
 * half as much again serves only callers that hold little, so that one cannot exclude the others.
 * Thread-safe; O(1).
 */
public final class CallerQuota {
  /**
   * Messages of up to this size are counted but never refused, so that large ones cannot keep them
   * out. The limits on connections bound their number.
   */
  public static final int SMALL_MESSAGE = 4 << 10;

  /** The estimated heap for each byte of a message: the bytes and their parsed form. */
  private static final int HEAP_PER_BYTE = 3;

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

  /** The bytes held for one message, request, stream or connection. Thread-safe. */
  public final class Holding {
    private final String caller;

    /** Changed under the lock; volatile, so that a request without a body never takes that. */
    private volatile long bytes;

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
          bytes = bytes + more;
          total += more;
          byCaller.merge(caller, more, (a, b) -> a + b == 0 ? null : a + b);
        }
      }
    }

    /**
     * Grows to the heap of a message, of which {@code size} bytes have arrived. A message that is
     * alone always fits, so that none is refused for ever.
     *
     * @return false if there is no room; nothing is held any more then
     */
    public boolean growTo(long size) {
      long heap = Math.min(capacity, size * HEAP_PER_BYTE);
      if (heap <= bytes) {
        return true;
      }
      synchronized (CallerQuota.this) {
        long more = Math.max(0, heap - bytes);
        if (size <= SMALL_MESSAGE || more == 0 || hasRoom(more)) {
          add(more);
          return true;
        }
        release();
        return false;
      }
    }

    /** Returns all bytes, and remains usable. Idempotent. */
    public void release() {
      if (bytes != 0) {
        synchronized (CallerQuota.this) {
          add(-bytes);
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
