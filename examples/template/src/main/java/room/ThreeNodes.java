package room;

import dev.converge.node.ConvergeNode;
import dev.converge.node.testkit.ClusterTestKit;
import java.util.Map;

/** Runs three nodes in one JVM and books the same hour on both sides of a network partition. */
public final class ThreeNodes {
  public static void main(String[] args) {
    try (var cluster = ClusterTestKit.start(3, Room.TYPE)) {
      cluster.partition(3);
      var bob = book(cluster.node(3), new Room.Booked("10:00", "bob", 5));
      System.out.println("node-3, isolated: " + bob);
      var ada = book(cluster.node(1), new Room.Booked("10:00", "ada", 2));
      System.out.println("node-1: " + ada);

      cluster.heal();
      cluster.awaitConverged();
      System.out.println("all three, healed: " + hours(cluster.node(1)));
    }
  }

  static Map<String, Room.Booked> book(ConvergeNode node, Room.Booked wanted) {
    return node.entities().get(Room.TYPE, "blue").run(wanted).toCompletableFuture().join().state();
  }

  static Map<String, Room.Booked> hours(ConvergeNode node) {
    return node.entities().get(Room.TYPE, "blue").get().toCompletableFuture().join().state();
  }
}
