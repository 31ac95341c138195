package dev.converge.replica.merge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.sql.IdOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdMergeTest {
  private static final List<String> IDS =
      IntStream.range(10_000, 15_000).mapToObj(Integer::toString).toList();

  private int idsRead;

  private IdMerge.Source source(List<String> sorted) {
    return (after, limit) -> {
      List<String> page =
          sorted.stream()
              .filter(id -> IdOrder.BY_CODE_POINT.compare(id, after) > 0)
              .limit(limit)
              .toList();
      idsRead += page.size();
      return page;
    };
  }

  private List<IdMerge.Source> sixteen(ToIntFunction<String> placement) {
    return IntStream.range(0, 16)
        .mapToObj(n -> source(IDS.stream().filter(id -> placement.applyAsInt(id) == n).toList()))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100, 2_000})
  void pages_list_every_id_once_and_read_a_bounded_number_however_the_ids_are_spread(int run) {
    List<IdMerge.Source> sources = sixteen(id -> Integer.parseInt(id) / run % 16);
    List<String> listed = new ArrayList<>();
    List<String> page;
    do {
      idsRead = 0;
      page = IdMerge.first(sources, listed.isEmpty() ? "" : listed.get(listed.size() - 1), 500);
      listed.addAll(page);
      assertThat(idsRead).isLessThan(4 * 500);
    } while (page.size() == 500);
    assertThat(listed).isEqualTo(IDS);
  }

  @Test
  void ids_are_merged_by_code_point() {
    List<IdMerge.Source> sources = List.of(source(List.of("a", "😀")), source(List.of("ｱ")));
    assertThat(IdMerge.first(sources, "", Integer.MAX_VALUE)).containsExactly("a", "ｱ", "😀");
    assertThat(IdMerge.first(sources, "a", 1)).containsExactly("ｱ");
    assertThat(IdMerge.first(sources, "", 0)).isEmpty();
  }
}
