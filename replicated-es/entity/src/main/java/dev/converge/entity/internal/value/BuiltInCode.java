package dev.converge.entity.internal.value;

/**
 * An entity or a state codec that belongs to Converge. Nothing modifies its states, so they need no
 * copies and no checks.
 */
public interface BuiltInCode {}
