package dev.converge.multinode.suite;

import dev.converge.multinode.NodeContext;
import dev.converge.multinode.PekkoNode;
import dev.converge.multinode.TestNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.extension.Converge;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;

/**
 * A member of a Pekko cluster that runs a Converge node through the extension. It has an actor
 * system with remoting, so the test conductor partitions it with its blackhole.
 */
public final class ClusterMemberNode implements TestNode {
  private final PekkoNode member = new PekkoNode();

  /** Called by the harness. */
  public ClusterMemberNode() {}

  /** Returns before the node has started, because that waits for the other members. */
  @Override
  public void start(NodeContext context) {
    member.start(context);
    ActorSystem system = member.system().orElseThrow();
    Cluster.get(system)
        .join(new Address("pekko", PekkoNode.SYSTEM, "127.0.0.1", context.remotePort("node-1")));
    Converge.start(system, node -> node.host(ActorLoad.NOTES));
  }

  @Override
  public Optional<ActorSystem> system() {
    return member.system();
  }

  ConvergeNode running() {
    return Converge.get(member.system().orElseThrow()).started().toCompletableFuture().join();
  }

  @Override
  public void stop() throws Exception {
    member.stop();
  }
}
