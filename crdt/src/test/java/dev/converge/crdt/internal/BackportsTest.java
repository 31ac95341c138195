package dev.converge.crdt.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares each replacement with the method of the JDK that it stands for. */
class BackportsTest {
  @Test
  void bytesAreComparedAndSpelledAsByTheJdk() {
    Random random = new Random(26);
    for (int i = 0; i < 500; i++) {
      byte[] a = new byte[random.nextInt(40)];
      random.nextBytes(a);
      byte[] b = Arrays.copyOf(a, 1 + random.nextInt(40));
      b[random.nextInt(b.length)] = (byte) random.nextInt();
      int shorter = Math.min(a.length, b.length);
      assertThat(ByteArrays.compareUnsigned(a, b)).isEqualTo(Arrays.compareUnsigned(a, b));
      assertThat(ByteArrays.loopedPrefix(a, b, shorter))
          .isEqualTo(ByteArrays.commonPrefix(a, b, shorter));
      assertThat(Hex.format(a)).isEqualTo(HexFormat.of().formatHex(a));
      assertThat(Hex.parse(Hex.format(a).toUpperCase(Locale.ROOT))).isEqualTo(a);
    }
    for (String bad : List.of("a", "0g", "-1", "\u0661\u0662")) {
      assertThatThrownBy(() -> Hex.parse(bad)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void collectedListsHoldNullsAndCannotBeChanged() {
    List<String> list = Backports.listOf(Stream.of("a", null));
    assertThat(list).isEqualTo(Stream.of("a", null).toList()).isUnmodifiable();
  }

  @Test
  void theSameCharactersAreBlank() {
    assertThat(IntStream.range(0, 0x11000).mapToObj(Character::toString))
        .allMatch(text -> Backports.isBlank(text) == text.isBlank());
  }
}
