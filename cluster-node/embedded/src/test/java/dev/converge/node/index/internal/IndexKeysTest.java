package dev.converge.node.index.internal;

import static dev.converge.node.index.internal.Values.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.config.internal.IndexColumn;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexKeysTest {
  private static String hex(JsonNode value) {
    return HexFormat.of().formatHex(IndexKeys.column(value));
  }

  private static List<String> keys(JsonNode state, String... paths) {
    List<IndexColumn> columns = Arrays.stream(paths).map(IndexColumn::parse).toList();
    return IndexKeys.of(state, columns).stream()
        .filter(key -> !IndexKeys.isRepeat(key))
        .map(HexFormat.of()::formatHex)
        .toList();
  }

  @Test
  void keysOfTwoColumnsSortAsTheirValues() {
    long seed = Long.getLong("converge.seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      JsonNode a1 = Values.random(random);
      JsonNode a2 = Values.random(random);
      JsonNode b1 = Values.random(random);
      JsonNode b2 = Values.random(random);
      int expected = Values.compare(a1, b1) != 0 ? Values.compare(a1, b1) : Values.compare(a2, b2);
      int actual =
          IndexKeys.ORDER.compare(
              IndexKeys.concat(IndexKeys.column(a1), IndexKeys.column(a2)),
              IndexKeys.concat(IndexKeys.column(b1), IndexKeys.column(b2)));
      assertThat(Integer.signum(actual))
          .as("seed %d: (%s, %s) against (%s, %s)", seed, a1, a2, b1, b2)
          .isEqualTo(Integer.signum(expected));
    }
  }

  @Test
  void equalNumbersHaveOneKeyWhateverTheirNotation() {
    assertThat(List.of(json("1e2"), json("100.00"), DoubleNode.valueOf(100)))
        .allSatisfy(it -> assertThat(hex(it)).isEqualTo(hex(json("100"))));
    assertThat(hex(FloatNode.valueOf(0.1f))).isEqualTo(hex(json("0.1")));
    assertThat(hex(DoubleNode.valueOf(-0.0))).isEqualTo(hex(json("0")));
    assertThat(hex(DoubleNode.valueOf(Double.NaN))).isEqualTo(hex(json("null")));
  }

  @Test
  void timestampsSortByTimeAndAfterTheirDate() {
    List<String> ascending =
        List.of(
            "2027-01-01",
            "2027-01-01T11:00:00+02:00",
            "2027-01-01T10:00Z",
            "2027-01-01T10:00:00.5Z",
            "2027-01-01T11:00:01+01:00[Europe/Berlin]",
            "2027-01-02");
    assertThat(ascending.stream().map(it -> hex(Json.text(it))).toList())
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(hex(Json.text("2027-01-01T10:00:00.000Z")))
        .isEqualTo(hex(Json.text("2027-01-01T05:00-05:00")));
    assertThat(IndexKeys.column(Json.text("2027-13-01T10:00Z"))).as("no date").hasSize(19);
  }

  @Test
  void computedTimesSortAndDecodeOverTheWholeRange() {
    List<Instant> times =
        List.of(Instant.MIN, Instant.ofEpochSecond(-1, 5), Instant.EPOCH, Instant.MAX);
    List<byte[]> keys = times.stream().map(IndexKeys::time).toList();
    assertThat(keys).isSortedAccordingTo(IndexKeys.ORDER);
    assertThat(keys.stream().map(IndexKeys::timeOf).toList()).isEqualTo(times);
  }

  @Test
  void arraysGiveAKeyForEachDistinctElementAndOtherShapesCountAsNull() {
    JsonNode state = json("{'items':[{'sku':'b'},{'sku':'a'},{'sku':'b'}],'none':[],'object':{}}");
    assertThat(keys(state, "items.sku")).containsExactly("076100", "076200");
    assertThat(keys(state, "none", "items.sku")).containsExactly("01076100", "01076200");
    assertThat(keys(state, "object", "missing.deeper")).containsExactly("0101");
  }

  @Test
  void columnsFromOneArrayStayWithTheirElement() {
    JsonNode state =
        json(
            "{'to':['x','y'],'lines':[{'sku':'a','qty':true,'parts':[{'n':'p'},{'n':'q'}]},"
                + "{'sku':'b','qty':false}]}");
    assertThat(keys(state, "lines.sku", "lines.qty")).containsExactly("07610003", "07620002");
    assertThat(keys(state, "lines.parts.n", "lines.sku"))
        .containsExactly("01076200", "077000076100", "077100076100");
    assertThat(keys(state, "lines.sku", "to", "lines.qty"))
        .containsExactly("07610007780003", "07610007790003", "07620007780002", "07620007790002");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2027-01-01T10:00:00+0100",
        "2027-01-01T10:00:00.000+01",
        "2027-01-01T04:30-0430",
        "2027-01-01T09:00:00,0Z",
        "2027-01-01t09:00:00z",
        "2027-01-01T09Z"
      })
  void everyNotationOfAnOffsetGivesTheSameKey(String time) {
    assertThat(hex(Json.text(time))).isEqualTo(hex(Json.text("2027-01-01T09:00:00Z")));
  }

  @Test
  void longKeysAndTooManyCombinationsAreRefused() {
    ObjectNode state = Json.object().put("long", "x".repeat(IndexKeys.MAX_BYTES));
    for (int i = 0; i < 101; i++) {
      state.withArray("many").add(i);
      state.withArray("more").add(i);
    }
    assertThat(keys(state, "many")).hasSize(101);
    assertThatIllegalArgumentException().isThrownBy(() -> keys(state, "many", "more"));
    assertThatIllegalArgumentException().isThrownBy(() -> keys(state, "long"));
  }

  @Test
  void keysAndCursorsKeepFormatVersionOne() {
    assertThat(json("[null,false,true,-1.5,0,120,1e200,'a']").valueStream().map(it -> hex(it)))
        .containsExactly(
            "01",
            "02",
            "03",
            "047ececaff",
            "05",
            "0683313200",
            "06fe80000000000000c93100",
            "076100");
    assertThat(new Position(IndexKeys.column(Json.text("a")), "o1").cursor())
        .isEqualTo("AQADB2EAbzE");
    Position parsed = Position.parse("AQADB2EAbzE");
    assertThat(HexFormat.of().formatHex(parsed.key())).isEqualTo("076100");
    assertThat(parsed.id()).isEqualTo("o1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "o/1", "AQ", "AgADB2EAbzE", "AQADB2EA", "Af__B2EAbzE"})
  void aMalformedCursorIsRefused(String cursor) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> IndexQuery.by("any").cursor(cursor))
        .withMessageContaining("cursor");
  }
}
