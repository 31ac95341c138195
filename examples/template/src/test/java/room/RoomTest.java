package room;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.converge.engine.testkit.EntityLaws;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityTestKit;
import org.junit.jupiter.api.Test;

class RoomTest {
  /** Checks random bookings on several replicas, in random delivery orders. */
  @Test
  void allNodesEndWithTheSameBookings() {
    EntityLaws.of(Room.TYPE)
        .events(random ->
            new Room.Booked(
                "1" + random.nextInt(2) + ":00",
                random.nextBoolean() ? "ada" : "bob",
                1 + random.nextInt(4)))
        .check();
  }

  @Test
  void theLargerGroupKeepsItsHourAgainstALaterBooking() {
    var kit = EntityTestKit.of(Room.TYPE, "a", "b");
    kit.at("a").run(new Room.Booked("10:00", "bob", 5));
    kit.at("b").run(new Room.Booked("10:00", "ada", 2));
    kit.deliverAll().assertConverged();
    assertEquals("bob", kit.at("b").state().get("10:00").name());
  }

  @Test
  void aBookingSurvivesANetworkPartitionAndARestart() {
    try (var cluster = ClusterTestKit.start(3, Room.TYPE)) {
      cluster.partition(3);
      ThreeNodes.book(cluster.node(3), new Room.Booked("10:00", "bob", 5));
      ThreeNodes.book(cluster.node(1), new Room.Booked("10:00", "ada", 2));
      cluster.restart(3);
      cluster.heal();
      cluster.awaitConverged();
      assertEquals("bob", ThreeNodes.hours(cluster.node(2)).get("10:00").name());
    }
  }
}
