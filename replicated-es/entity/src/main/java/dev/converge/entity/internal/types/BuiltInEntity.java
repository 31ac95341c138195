package dev.converge.entity.internal.types;

import dev.converge.entity.internal.value.BuiltInCode;

/**
 * An entity whose handlers belong to Converge. No deploy changes them without a new revision, so a
 * state that they computed stays valid.
 */
public interface BuiltInEntity extends BuiltInCode {}
