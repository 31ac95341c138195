/**
 * The replication engine: events, their causal order, the computation of states, and conflict
 * resolution. It depends only on the JDK and the CRDTs.
 */
module dev.converge.engine {
  requires transitive dev.converge.crdt;
  requires static org.jspecify;

  exports dev.converge.engine.conflict;
  exports dev.converge.engine.event;
  exports dev.converge.engine.fold;
  exports dev.converge.engine.testkit;
  exports dev.converge.engine.view;

  // Not API. Converge's other jars use these, and have no module names to which to restrict them.
  exports dev.converge.engine.internal.fold;
  exports dev.converge.engine.internal.frontier;
  exports dev.converge.engine.internal.membership;
  exports dev.converge.engine.internal.replica;
  exports dev.converge.engine.internal.sync;
  exports dev.converge.engine.testkit.internal;
}
