package dev.converge.multinode;

import dev.converge.multinode.internal.child.Connect;
import dev.converge.multinode.internal.wire.ChildSettings;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.remote.testconductor.RoleName;
import org.apache.pekko.remote.testconductor.TestConductor;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * The TestKit's conductor, and the nodes that are connected to it. It starts on first use, because
 * it costs a JVM, and an actor system with remoting in each node. Not thread-safe.
 */
final class Conductor {
  private final Crew crew;
  private final ChildSettings settings;
  private final Set<String> connected = new HashSet<>();

  Conductor(Crew crew, ChildSettings settings) {
    this.crew = crew;
    this.settings = settings;
  }

  /** Connects those of the nodes that are not connected yet. */
  void connect(Collection<String> nodes) {
    List<String> missing = nodes.stream().filter(node -> !connected.contains(node)).toList();
    if (missing.isEmpty()) {
      return;
    }
    crew.requireHealthy();
    if (!crew.isAlive(Layout.CONDUCTOR)) {
      crew.launch(settings);
      crew.awaitStarted(Layout.CONDUCTOR);
    }
    crew.run(missing, new Connect(), Crew.START_LIMIT);
    connected.addAll(missing);
    missing.forEach(node -> awaitKnown(node, true));
  }

  /** Ends a node so that the conductor does not take it for failed. */
  void without(String node, Runnable ends) {
    if (!connected.remove(node)) {
      ends.run();
      return;
    }
    // SUBTLE: first, or a barrier that is open fails. The answer never comes.
    crew.run(
        Layout.CONDUCTOR,
        conductor -> {
          TestConductor.get(conductor.system()).removeNode(RoleName.apply(node));
          return true;
        });
    ends.run();
    awaitKnown(node, false);
  }

  private void awaitKnown(String node, boolean known) {
    NodeCall<Boolean> knows = conductor -> nodes(conductor).contains(node);
    crew.awaitCondition(
        "the conductor sees " + node + (known ? " join" : " leave"),
        Crew.START_LIMIT,
        () -> crew.run(Layout.CONDUCTOR, knows).equals(known));
  }

  private static List<String> nodes(NodeContext conductor) throws Exception {
    var roles =
        FutureConverters.asJava(TestConductor.get(conductor.system()).getNodes())
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);
    return CollectionConverters.asJavaCollection(roles).stream().map(RoleName::name).toList();
  }
}
