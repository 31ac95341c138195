package dev.converge.node.index.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.index.IndexFileTest;
import dev.converge.node.index.IndexGroups.Group;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.json.Json;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TotalsTest {
  private static List<byte[]> keys(IndexDefinition index, String state) {
    JsonNode json = Json.read(state.replace('\'', '"').getBytes(UTF_8));
    return index.keys(json, json);
  }

  private static List<Group> groups(String paths, int groupBy, String... states) {
    IndexDefinition index = IndexFileTest.index("i", paths.split(","));
    Totals totals = new Totals(index, IndexQuery.by("i"), groupBy);
    for (String state : states) {
      keys(index, state).forEach(totals::add);
    }
    return totals.page().groups();
  }

  @Test
  void everyKeyDecodesToItsValues() {
    long seed = Long.getLong("converge.seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 5_000; i++) {
      byte[] first = IndexKeys.column(Values.random(random));
      byte[] second = IndexKeys.column(Values.random(random));
      assertThat(KeyColumns.values(IndexKeys.concat(first, second)))
          .as("seed %d", seed)
          .map(IndexKeys::column)
          .containsExactly(first, second);
    }
  }

  @Test
  void decimalsAreAddedExactly() {
    Group all =
        groups("a", 0, "{'a':0.1}", "{'a':0.2}", "{'a':1e30}", "{'a':-0.005}", "{'a':0}").get(0);
    assertThat(all.sum()).contains(new BigDecimal("1000000000000000000000000000000.295"));
    assertThat(all.min().decimalValue()).isEqualTo(new BigDecimal("-0.005"));
    assertThat(all.max().decimalValue()).isEqualByComparingTo("1e30");
  }

  @Test
  void aValueThatIsNoNumberWithholdsTheSumButAMissingOneDoesNot() {
    Group missing = groups("a", 0, "{'a':5}", "{}", "{'a':null}").get(0);
    assertThat(missing.sum()).contains(BigDecimal.valueOf(5));
    assertThat(List.of(missing.count(), missing.missing())).containsExactly(3L, 2L);

    for (String other : List.of("'12.50'", "true", "1e999999999")) {
      Group mixed = groups("a", 0, "{'a':5}", "{'a':" + other + "}").get(0);
      assertThat(mixed.sum()).isEmpty();
      assertThat(mixed.nonNumeric()).isEqualTo(1);
      assertThat(mixed.sumOfNumbers()).isEqualTo(BigDecimal.valueOf(5));
    }
  }

  @Test
  void equalLinesAreAllAddedButARepeatedTagDoesNotDoubleATotal() {
    String order = "{'tags':['x','x'],'total':7,'lines':[{'s':'tea','n':2},{'s':'tea','n':2}]}";
    assertThat(groups("lines.s,lines.n", 1, order).get(0).sum()).contains(BigDecimal.valueOf(4));
    assertThat(groups("tags,lines.n", 1, order).get(0).sum()).contains(BigDecimal.valueOf(4));
    assertThat(groups("tags,total", 1, order).get(0).sum()).contains(BigDecimal.valueOf(7));
    assertThat(keys(IndexFileTest.index("i", "a"), "{'a':[true,true,true]}"))
        .map(HexFormat.of()::formatHex)
        .containsExactly("03", "0002030000000000000002");
  }

  @Test
  void nothingHasOneTotalAndNoGroup() {
    assertThat(groups("a", 0)).singleElement().extracting(Group::count).isEqualTo(0L);
    assertThat(groups("a", 1)).isEmpty();
  }

  @Test
  void aLowerColumnIgnoresCaseInStatesAndQueries() {
    assertThat(groups("lower(a)", 1, "{'a':'Zoe'}", "{'a':'ada'}", "{'a':'ADA'}", "{'a':'Äß'}"))
        .map(group -> group.key().get(0).asText() + group.count())
        .containsExactly("ada2", "zoe1", "äss1");

    IndexDefinition index = IndexFileTest.index("i", "a", "lower(b)", "lower(c)");
    Position entry =
        new Position(keys(index, "{'a':'X','b':'Ada','c':'2027-01-01T10:00+01:00'}").get(0), "id");
    IndexQuery x = IndexQuery.by("i").equal("X");
    assertThat(
            List.of(
                x.equal("aDA").equal("2027-01-01T09:00:00Z"),
                x.from("AD").below("AE"),
                x.above("ADA"),
                IndexQuery.by("i").equal("x")))
        .map(query -> query.range(index.paths()).contains(entry))
        .containsExactly(true, true, false, false);
  }
}
