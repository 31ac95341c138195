package dev.converge.node.ddata;

import dev.converge.crdt.CausalGCounter;
import dev.converge.node.store.StoreType;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;
import scala.math.BigInt;

/** A counter that only grows, stored as a {@code gcounter}. */
public final class GCounter extends View<CausalGCounter> {
  private final BigInteger added;

  private GCounter(@Nullable CausalGCounter base, BigInteger added) {
    super(base);
    this.added = added;
  }

  static GCounter of(CausalGCounter stored) {
    return new GCounter(stored, BigInteger.ZERO);
  }

  public static GCounter create() {
    return new GCounter(null, BigInteger.ZERO);
  }

  public static GCounter empty() {
    return create();
  }

  public BigInteger getValue() {
    return base == null ? added : base.value().add(added);
  }

  public BigInt value() {
    return BigInt.apply(getValue());
  }

  /** Adds an amount, which must not be negative. */
  public GCounter increment(SelfUniqueAddress node, long n) {
    if (n < 0) {
      throw new IllegalArgumentException(
          "a GCounter cannot be incremented by " + n + "; use a PNCounter");
    }
    return new GCounter(base, added.add(BigInteger.valueOf(n)));
  }

  @Override
  StoreType<CausalGCounter> type() {
    return StoreType.GCOUNTER;
  }

  @Override
  Object content() {
    return getValue();
  }

  @Override
  GCounter detached() {
    return new GCounter(null, getValue());
  }

  @Override
  CausalGCounter applyTo(CausalGCounter target, Write write) {
    return added.signum() == 0 ? target : target.withIncrement(write.writer().replica(), added);
  }
}
