package dev.converge.node.load;

/** A limit on the heap that messages in flight take together. Thread-safe; O(1). */
public final class ByteLimit {
  /** The estimated heap for each byte of a message: the bytes and their parsed form. */
  public static final int HEAP_PER_BYTE = 3;

  /**
   * Messages of up to this size are counted but never refused, so that large ones cannot keep them
   * out. The limits on connections bound their number.
   */
  public static final int SMALL = 4 << 10;

  private final long capacity;
  private final CallerQuota quota;

  /** Creates a limit of {@code capacity} bytes of heap. */
  public ByteLimit(long capacity) {
    this.capacity = capacity;
    this.quota = new CallerQuota(capacity);
  }

  /** Returns the estimated heap that is reserved now. */
  public long used() {
    return quota.used();
  }

  /** Returns an empty reservation for one message of an unknown caller. */
  public Reservation reservation() {
    return reservation("");
  }

  /** Returns an empty reservation for one message of a caller; see {@link CallerQuota}. */
  public Reservation reservation(String caller) {
    return new Reservation(quota.holding(caller));
  }

  /** The share of one message, which grows as its bytes arrive. Thread-safe. */
  public final class Reservation {
    private final CallerQuota.Holding holding;
    private long heap;

    private Reservation(CallerQuota.Holding holding) {
      this.holding = holding;
    }

    /**
     * Reserves heap for a message of {@code size} bytes. A message that is alone always fits, so
     * that none is refused for ever.
     *
     * @return false if there is no room; nothing is reserved any more then
     */
    public synchronized boolean growTo(long size) {
      long more = Math.min(capacity, size * HEAP_PER_BYTE) - heap;
      if (more <= 0) {
        return true;
      }
      if (size <= SMALL) {
        holding.add(more);
      } else if (!holding.tryAdd(more)) {
        release();
        return false;
      }
      heap += more;
      return true;
    }

    /** Returns the reserved heap to the limit. Idempotent. */
    public synchronized void release() {
      if (heap > 0) {
        holding.add(-heap);
        heap = 0;
      }
    }
  }
}
