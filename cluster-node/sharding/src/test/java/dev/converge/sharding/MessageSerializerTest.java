package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.sharding.Message.Batch;
import dev.converge.sharding.Message.Call;
import dev.converge.sharding.Message.Outcome;
import dev.converge.sharding.Message.Payload;
import dev.converge.sharding.Message.Reply;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The format of batches, which workers of different versions must agree on. */
class MessageSerializerTest {
  private static final String MANIFEST = "batch/2";

  private static final byte[] FIXTURE =
      HexFormat.of()
          .parseHex(
              "02fffffffffffffffe7e06687474702f310465752d3100904e01fffffffffffffff90201020004"
                  + "00000000000000030103732f3102c3bc01000000010970656b6b6f3a2f2f728080800104800000"
                  + "000000000004444f4e45010900028000000000000000084e4f545f484552450109000280000000"
                  + "00000000064641494c454401090002800000000000000007554e4b4e4f574e01090002");

  private static final Batch BATCH =
      new Batch(
          List.of(
              new Call(-2, 63, "http/1", "eu-1", false, 5_000, -7L, Payload.of(new byte[] {1, 2})),
              new Call(
                  3,
                  -1,
                  "s/1",
                  "ü",
                  true,
                  0,
                  null,
                  new Payload(new byte[0], "pekko://r", 1 << 20))),
          Stream.of(Outcome.DONE, Outcome.NOT_HERE, Outcome.FAILED, Outcome.UNKNOWN)
              .map(outcome -> new Reply(Long.MIN_VALUE, outcome, Payload.of(new byte[] {9})))
              .toList());

  private final MessageSerializer serializer = new MessageSerializer();

  @Test
  void aBatchIsWrittenAndReadAsItsFixture() throws NotSerializableException {
    assertThat(serializer.manifest(BATCH)).isEqualTo(MANIFEST);
    assertThat(serializer.toBinary(BATCH)).isEqualTo(FIXTURE);
    assertThat(serializer.fromBinary(FIXTURE, MANIFEST))
        .usingRecursiveComparison()
        .isEqualTo(BATCH);
  }

  @Test
  void theSingleMessagesOfTheLastReleaseAreRead() throws IOException {
    Call call = BATCH.calls().getFirst();
    Reply reply = BATCH.replies().getFirst();
    CBORMapper cbor = new CBORMapper();
    byte[] located =
        cbor.writeValueAsBytes(
            Map.of(
                "partition",
                1,
                "sentAt",
                2,
                "hostTime",
                3,
                "isServing",
                true,
                "served",
                List.of(1)));

    assertThat(serializer.fromBinary(cbor.writeValueAsBytes(call), "call/1"))
        .usingRecursiveComparison()
        .isEqualTo(call);
    assertThat(serializer.fromBinary(cbor.writeValueAsBytes(reply), "reply/1"))
        .usingRecursiveComparison()
        .isEqualTo(reply);
    assertThat(serializer.fromBinary(located, "located/1"))
        .isEqualTo(new Message.Located(1, 2, 3, List.of(1)));
  }

  @Test
  void aTruncatedBatchIsNotSerializable() {
    for (int length = 0; length < FIXTURE.length; length++) {
      byte[] truncated = Arrays.copyOf(FIXTURE, length);

      assertThatThrownBy(() -> serializer.fromBinary(truncated, MANIFEST))
          .isInstanceOf(NotSerializableException.class)
          .hasMessageStartingWith("invalid message batch/2");
    }
  }
}
