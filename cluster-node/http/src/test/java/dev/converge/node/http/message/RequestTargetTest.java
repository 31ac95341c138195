package dev.converge.node.http.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestTargetTest {
  @ParameterizedTest
  @CsvSource({
    "/a/b%2Fc, a|b/c",
    "/a+b;c=d, a+b;c=d",
    "/%C3%A4/%F0%9F%98%80, ä|😀",
    "//a//b/, a|b",
    "/a/./b/../c, a|c",
    "/a/b/%2E%2E/c, a|c",
    "/a//../b, a|b",
    "/../../a?b/c, a"
  })
  void aPathIsSplitAndThenDecodedAndNormalized(String target, String segments) {
    assertThat(String.join("|", RequestTarget.parse(target).segments())).isEqualTo(segments);
  }

  @Test
  void aQueryIsDecodedLikeAForm() {
    assertThat(RequestTarget.parse("/?a=1+2%2B3&&b&c=x=y&a=%C3%A4&d=e;f").parameters())
        .isEqualTo(
            Map.of(
                "a",
                List.of("1 2+3", "ä"),
                "b",
                List.of(""),
                "c",
                List.of("x=y"),
                "d",
                List.of("e;f")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/%", "/%4", "/%zz", "/a b", "/ä", "/a#b", "/?a={", "/a\\b"})
  void aCharacterThatNeedsEncodingIsRejected(String target) {
    assertThatIllegalArgumentException().isThrownBy(() -> RequestTarget.parse(target));
  }
}
