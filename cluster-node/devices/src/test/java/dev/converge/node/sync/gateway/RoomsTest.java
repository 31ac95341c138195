package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.node.sync.rooms.Rooms;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.SessionStatistics;
import dev.converge.replica.memory.MemoryBudget;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoomsTest {
  private final Rooms rooms = new Rooms(1 << 20);
  private final Sessions sessions =
      new Sessions("node-1", 1_000, new GatewayMemory(MemoryBudget.ofHeap()), rooms, count -> {});

  private OpenSession session(String device) {
    return sessions.begin(
        Principal.anybody(Role.WRITE),
        DeviceRecord.UNKNOWN,
        new Frame.Hello(1, 1, device, "r", "", Map.of(), List.of(), new TreeSet<>(), 0, 0, 0, 0),
        0);
  }

  private Frame.Peers join(OpenSession session, String room, String state) {
    return rooms.take(session, new Frame.Presence("note", room, Json.text(state)));
  }

  private static Frame.Peers benWith(String... states) {
    return new Frame.Peers(
        "note",
        "n",
        Stream.of(states).map(state -> new Frame.Peer("ben", "r", Json.text(state))).toList());
  }

  @Test
  void aMemberIsShownOnceWithItsNewestStateUntilItFallsSilent() {
    OpenSession anna = session("anna");
    OpenSession lost = session("ben");
    join(anna, "n", "a");
    join(lost, "n", "old");
    join(session("ben"), "n", "new");
    sessions.end(lost, Sessions.UNKNOWN);
    assertThat(rooms.takeChanges(anna)).containsExactly(benWith("new"));
    assertThat(rooms.takeChanges(anna)).isEmpty();

    anna.activity().spoke(SessionStatistics.ONLINE_FOR);
    sessions.expire(SessionStatistics.ONLINE_FOR);
    assertThat(rooms.takeChanges(anna)).containsExactly(benWith());
  }

  @Test
  void onlyAMemberKeepsTheListThatItWasShown() {
    OpenSession anna = session("anna");
    OpenSession ben = session("ben");
    String room = Keys.key("note", "n");
    join(ben, "n", "b");
    rooms.show(anna, room, benWith("b"));
    assertThat(rooms.shownTo(anna, room)).isEqualTo(benWith());
    rooms.show(anna, room, join(anna, "n", "a"));
    join(ben, "n", "later");
    assertThat(rooms.shownTo(anna, room)).isEqualTo(benWith("b"));
    rooms.evict(anna, room);
    assertThat(rooms.shownTo(anna, room)).isEqualTo(benWith());
  }

  @Test
  void aHiddenMemberIsMissingFromTheListsAndIsSentItsOwnAfterwards() {
    OpenSession anna = session("anna");
    OpenSession ben = session("ben");
    String room = Keys.key("note", "n");
    join(anna, "n", "a");
    join(ben, "n", "b");
    rooms.setHidden(ben, room, true);
    assertThat(rooms.takeChanges(anna)).containsExactly(benWith());
    assertThat(rooms.takeChanges(ben)).isEmpty();
    rooms.setHidden(ben, room, false);
    assertThat(rooms.takeChanges(anna)).containsExactly(benWith("b"));
    assertThat(rooms.takeChanges(ben)).hasSize(1);
  }

  @Test
  void aDeviceWhoseStateDoesNotFitTheMemorySeesTheRoomWithoutBeingSeen() {
    OpenSession anna = session("anna");
    join(session("ben"), "n", "b");
    List<OpenSession> crowd = IntStream.range(0, 600).mapToObj(i -> session("d" + i)).toList();
    crowd.forEach(one -> join(one, "other", "x".repeat(1_000)));

    assertThat(join(anna, "n", "a".repeat(1_000))).isEqualTo(benWith("b"));
    assertThat(rooms.localMembers(Keys.key("note", "n")).peers()).hasSize(1);

    crowd.forEach(rooms::leaveAll);
    join(anna, "n", "a".repeat(1_000));
    assertThat(rooms.localMembers(Keys.key("note", "n")).peers()).hasSize(2);
  }

  @Test
  void membersAtANodeThatStopsReportingLeave() {
    OpenSession anna = session("anna");
    rooms.reported("node-2", benWith("b"), 0);
    assertThat(join(anna, "n", "a")).isEqualTo(benWith("b"));
    rooms.reported("node-2", benWith("b"), 5);
    rooms.expire(Rooms.REPORT_TTL + 1);
    assertThat(rooms.takeChanges(anna)).isEmpty();
    rooms.expire(Rooms.REPORT_TTL + 6);
    assertThat(rooms.takeChanges(anna)).containsExactly(benWith());
  }

  @Test
  void aChangeThatMayHaveOvertakenTheResponseToAJoinIsRepeatedOnce() {
    OpenSession anna = session("anna");
    assertThat(join(anna, "n", "a")).isEqualTo(benWith());
    rooms.reported("node-2", benWith("b"), 0);
    assertThat(rooms.takeChanges(anna)).containsExactly(benWith("b"));

    rooms.expire(1);
    rooms.expire(2);
    assertThat(rooms.takeChanges(anna)).containsExactly(benWith("b"));

    rooms.reported("node-2", benWith("c"), 2);
    assertThat(rooms.takeChanges(anna)).containsExactly(benWith("c"));
    rooms.expire(3);
    rooms.expire(4);
    assertThat(rooms.takeChanges(anna)).isEmpty();
  }

  @Test
  void roomsOfASessionAndShownMembersAreBounded() {
    OpenSession anna = session("anna");
    IntStream.rangeClosed(0, Rooms.ROOMS_EACH).forEach(i -> join(anna, "r" + i, "a"));
    assertThat(rooms.localRooms()).hasSize(Rooms.ROOMS_EACH).doesNotContain("note|r0");
    IntStream.rangeClosed(0, Rooms.SHOWN).forEach(i -> join(session("d" + i), "n", "x"));
    assertThat(join(anna, "n", "a").peers()).hasSize(Rooms.SHOWN);
  }
}
