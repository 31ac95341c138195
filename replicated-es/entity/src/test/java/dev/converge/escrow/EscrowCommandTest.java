package dev.converge.escrow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.TypeCodecs;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EscrowCommandTest {
  @Test
  void commandsTravelBetweenWorkersInTheBytesOfEarlierReleases() {
    var codec = new TypeCodecs<>(Escrow.TYPE).commands();
    Map<EscrowCommand, String> recorded =
        Map.of(
            new EscrowCommand.Add(1), "bf6540747970656361646466616d6f756e7401ff",
            new EscrowCommand.Take(2), "bf6540747970656474616b6566616d6f756e7402ff",
            new EscrowCommand.Return(3), "bf6540747970656672657475726e66616d6f756e7403ff",
            new EscrowCommand.Acquire(4), "bf654074797065676163717569726566616d6f756e7404ff",
            new EscrowCommand.Release(5), "bf6540747970656772656c6561736566616d6f756e7405ff",
            new EscrowCommand.Reclaim("device:a"),
                "bf654074797065677265636c61696d66686f6c646572686465766963653a61ff");

    recorded.forEach((command, hex) -> {
      assertThat(HexFormat.of().formatHex(codec.encode(command))).isEqualTo(hex);
      assertThat(codec.decode(HexFormat.of().parseHex(hex), skipped -> {})).isEqualTo(command);
    });
  }

  @Test
  void theNewerCommandsTravelToo() {
    var codec = new TypeCodecs<>(Escrow.TYPE).commands();
    assertThat(
            List.of(
                new EscrowCommand.Deliver(1, "node:eu"),
                new EscrowCommand.SetHome("node:eu"),
                new EscrowCommand.SetHome(null),
                new EscrowCommand.ReturnSale(2, "order-1"),
                new EscrowCommand.WriteOff(3),
                new EscrowCommand.Transfer(4, "other"),
                new EscrowCommand.Close(),
                new EscrowCommand.Reopen()))
        .allSatisfy(it -> assertThat(codec.decode(codec.encode(it), skipped -> {})).isEqualTo(it));
  }
}
