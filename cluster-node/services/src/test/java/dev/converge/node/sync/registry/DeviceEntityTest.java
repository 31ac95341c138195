package dev.converge.node.sync.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.node.sync.registry.DeviceEntity.Change;
import dev.converge.pekko.Effect;
import dev.converge.pekko.StateCodec;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DeviceEntityTest {
  private final DeviceEntity entity = new DeviceEntity();
  private final ReplicatedEntityTestKit<DeviceRecord, Change, Change> kit =
      ReplicatedEntityTestKit.create(entity.model(), "a", "b");

  private static DeviceRecord entry(String hash) {
    return new DeviceRecord(hash, "fleet", List.of("note"), List.of(), 0, false, 0);
  }

  private void run(String node, Change command) {
    kit.passTime(10);
    ((Effect.Persist<Change>) entity.onCommand(kit.at(node).state(), command))
        .events()
        .forEach(kit.at(node)::run);
  }

  @Test
  void aRevocationWinsOverALaterEnrolmentThatHadNotSeenIt() {
    run("a", Change.REVOKE);
    run("b", new Change(entry("aa"), true));
    assertThat(kit.deliverAll().at("b").state().revoked()).isTrue();
    run("b", new Change(entry("bb"), true));
    assertThat(kit.deliverAll().at("a").state()).isEqualTo(entry("bb").with(false, 1));
  }

  @Test
  void ofTwoFirstEnrolmentsTheEarlierCounts() {
    run("b", new Change(entry("aa"), false));
    run("a", new Change(entry("bb"), false));
    assertThat(kit.deliverAll().at("a").state()).isEqualTo(entry("aa"));
  }

  @Test
  void storedEventsAndStatesAreReadForEver() {
    Base64.Decoder bytes = Base64.getDecoder();
    assertThat(
            DeviceEntity.TYPE
                .events()
                .decode(
                    bytes.decode(
                        "v2hlbnJvbGxlZL9kaGFzaGJhYWJieWVmbGVldGV0eXBlc4Fkbm90ZWZ3cml0ZXOAZXVudGlsAGdyZXZva2Vk9GtyZXZvY2F0aW9ucwD/aHJlcGxhY2Vz9f8=")))
        .isEqualTo(new Change(entry("aa"), true));
    assertThat(DeviceEntity.TYPE.events().decode(bytes.decode("v2hlbnJvbGxlZPZocmVwbGFjZXP0/w==")))
        .isEqualTo(Change.REVOKE);
    StateCodec<DeviceRecord> states = Objects.requireNonNull(DeviceEntity.TYPE.states());
    assertThat(
            states.decode(
                bytes.decode(
                    "v2RoYXNoYmFhYmJ5ZWZsZWV0ZXR5cGVzgWRub3RlZndyaXRlc4BldW50aWwAZ3Jldm9rZWT0a3Jldm9jYXRpb25zAP8=")))
        .isEqualTo(entry("aa"))
        .isEqualTo(states.decode(states.encode(entry("aa"))));
  }
}
