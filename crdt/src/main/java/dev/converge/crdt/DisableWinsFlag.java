package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.ReplicaId;

/**
 * A boolean flag in which {@code disable} wins over a concurrent {@code enable}. It is initially
 * disabled.
 *
 * <p>The flag behaves like an {@code RWSet} with one element. Each write keeps a dot until a later
 * write observes it, so there is at most one dot per replica and no manual cleanup is needed.
 *
 * <pre>{@code
 * DisableWinsFlag sharing = DisableWinsFlag.empty();
 * sharing = sharing.withEnabled(phone);
 * DisableWinsFlag off = sharing.withDisabled(phone);
 * DisableWinsFlag again = sharing.withEnabled(laptop);
 * boolean on = off.merge(again).isEnabled();              // false
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link dev.converge.crdt.algebra.Crdt}). With {@code w} concurrent writes, all
 * operations cost O(w). The flag can be nested in an {@link ORMap}: removing its key removes all
 * observed writes, and an {@code enable} that is concurrent with the removal survives. See Almeida,
 * Shoker, Baquero, <em>Delta State Replicated Data Types</em> (2018), section 7.
 */
public final class DisableWinsFlag extends CausalValue<DisableWinsFlag, DotFun<Boolean>> {
  private static final CausalType<DisableWinsFlag> TYPE =
      CausalType.of(
          "dwflag", DotFun.<Boolean>none(), DisableWinsFlag::new, Switches::checkSwitches);

  private DisableWinsFlag(Causal<DotFun<Boolean>> causal) {
    super(causal);
  }

  /** Returns the initial flag, which is disabled. */
  public static DisableWinsFlag empty() {
    return TYPE.empty();
  }

  /** Returns the type descriptor, used to nest flags in a map and to restore one from its state. */
  public static CausalType<DisableWinsFlag> type() {
    return TYPE;
  }

  @Override
  DisableWinsFlag wrap(Causal<DotFun<Boolean>> state) {
    return new DisableWinsFlag(state);
  }

  private DisableWinsFlag write(ReplicaId replica, boolean on) {
    var whole = whole();
    return whole.delta(
        Causal.delta(DotFun.of(whole.causal.next(replica), on), dotsIn(whole.store())));
  }

  /** Returns the delta that enables the flag, on behalf of {@code replica}. */
  public DisableWinsFlag enable(ReplicaId replica) {
    return write(replica, true);
  }

  /** Returns the whole flag after {@link #enable}. */
  public DisableWinsFlag withEnabled(ReplicaId replica) {
    return merge(enable(replica));
  }

  /** Returns the delta that disables the flag, on behalf of {@code replica}. */
  public DisableWinsFlag disable(ReplicaId replica) {
    return write(replica, false);
  }

  /** Returns the whole flag after {@link #disable}. */
  public DisableWinsFlag withDisabled(ReplicaId replica) {
    return merge(disable(replica));
  }

  /** Returns whether the flag was enabled and no concurrent or later write disabled it. */
  public boolean isEnabled() {
    return Switches.isOn(store());
  }

  /** Returns {@code enabled} or {@code disabled}. */
  @Override
  public String toString() {
    return isEnabled() ? "enabled" : "disabled";
  }
}
