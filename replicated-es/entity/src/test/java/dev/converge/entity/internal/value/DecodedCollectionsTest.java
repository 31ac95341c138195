package dev.converge.entity.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DecodedCollectionsTest {
  record Counts(Map<String, Integer> counts) {}

  private static final class WithDefault extends AbstractMap<String, Integer> {
    private final Map<String, Integer> entries = Map.of("tea", 1);

    @Override
    public Set<Entry<String, Integer>> entrySet() {
      return entries.entrySet();
    }

    @Override
    public Integer get(Object key) {
      return entries.getOrDefault(key, 0);
    }
  }

  @Test
  void a_map_of_an_unknown_class_is_not_replaced_even_if_nothing_is_added_to_it() {
    assertThat(differenceFromDecoded(new WithDefault())).contains("counts");
    assertThat(differenceFromDecoded(Collections.unmodifiableMap(new WithDefault())))
        .contains("counts");
    assertThat(differenceFromDecoded(Map.of("tea", 1))).isNull();
  }

  private static String differenceFromDecoded(Map<String, Integer> map) {
    return Differences.find(
        Differences.Mode.STATE, new Counts(map), new Counts(new LinkedHashMap<>(map)));
  }
}
