package dev.converge.node.ddata;

import dev.converge.crdt.CausalLWWRegister;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.StoreType;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A register in which the last write wins, stored as an {@code lwwregister}. It gets its time from
 * the node's hybrid clock in {@link #create} and {@link #withValue}, so an update that returns an
 * older register than the stored one changes nothing.
 */
public final class LWWRegister<A> extends View<CausalLWWRegister<JsonValue>> {
  private final Supplier<A> value;
  final Stamp stamp;

  private LWWRegister(Supplier<A> value, Stamp stamp) {
    super(null);
    this.value = value;
    this.stamp = stamp;
  }

  static <A> LWWRegister<A> of(CausalLWWRegister<JsonValue> stored, ValueCodec codec) {
    return read(() -> stored.value().orElseThrow(), timeOf(stored), codec);
  }

  /** Decodes on demand, so that an update can replace a value that is unreadable. */
  @SuppressWarnings("unchecked") // as in Pekko, a key's type arguments are trusted
  static <A> LWWRegister<A> read(Supplier<JsonValue> json, HybridTimestamp time, ValueCodec codec) {
    return new LWWRegister<>(() -> (A) codec.fromJson(json.get()), new Stamp(time, 0));
  }

  public static <A> LWWRegister<A> create(SelfUniqueAddress node, A initialValue) {
    return at(node.now(), initialValue);
  }

  private static <A> LWWRegister<A> at(HybridTimestamp time, A value) {
    Objects.requireNonNull(value, "a value of Distributed Data must not be null");
    return new LWWRegister<>(() -> value, Stamp.take(time));
  }

  public A getValue() {
    return value.get();
  }

  public A value() {
    return getValue();
  }

  public LWWRegister<A> withValue(SelfUniqueAddress node, A value) {
    return at(node.now().max(stamp.time().next()), value);
  }

  private static HybridTimestamp timeOf(CausalLWWRegister<JsonValue> register) {
    return register.time().orElse(HybridTimestamp.ZERO);
  }

  @Override
  StoreType<CausalLWWRegister<JsonValue>> type() {
    return StoreType.LWWREGISTER;
  }

  @Override
  Object content() {
    return getValue();
  }

  @Override
  LWWRegister<A> detached() {
    return this;
  }

  @Override
  boolean mergesByContent() {
    return true;
  }

  @Override
  CausalLWWRegister<JsonValue> applyTo(CausalLWWRegister<JsonValue> target, Write write) {
    HybridTimestamp time = stamp.timeFor(write, timeOf(target));
    return time.compareTo(timeOf(target)) <= 0
        ? target
        : target.withValue(write.writer().replica(), time, write.codec().toJson(getValue()));
  }
}
