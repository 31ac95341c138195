package dev.converge.replica.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.StaleContextException;
import org.junit.jupiter.api.Test;

class WireFailuresTest {
  private static RuntimeException read(BinaryWriter out) {
    BinaryReader in = new BinaryReader(out.toByteArray(), DecodingLimits.INPUT_SIZE);
    RuntimeException error = WireFailures.read(in);
    in.expectEnd();
    return error;
  }

  private static RuntimeException relayed(Throwable error) {
    BinaryWriter out = new BinaryWriter();
    WireFailures.write(out, error);
    return read(out);
  }

  @Test
  void aRefusalKeepsItsCodeAndClassBetweenWorkers() {
    RuntimeException refusal = relayed(new CommandRefusedException("full", "no seats"));
    assertThat(refusal).hasMessage("no seats").hasNoCause();
    assertThat(RefusalCodes.of(refusal)).isEqualTo("full");
    assertThat(relayed(new StaleContextException("cart", "c")))
        .isInstanceOf(StaleContextException.class);
  }

  @Test
  void aRefusalOfAWorkerThatSendsNoCodeHasTheDefaultOne() {
    BinaryWriter out = new BinaryWriter().writeString("REFUSED").writeBytes("no".getBytes(UTF_8));
    assertThat(read(out.writeBoolean(false)))
        .isInstanceOfSatisfying(
            CommandRefusedException.class, it -> assertThat(it.code()).isEqualTo("refused"));
  }
}
