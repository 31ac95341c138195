package dev.converge.node.ddata;

import dev.converge.crdt.CausalLWWRegister;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A register in which the last write wins, stored as an {@code lwwregister}. A write gets its time
 * from the node's hybrid clock, when the store applies it.
 */
public final class LWWRegister<A> extends View<CausalLWWRegister<JsonValue>> {
  private final Supplier<A> value;

  private LWWRegister(@Nullable CausalLWWRegister<JsonValue> base, Supplier<A> value) {
    super(base);
    this.value = value;
  }

  /** Decodes on demand, so that an update can replace a value that is unreadable. */
  @SuppressWarnings("unchecked") // as in Pekko, a key's type arguments are trusted
  static <A> LWWRegister<A> of(CausalLWWRegister<JsonValue> stored, ValueCodec codec) {
    return new LWWRegister<>(stored, () -> (A) codec.fromJson(stored.value().orElseThrow()));
  }

  public static <A> LWWRegister<A> create(SelfUniqueAddress node, A initialValue) {
    Objects.requireNonNull(initialValue, "the value of an LWWRegister must not be null");
    return new LWWRegister<>(null, () -> initialValue);
  }

  public A getValue() {
    return value.get();
  }

  public A value() {
    return getValue();
  }

  public LWWRegister<A> withValue(SelfUniqueAddress node, A value) {
    return create(node, value);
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
  CausalLWWRegister<JsonValue> applyTo(
      CausalLWWRegister<JsonValue> target, Writer writer, ValueCodec codec) {
    // A register that was only read does not win over a later write.
    if (base != null && timeOf(base).compareTo(timeOf(target)) <= 0) {
      return target;
    }
    return target.withValue(
        writer.replica(), writer.nowAfter(timeOf(target)), codec.toJson(getValue()));
  }
}
