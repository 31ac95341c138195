package dev.converge.node.sync.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.RecentChanges.Delta;
import dev.converge.node.sync.region.PartitionStatus.Tails;
import dev.converge.node.sync.region.PartitionStatus.WithTails;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionStatusTest {
  @Test
  void theTailsFollowTheBytesOfTheFirstVersion() {
    VersionVector stable = VersionVector.empty().with(ReplicaId.of("eu"), 7);
    var status = new PartitionStatus(true, 1, 2, false, Map.of(), new Delta(stable, null, null));
    var whole = new WithTails(status, new Tails(stable, List.of(ReplicaId.of("ap"))));
    HexFormat hex = HexFormat.of();
    String bytes =
        hex.formatHex(PartitionStatus.WIRE.encode(status)) + "01026575000e" + "0102617000";

    assertThat(hex.formatHex(WithTails.WIRE.encode(whole))).isEqualTo(bytes);
    assertThat(WithTails.WIRE.decode(hex.parseHex(bytes))).isEqualTo(whole);
  }
}
