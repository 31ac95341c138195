package dev.converge.node.ddata;

import dev.converge.crdt.clock.HybridTimestamp;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The moment at which a register got its value.
 *
 * @param number its position among the stamps of this JVM; 0 if it was read from the store
 */
record Stamp(HybridTimestamp time, long number) {
  private static final AtomicLong NEXT = new AtomicLong(1);

  static long nextNumber() {
    return NEXT.get();
  }

  static Stamp take(HybridTimestamp time) {
    return new Stamp(time, NEXT.getAndIncrement());
  }

  /**
   * Returns the time with which to write over a value of the time {@code stored}. What the update's
   * own function has set follows that value, whatever the clock skew. An older register keeps its
   * time, but cannot bring in one that the node's clock has not reached.
   */
  HybridTimestamp timeFor(Write write, HybridTimestamp stored) {
    HybridTimestamp now = write.writer().nowAfter(stored);
    return number >= write.firstStamp() || now.compareTo(time) < 0 ? now : time;
  }
}
