package dev.converge.pekko.types;

import dev.converge.pekko.value.BuiltInCode;

/**
 * An entity whose handlers belong to Converge. No deploy changes them without a new revision, so a
 * state that they computed stays valid. Not part of the API.
 */
public interface BuiltInEntity extends BuiltInCode {}
