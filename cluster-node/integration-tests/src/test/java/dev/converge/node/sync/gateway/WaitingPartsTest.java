package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A batch has changed the entities "a" and "b", of which "b" is damaged. */
class WaitingPartsTest {
  private final SimulatedNode node =
      new SimulatedNode("node-1", () -> 1_000_000, new ArrayList<>());
  private final Set<String> behind = new TreeSet<>();
  private SimulatedGateway simulated;
  private Caller phone;
  private String cursor;
  private int batches;

  @BeforeEach
  void damage() {
    node.recentKeys = 1_000;
    node.restart();
    writeBatch("a", "b");
    connectToNewGateway();
    assertThat(poll()).hasSize(2);
    node.unreadable.put("tags|b", new EntityDamagedException("damaged"));
    writeBatch("a", "b");
  }

  private void connectToNewGateway() {
    simulated = new SimulatedGateway(node);
    phone = new Caller(() -> simulated.gateway);
    phone.can = Caller.deviceWith(Capabilities.PATCH);
    phone.hello(Filter.all("tags", ""));
  }

  private void writeBatch(String one, String other) {
    batches++;
    node.writeBatch(Map.of(one + batches, "tags|" + one, other + batches, "tags|" + other));
  }

  /** Returns the items without problems of a complete list. */
  private List<EntityState> poll(Filter... named) {
    Frame.Changes changes = phone.changes(cursor, named);
    assertThat(changes.more()).isFalse();
    cursor = changes.from();
    changes.items().forEach(item -> behind.add(item.id()));
    List<EntityState> taken = changes.items().stream().filter(it -> it.problem() == null).toList();
    taken.forEach(item -> behind.remove(item.id()));
    return taken;
  }

  private List<EntityState> sync() {
    return poll(Filter.of("tags", behind.toArray(String[]::new)));
  }

  private void assertRepairSends(String... ids) {
    node.unreadable.remove("tags|b");
    connectToNewGateway(); // the old one caches the failure for some seconds
    assertThat(sync())
        .filteredOn(item -> item.together() && item.state() != null)
        .extracting(EntityState::id)
        .containsExactly(ids);
    assertThat(SyncCursor.parse(cursor).waiting()).isEmpty();
  }

  @Test
  void aStoredCursorStillNamesItsWaitingParts() {
    assertThat(poll()).isEmpty();
    String stored = "AQQBX4CAgICAgICAQMCEPQJfd_mTmOee7tz2WwECX3eYx5eDgOKxtnQBBm5vZGUtMQAE";
    assertThat(SyncCursor.parse(stored).waiting())
        .hasSize(2)
        .isEqualTo(SyncCursor.parse(cursor).waiting());
  }

  @Test
  void onlyConnectedBatchesWait() {
    writeBatch("c", "d");
    writeBatch("a", "c");
    writeBatch("x", "y");
    simulated.write("z");
    assertThat(poll()).extracting(EntityState::id).containsExactly("x", "y", "z");
    writeBatch("d", "e");
    writeBatch("x", "y");
    assertThat(sync()).extracting(EntityState::id).containsExactly("x", "y");
    assertRepairSends("a", "b", "c", "d", "e");
  }

  @Test
  void aLaterWriteAndAnotherGatewayDoNotRevealAPart() {
    assertThat(poll()).isEmpty();
    connectToNewGateway();
    assertThat(sync()).isEmpty();
    simulated.write("a");
    Frame.Changes live = (Frame.Changes) phone.ask(new Frame.Got(2, cursor, List.of(), 50_000));
    assertThat(live.items()).singleElement().matches(item -> item.problem() != null);
    cursor = live.from();
    assertRepairSends("a", "b");
  }

  @Test
  void aWaitingEntityIsErasedAtOnce() {
    assertThat(poll()).isEmpty();
    node.unreadable.put("tags|a", new EntityErasedException("a", null));
    simulated.write("a");
    assertThat(poll()).singleElement().matches(item -> item.erased() != null);
    assertRepairSends("b");
  }

  @Test
  void aPartDoesNotWaitForAnEntityThatTheDeviceHasDropped() {
    assertThat(poll()).isEmpty();
    behind.remove("b");
    assertThat(sync()).extracting(EntityState::id).containsExactly("a");
  }

  @Test
  void aSecondDamagedEntityKeepsTheRepairedBatchWaiting() {
    assertThat(poll()).isEmpty();
    node.unreadable.put("tags|c", node.unreadable.remove("tags|b"));
    connectToNewGateway();
    writeBatch("a", "c");
    assertThat(sync()).isEmpty();
    node.unreadable.clear();
    assertRepairSends("a", "b", "c");
  }

  @Test
  void beyondTheLimitOnlyTheDamagedEntityWaits() {
    for (int i = 2; i < WaitingParts.MAX_ENTITIES; i++) {
      writeBatch("a", "c" + i + "-");
    }
    assertThat(poll()).isEmpty();
    writeBatch("a", "last");
    assertThat(sync()).hasSize(WaitingParts.MAX_ENTITIES);
    assertThat(behind).containsExactly("b");
  }
}
