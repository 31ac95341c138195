package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.node.sync.rooms.Rooms;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.SessionStatistics;
import dev.converge.replica.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private final List<List<String>> listings = new ArrayList<>();

  /** Lists the devices in the middle of each change, as another thread could. */
  private final Sessions sessions =
      new Sessions(
          "node-1", 10, new GatewayMemory(MemoryBudget.ofHeap()), new Rooms(0), count -> list());

  private void list() {
    listings.add(sessions.devices(0).stream().map(SessionStatistics::device).toList());
  }

  @Test
  void aDeviceStaysListedWhileItsSessionEnds() {
    Frame.Hello hello =
        new Frame.Hello(1, 1, "phone", "r", "", Map.of(), List.of(), new TreeSet<>(), 0, 0, 0, 0);
    OpenSession session =
        sessions.begin(Principal.anybody(Role.WRITE), DeviceRecord.UNKNOWN, hello, 0);

    sessions.end(session, Sessions.UNKNOWN);

    assertThat(listings).containsExactly(List.of("phone"), List.of("phone"));
  }
}
