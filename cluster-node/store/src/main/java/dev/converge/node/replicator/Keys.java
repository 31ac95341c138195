package dev.converge.node.replicator;

import dev.converge.crdt.CausalGCounter;
import dev.converge.crdt.CausalGSet;
import dev.converge.crdt.CausalLWWRegister;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.DisableWinsFlag;
import dev.converge.crdt.EnableWinsFlag;
import dev.converge.crdt.LWWElementSet;
import dev.converge.crdt.LWWMap;
import dev.converge.crdt.MVRegister;
import dev.converge.crdt.ORMap;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.RWSet;
import dev.converge.crdt.Variant;
import dev.converge.crdt.sequence.RGA;
import dev.converge.crdt.sequence.Text;
import dev.converge.node.store.BoundedCounterValue;
import dev.converge.node.store.Element;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.Key;
import dev.converge.node.store.SequenceValue;
import dev.converge.node.store.StoreType;
import java.util.List;

/**
 * Creates the typed keys of the store: {@code Keys.pnCounter("hits")} corresponds to Pekko's {@code
 * PNCounterKey.create("hits")}. Each method validates the name as {@link Key} does.
 */
public final class Keys {
  private Keys() {}

  /** Returns the key of a grow-only counter. */
  public static Key<CausalGCounter> gCounter(String name) {
    return Key.of(name, StoreType.GCOUNTER);
  }

  /** Returns the key of a counter that can also be decremented. */
  public static Key<CausalPNCounter> pnCounter(String name) {
    return Key.of(name, StoreType.PNCOUNTER);
  }

  /** Returns the key of a counter that never falls below 0. */
  public static Key<BoundedCounterValue> boundedCounter(String name) {
    return Key.of(name, StoreType.BOUNDEDCOUNTER);
  }

  /** Returns the key of a grow-only set. */
  public static Key<CausalGSet<Element>> gSet(String name) {
    return Key.of(name, StoreType.GSET);
  }

  /** Returns the key of a set in which an add wins over a concurrent removal. */
  public static Key<ORSet<Element>> orSet(String name) {
    return Key.of(name, StoreType.ORSET);
  }

  /** Returns the key of a set in which a removal wins over a concurrent add. */
  public static Key<RWSet<Element>> rwSet(String name) {
    return Key.of(name, StoreType.RWSET);
  }

  /** Returns the key of a set in which the last writer wins for each element. */
  public static Key<LWWElementSet<Element>> lwwSet(String name) {
    return Key.of(name, StoreType.LWWSET);
  }

  /** Returns the key of a last-writer-wins register. */
  public static Key<CausalLWWRegister<JsonValue>> lwwRegister(String name) {
    return Key.of(name, StoreType.LWWREGISTER);
  }

  /** Returns the key of a register that keeps all concurrent values. */
  public static Key<MVRegister<JsonValue>> mvRegister(String name) {
    return Key.of(name, StoreType.MVREGISTER);
  }

  /** Returns the key of a flag in which enabling wins. */
  public static Key<EnableWinsFlag> ewFlag(String name) {
    return Key.of(name, StoreType.EWFLAG);
  }

  /** Returns the key of a flag in which disabling wins. */
  public static Key<DisableWinsFlag> dwFlag(String name) {
    return Key.of(name, StoreType.DWFLAG);
  }

  /** Returns the key of a map in which the last writer wins for each entry. */
  public static Key<LWWMap<String, JsonValue>> lwwMap(String name) {
    return Key.of(name, StoreType.LWWMAP);
  }

  /** Returns the key of a map of CRDTs. */
  public static Key<ORMap<String, Variant>> orMap(String name) {
    return Key.of(name, StoreType.ORMAP);
  }

  /** Returns the key of a list. */
  public static Key<SequenceValue<RGA<JsonValue>, List<JsonValue>>> rga(String name) {
    return Key.of(name, StoreType.RGA);
  }

  /** Returns the key of a text. */
  public static Key<SequenceValue<Text, String>> text(String name) {
    return Key.of(name, StoreType.TEXT);
  }
}
