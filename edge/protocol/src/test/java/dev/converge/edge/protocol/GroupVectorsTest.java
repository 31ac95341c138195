package dev.converge.edge.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.GroupSums;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The comparison of a device's ids with a gateway's sums. */
class GroupVectorsTest {
  @TestFactory
  List<DynamicTest> suspects() {
    return Vectors.of("groups", GroupVectorsTest::check);
  }

  private static void check(JsonNode vector) {
    List<Filter> want = new ArrayList<>();
    for (JsonNode filter : vector.path("want")) {
      want.add(
          new Filter(
              filter.path("type").asText(),
              new TreeSet<>(texts(filter.path("ids"))),
              filter.path("prefix").textValue()));
    }
    List<EntityState> held = new ArrayList<>();
    for (JsonNode state : vector.path("held")) {
      List<String> groups = texts(state.path("groups"));
      if (vector.has("access")) {
        groups.retainAll(texts(vector.path("access")));
      }
      if (state.path("time").asLong() != 0) {
        held.add(
            EntityState.shown(state.path("t").asText(), state.path("k").asText(), "", 1, state)
                .withGroups(groups));
      }
    }
    GroupSums own = new GroupSums(want);
    held.forEach(state -> own.add(state.type(), state.id(), state.groups()));
    List<Frame.Sum> gateway = new ArrayList<>();
    for (JsonNode sum : vector.path("sums")) {
      gateway.add(
          new Frame.Sum(
              sum.path("group").asText(), sum.path("filter").asInt(), sum.path("sum").asLong()));
    }

    GroupSums.Difference difference = own.differenceFrom(vector.has("sums") ? gateway : own.sums());

    assertThat(
            held.stream()
                .filter(state -> difference.isSuspect(state.type(), state.id(), state.groups()))
                .map(state -> state.type() + '|' + state.id())
                .sorted()
                .toList())
        .isEqualTo(texts(vector.path("suspects")));
    assertThat(difference.isEmpty()).isEqualTo(vector.path("suspects").isEmpty());
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(text -> texts.add(text.asText()));
    return texts;
  }
}
