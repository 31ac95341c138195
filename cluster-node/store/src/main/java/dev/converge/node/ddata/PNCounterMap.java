package dev.converge.node.ddata;

import dev.converge.crdt.Variant;
import dev.converge.node.store.StoreType;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.math.BigInt;

/** An {@link ORMap} of counters. */
public final class PNCounterMap<A> extends View<dev.converge.crdt.ORMap<String, Variant>> {
  private final ORMap<A, PNCounter> map;

  private PNCounterMap(ORMap<A, PNCounter> map) {
    super(map.base);
    this.map = map;
  }

  static <A> PNCounterMap<A> of(dev.converge.crdt.ORMap<String, Variant> stored, ValueCodec codec) {
    return new PNCounterMap<>(ORMap.of(stored, codec, List.of(Kind.PNCOUNTER)));
  }

  public static <A> PNCounterMap<A> create() {
    return new PNCounterMap<>(ORMap.create());
  }

  public static <A> PNCounterMap<A> empty() {
    return create();
  }

  public boolean contains(A key) {
    return map.contains(key);
  }

  public int size() {
    return map.size();
  }

  public boolean isEmpty() {
    return map.isEmpty();
  }

  /** Returns the entries, unmodifiable and in unspecified order. */
  public Map<A, BigInteger> getEntries() {
    return map.entries.toMap(PNCounter::getValue);
  }

  public Option<BigInt> get(A key) {
    return map.get(key).map(PNCounter::value);
  }

  /** Returns a count; null if the key is absent. */
  public @Nullable BigInteger getValue(A key) {
    PNCounter counter = map.entries.get(key);
    return counter == null ? null : counter.getValue();
  }

  public PNCounterMap<A> increment(SelfUniqueAddress node, A key, long delta) {
    return new PNCounterMap<>(
        map.update(node, key, PNCounter.create(), it -> it.increment(node, delta)));
  }

  public PNCounterMap<A> decrement(SelfUniqueAddress node, A key, long delta) {
    return new PNCounterMap<>(
        map.update(node, key, PNCounter.create(), it -> it.decrement(node, delta)));
  }

  /** Removes a counter. The order of the parameters is Pekko's. */
  public PNCounterMap<A> remove(A key, SelfUniqueAddress node) {
    return new PNCounterMap<>(map.remove(node, key));
  }

  @Override
  StoreType<dev.converge.crdt.ORMap<String, Variant>> type() {
    return StoreType.ORMAP;
  }

  @Override
  boolean keepsEntriesOf(String key) {
    return map.keepsEntriesOf(key);
  }

  @Override
  Object content() {
    return getEntries();
  }

  @Override
  PNCounterMap<A> detached() {
    return new PNCounterMap<>(map.detached());
  }

  @Override
  dev.converge.crdt.ORMap<String, Variant> applyTo(
      dev.converge.crdt.ORMap<String, Variant> target, Write write) {
    return map.applyTo(target, write);
  }
}
