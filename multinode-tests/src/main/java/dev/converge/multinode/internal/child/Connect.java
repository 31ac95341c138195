package dev.converge.multinode.internal.child;

import dev.converge.multinode.NodeCall;
import dev.converge.multinode.NodeContext;

/** The task that connects a node to the conductor. */
public record Connect() implements NodeCall<Boolean> {
  @Override
  public Boolean call(NodeContext node) throws Exception {
    ((ChildContext) node).connect();
    return true;
  }
}
