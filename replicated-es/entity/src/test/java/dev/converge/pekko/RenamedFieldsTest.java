package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.entity.internal.codec.Cbor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** An error about a missing field names the stored fields, and no setting of Jackson. */
class RenamedFieldsTest {
  record Added(long amount) {}

  record Order(List<Added> lines) {}

  record Named(String name) {
    Named {
      Objects.requireNonNull(name);
    }
  }

  private static byte[] stored(Object value) throws Exception {
    return Cbor.MAPPER.writeValueAsBytes(value);
  }

  @Test
  void aRenamedNumberOfAnEvent() {
    assertThatThrownBy(() -> EventCodec.cbor(Added.class).decode(stored(Map.of("by", 1))))
        .hasMessage(
            "cannot decode Added: the field 'amount' has no value; the encoded fields are [by]");
  }

  @Test
  void aRenamedNumberInAListOfAState() {
    assertThatThrownBy(() ->
            StateCodec.cbor(Order.class).decode(stored(Map.of("lines", List.of(Map.of("by", 1))))))
        .hasMessageEndingWith(
            "the field 'lines/0/amount' has no value; the encoded fields are [by]");
  }

  @Test
  void aRenamedObjectThatTheConstructorRequires() {
    assertThatThrownBy(() -> EventCodec.cbor(Named.class).decode(stored(Map.of("title", "a"))))
        .hasMessageContainingAll(
            "the constructor of Named threw java.lang.NullPointerException",
            "the encoded fields are [title]");
  }
}
