package room;

import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs three nodes in one JVM and books the same hour on both sides of a partition. */
public final class ThreeNodes {
  private static final List<Peer> PEERS = List.of(peer(1), peer(2), peer(3));

  public static void main(String[] args) throws Exception {
    try (ConvergeNode first = start(peer(1));
        ConvergeNode second = start(peer(2));
        ConvergeNode third = start(peer(3))) {
      third.faults().cut(Set.of("node-1", "node-2"));
      System.out.println("node-3, isolated: " + book(third, new Room.Booked("10:00", "bob", 5)));
      System.out.println("node-1: " + book(first, new Room.Booked("10:00", "ada", 2)));

      third.faults().heal();
      while (!hours(first).equals(hours(third)) || !hours(second).equals(hours(third))) {
        Thread.sleep(50);
      }
      System.out.println("all three, healed: " + hours(first));
    }
  }

  private static Peer peer(int n) {
    Endpoint remote = new Endpoint("127.0.0.1", 25560 + n);
    Endpoint http = new Endpoint("127.0.0.1", 8560 + n);
    return new Peer("node-" + n, remote, http);
  }

  private static ConvergeNode start(Peer self) throws Exception {
    NodeConfig config =
        NodeConfig.builder(self.name())
            .dataDir(Files.createTempDirectory("room"))
            .http(self.http())
            .remote(self.remote())
            .peers(PEERS)
            .faultsEnabled(true) // fault injection; never enable in production
            .build();
    return ConvergeNode.builder(config).serve(Room.TYPE).start();
  }

  private static Map<String, Room.Booked> book(ConvergeNode node, Room.Booked wanted) {
    return node.entities().get(Room.TYPE, "blue").run(wanted).toCompletableFuture().join().state();
  }

  private static Map<String, Room.Booked> hours(ConvergeNode node) {
    return node.entities().get(Room.TYPE, "blue").get().toCompletableFuture().join().state();
  }
}
