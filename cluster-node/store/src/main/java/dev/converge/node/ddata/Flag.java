package dev.converge.node.ddata;

import dev.converge.crdt.EnableWinsFlag;
import dev.converge.node.store.StoreType;
import org.jspecify.annotations.Nullable;

/** A flag that can only be switched on, stored as an {@code ewflag}. */
public final class Flag extends View<EnableWinsFlag> {
  private final boolean isSwitchedOn;

  private Flag(@Nullable EnableWinsFlag base, boolean isSwitchedOn) {
    super(base);
    this.isSwitchedOn = isSwitchedOn;
  }

  static Flag of(EnableWinsFlag stored) {
    return new Flag(stored, false);
  }

  public static Flag create() {
    return new Flag(null, false);
  }

  public static Flag empty() {
    return create();
  }

  public static Flag Disabled() {
    return create();
  }

  public static Flag Enabled() {
    return create().switchOn();
  }

  public boolean enabled() {
    return isSwitchedOn || (base != null && base.isEnabled());
  }

  public Flag switchOn() {
    return new Flag(base, true);
  }

  @Override
  StoreType<EnableWinsFlag> type() {
    return StoreType.EWFLAG;
  }

  @Override
  Object content() {
    return enabled();
  }

  @Override
  Flag detached() {
    return new Flag(null, enabled());
  }

  @Override
  boolean mergesByContent() {
    return true;
  }

  @Override
  EnableWinsFlag applyTo(EnableWinsFlag target, Write write) {
    return isSwitchedOn ? target.withEnabled(write.writer().replica()) : target;
  }
}
