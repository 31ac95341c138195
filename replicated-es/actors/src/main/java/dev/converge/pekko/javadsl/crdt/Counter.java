package dev.converge.pekko.javadsl.crdt;

import java.math.BigInteger;
import scala.math.BigInt;

/** A counter of any size, which changes by {@link Updated} events. */
public record Counter(BigInteger total) {
  /** An addition, which may be negative. */
  public record Updated(BigInteger amount) {
    /** Creates an addition. */
    public Updated(int amount) {
      this(BigInteger.valueOf(amount));
    }

    /** Returns the amount, with the class that Pekko uses. */
    public BigInt delta() {
      return new BigInt(amount);
    }
  }

  /** Returns zero. */
  public static Counter empty() {
    return new Counter(BigInteger.ZERO);
  }

  /** Returns the total, with the class that Pekko uses. */
  public BigInt value() {
    return new BigInt(total);
  }

  /** Returns the counter after an addition. */
  public Counter applyOperation(Updated operation) {
    return new Counter(total.add(operation.amount));
  }
}
