package dev.converge.node.sync.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.edge.protocol.internal.WriteItem.Corrected;
import dev.converge.engine.event.OriginId;
import dev.converge.node.entity.EscrowType;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.pekko.RunOptions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ForwardedWriteTest {
  @Test
  void verdictsKeepTheirCodesAndConflictsBetweenWorkers() {
    WriteName name = new WriteName("run", 1);
    WriteItem item =
        new WriteItem(
            name, "t", "a", NullNode.instance, "", List.of(), 0, Corrected.STEADY, 0, 0, "");
    ForwardedWrite write = new ForwardedWrite(item, RunOptions.DEFAULT, null, null);
    var wire = ForwardedWrite.verdicts(List.of(write, write));
    List<Optional<Verdict>> verdicts =
        List.of(
            Optional.of(Verdict.refused(name, "command", "no seats").withCode("full")),
            Optional.of(Verdict.conflict(name, "place", "conflict", "concurrent")));
    assertThat(wire.decode(wire.encode(verdicts))).isEqualTo(verdicts);
  }

  @Test
  void theHostNamesTheDeviceAsTheAuthorOfAnOlderWorkersCommandToAnEscrow() {
    WriteName name = new WriteName("run", 1);
    WriteItem item =
        new WriteItem(
            name, "escrow", "a", NullNode.instance, "", List.of(), 0, Corrected.STEADY, 0, 0, "");
    RunOptions options = RunOptions.DEFAULT.withRequest(new OriginId(name.request("till-1")));
    DeviceTypes types = new DeviceTypes(List.of(new EscrowType()));
    assertThat(new ForwardedWrite(item, options, null, null).optionsIn(types))
        .isEqualTo(options.by("till-1"));
  }
}
