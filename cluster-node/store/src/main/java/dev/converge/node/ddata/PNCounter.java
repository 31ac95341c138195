package dev.converge.node.ddata;

import dev.converge.crdt.CausalPNCounter;
import dev.converge.node.store.StoreType;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;
import scala.math.BigInt;

/** A counter, stored as a {@code pncounter}. Amounts can have either sign. */
public final class PNCounter extends View<CausalPNCounter> {
  private final BigInteger added;

  private PNCounter(@Nullable CausalPNCounter base, BigInteger added) {
    super(base);
    this.added = added;
  }

  static PNCounter of(CausalPNCounter stored) {
    return new PNCounter(stored, BigInteger.ZERO);
  }

  public static PNCounter create() {
    return new PNCounter(null, BigInteger.ZERO);
  }

  public static PNCounter empty() {
    return create();
  }

  public BigInteger getValue() {
    return base == null ? added : base.value().add(added);
  }

  public BigInt value() {
    return BigInt.apply(getValue());
  }

  public PNCounter increment(SelfUniqueAddress node, long n) {
    return increment(node, BigInteger.valueOf(n));
  }

  public PNCounter increment(SelfUniqueAddress node, BigInteger n) {
    return new PNCounter(base, added.add(n));
  }

  public PNCounter decrement(SelfUniqueAddress node, long n) {
    return decrement(node, BigInteger.valueOf(n));
  }

  public PNCounter decrement(SelfUniqueAddress node, BigInteger n) {
    return increment(node, n.negate());
  }

  @Override
  StoreType<CausalPNCounter> type() {
    return StoreType.PNCOUNTER;
  }

  @Override
  Object content() {
    return getValue();
  }

  @Override
  PNCounter detached() {
    return new PNCounter(null, getValue());
  }

  @Override
  CausalPNCounter applyTo(CausalPNCounter target, Write write) {
    if (added.signum() < 0) {
      return target.withDecrement(write.writer().replica(), added.negate());
    }
    return added.signum() == 0 ? target : target.withIncrement(write.writer().replica(), added);
  }
}
