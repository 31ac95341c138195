package dev.converge.entity.internal.types;

/**
 * An entity whose events are deltas of a CRDT. They mean the same whatever their author had seen,
 * so a node may store one as having seen everything where its true context would be large.
 */
public interface DeltaEntity {}
