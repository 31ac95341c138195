package dev.converge.crdt.binary;

import dev.converge.crdt.BoundedCounter;
import dev.converge.crdt.CausalGCounter;
import dev.converge.crdt.CausalGSet;
import dev.converge.crdt.CausalLWWRegister;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.DisableWinsFlag;
import dev.converge.crdt.EnableWinsFlag;
import dev.converge.crdt.GCounter;
import dev.converge.crdt.GSet;
import dev.converge.crdt.LWWElementSet;
import dev.converge.crdt.LWWMap;
import dev.converge.crdt.LWWRegister;
import dev.converge.crdt.MVRegister;
import dev.converge.crdt.ORMap;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.PNCounter;
import dev.converge.crdt.RWSet;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.CausalCrdt;
import java.math.BigInteger;
import java.util.UUID;
import java.util.function.Function;

/**
 * Factory methods for the built-in codecs, which compose like the types they encode: {@code
 * orMap(string(), orSet(string()))}.
 *
 * <p>The codecs for plain values are listed first, followed by those for CRDTs.
 */
public final class Codecs {
  private Codecs() {}

  /** Returns the codec for strings. */
  public static ElementCodec<String> string() {
    return StringCodec.INSTANCE;
  }

  /** Returns the codec for 64-bit integers. */
  public static ElementCodec<Long> int64() {
    return ElementCodecs.LONG;
  }

  /** Returns the codec for 32-bit integers. */
  public static ElementCodec<Integer> int32() {
    return ElementCodecs.INTEGER;
  }

  /** Returns the codec for arbitrary-precision integers. */
  public static ElementCodec<BigInteger> integer() {
    return ElementCodecs.BIG_INTEGER;
  }

  /** Returns the codec for booleans. */
  public static ElementCodec<Boolean> bool() {
    return ElementCodecs.BOOLEAN;
  }

  /** Returns the codec for 64-bit floating-point numbers. */
  public static ElementCodec<Double> float64() {
    return ElementCodecs.DOUBLE;
  }

  /** Returns the codec for UUIDs. */
  public static ElementCodec<UUID> uuid() {
    return ElementCodecs.UUID_CODEC;
  }

  /** Returns the codec for bytes. */
  public static ElementCodec<Bytes> bytes() {
    return ElementCodecs.BYTES;
  }

  /**
   * Returns the codec for values of any built-in plain type. Add types with {@link AnyCodec#with}.
   */
  public static AnyCodec any() {
    return AnyCodec.BUILT_IN;
  }

  /**
   * Returns a codec for a custom class that converts values to and from another type.
   *
   * @param name the type's name in the format; it must never change
   * @param base the codec for the converted values
   * @param to converts from the custom class; must return equal results for equal values
   * @param from converts to the custom class; must throw a {@code RuntimeException} for any value
   *     that {@code to} never returns
   */
  public static <A, B> ElementCodec<B> as(
      String name, ElementCodec<A> base, Function<B, A> to, Function<A, B> from) {
    return ElementCodecs.as(name, base, to, from);
  }

  /** Returns the codec for {@link GCounter}. */
  public static CrdtCodec<GCounter> gCounter() {
    return PlainCodecs.G_COUNTER;
  }

  /** Returns the codec for {@link PNCounter}. */
  public static CrdtCodec<PNCounter> pnCounter() {
    return PlainCodecs.PN_COUNTER;
  }

  /** Returns the codec for {@link BoundedCounter}. */
  public static CrdtCodec<BoundedCounter> boundedCounter() {
    return BoundedCounterCodec.INSTANCE;
  }

  /** Returns the codec for {@link GSet}. */
  public static <E> CrdtCodec<GSet<E>> gSet(ElementCodec<E> element) {
    return PlainCodecs.gSet(element);
  }

  /** Returns the codec for {@link LWWRegister}. */
  public static <T> CrdtCodec<LWWRegister<T>> lwwRegister(ElementCodec<T> value) {
    return PlainCodecs.lwwRegister(value);
  }

  /** Returns the codec for {@link ORSet}. */
  public static <E> CausalCodec<ORSet<E>> orSet(ElementCodec<E> element) {
    return CausalCodec.ofDotSets("orset<" + element.name() + ">", ORSet.type(), element);
  }

  /** Returns the codec for {@link CausalGSet}. */
  public static <E> CausalCodec<CausalGSet<E>> causalGSet(ElementCodec<E> element) {
    return CausalCodec.ofDotSets("causalgset<" + element.name() + ">", CausalGSet.type(), element);
  }

  /** Returns the codec for {@link CausalGCounter}. */
  public static CausalCodec<CausalGCounter> causalGCounter() {
    return CausalCodec.of("causalgcounter", CausalGCounter.type(), StoreCodec.values(integer()));
  }

  /** Returns the codec for {@link CausalPNCounter}. */
  public static CausalCodec<CausalPNCounter> causalPNCounter() {
    return CausalCodec.of("causalpncounter", CausalPNCounter.type(), StoreCodec.values(integer()));
  }

  /** Returns the codec for {@link CausalLWWRegister}. */
  public static <T> CausalCodec<CausalLWWRegister<T>> causalLwwRegister(ElementCodec<T> value) {
    return CausalCodec.of(
        "causallwwregister<" + value.name() + ">",
        CausalLWWRegister.type(),
        StoreCodec.values(ElementCodecs.timestamped(value)));
  }

  /** Returns the codec for {@link RWSet}. */
  public static <E> CausalCodec<RWSet<E>> rwSet(ElementCodec<E> element) {
    return CausalCodec.of(
        "rwset<" + element.name() + ">",
        RWSet.type(),
        StoreCodec.map(element, StoreCodec.values(bool())));
  }

  /** Returns the codec for {@link LWWElementSet}. */
  public static <E> CausalCodec<LWWElementSet<E>> lwwElementSet(ElementCodec<E> element) {
    return CausalCodec.of(
        "lwwset<" + element.name() + ">",
        LWWElementSet.type(),
        StoreCodec.map(element, StoreCodec.values(ElementCodecs.timestamped(bool()))));
  }

  /** Returns the codec for {@link MVRegister}. */
  public static <T> CausalCodec<MVRegister<T>> mvRegister(ElementCodec<T> value) {
    return CausalCodec.of(
        "mvregister<" + value.name() + ">", MVRegister.type(), StoreCodec.values(value));
  }

  /** Returns the codec for {@link EnableWinsFlag}. */
  public static CausalCodec<EnableWinsFlag> enableWinsFlag() {
    return CausalCodec.of("ewflag", EnableWinsFlag.type(), StoreCodec.dots());
  }

  /** Returns the codec for {@link DisableWinsFlag}. */
  public static CausalCodec<DisableWinsFlag> disableWinsFlag() {
    return CausalCodec.of("dwflag", DisableWinsFlag.type(), StoreCodec.values(bool()));
  }

  /** Returns the codec for {@link LWWMap}. */
  public static <K, T> CausalCodec<LWWMap<K, T>> lwwMap(
      ElementCodec<K> key, ElementCodec<T> value) {
    return CausalCodec.of(
        "lwwmap<" + key.name() + "," + value.name() + ">",
        LWWMap.type(),
        StoreCodec.map(key, StoreCodec.values(ElementCodecs.timestamped(value))));
  }

  /** Returns the codec for an {@link ORMap} whose values all have the same type. */
  public static <K, V extends CausalCrdt<V>> CausalCodec<ORMap<K, V>> orMap(
      ElementCodec<K> key, CausalCodec<V> value) {
    return CausalCodec.of(
        "ormap<" + key.name() + "," + value.name() + ">",
        ORMap.type(value.type()),
        StoreCodec.map(key, value.store()));
  }

  /**
   * Returns the codec for {@link Variant}. The encoding is self-describing, so values of unknown
   * CRDT types are preserved. Their elements must be of types that {@code any} supports.
   */
  public static CausalCodec<Variant> variant(AnyCodec any) {
    return CausalCodec.of(
        "variant", Variant.type(), StoreCodec.map(string(), StoreCodec.selfDescribing(any)));
  }
}
