package dev.converge.node.ddata;

/** A stand-in for the writer of an update, which the store chooses when it applies the update. */
public final class SelfUniqueAddress {
  static final SelfUniqueAddress INSTANCE = new SelfUniqueAddress();

  private SelfUniqueAddress() {}
}
