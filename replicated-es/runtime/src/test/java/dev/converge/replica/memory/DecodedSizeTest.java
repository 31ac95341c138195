package dev.converge.replica.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DecodedSizeTest {
  private static final byte[] DENSE = ("[" + "[0],".repeat(10_000) + "0]").getBytes(UTF_8);

  @Test
  void smallValuesCountMoreThanTheirBytesInEitherEncodingAndInsideACheckpoint() throws Exception {
    CBORMapper cbor = new CBORMapper();
    for (byte[] encoded :
        List.of(
            DENSE,
            cbor.writeValueAsBytes(Collections.nCopies(10_000, List.of(0))),
            cbor.writeValueAsBytes(Map.of("state", DENSE)))) {
      assertThat(DecodedSize.of(encoded)).isBetween(480_000, 481_000);
    }
  }

  @Test
  void stringsAndUnknownEncodingsCountAsTheirBytes() {
    byte[] text = ("[\"" + "a, [b], \\\"{c}".repeat(5_000) + "\"]").getBytes(UTF_8);
    assertThat(DecodedSize.of(text)).isEqualTo(text.length);
    byte[] random = new byte[100_000];
    new Random(1).nextBytes(random);
    assertThat(DecodedSize.of(random)).isEqualTo(random.length);
  }
}
