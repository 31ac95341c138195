/**
 * Conflict-free replicated data types (CRDTs), with their clocks and encodings. CRDTs are immutable
 * values that replicas modify independently and that converge when merged. The module depends only
 * on the JDK; the optional {@code json} package also requires Jackson.
 */
module dev.converge.crdt {
  requires static org.jspecify;
  requires static com.fasterxml.jackson.core;
  requires static com.fasterxml.jackson.databind;

  exports dev.converge.crdt;
  exports dev.converge.crdt.algebra;
  exports dev.converge.crdt.binary;
  exports dev.converge.crdt.causal;
  exports dev.converge.crdt.clock;
  exports dev.converge.crdt.json;
  exports dev.converge.crdt.persistent;
  exports dev.converge.crdt.internal;
  exports dev.converge.crdt.sequence;
}
