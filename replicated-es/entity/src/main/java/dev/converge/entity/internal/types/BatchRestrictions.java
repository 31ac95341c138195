package dev.converge.entity.internal.types;

/** An entity with commands that cannot be part of an all-or-nothing batch. */
public interface BatchRestrictions<C> {
  /** Throws a {@code CommandRefusedException} if a batch must not contain this command. */
  void requireFitForBatch(C command);
}
