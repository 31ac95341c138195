package dev.converge.pekko.entity.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FoldCacheTest {
  private final FoldCache<Long> folds = new FoldCache<>(() -> 0, 350_000, bytes -> bytes);
  private final List<String> read = new ArrayList<>();

  private void look(String key, long bytes) {
    folds.look(
        key,
        fold -> 0,
        kept -> {
          if (kept == null) {
            read.add(key);
          }
          return bytes;
        },
        fold -> fold);
  }

  @Test
  void the_least_recently_used_fold_is_dropped_beyond_the_limit() {
    List.of("a", "b", "c", "a", "d", "a", "c", "b").forEach(key -> look(key, 100_000));
    assertThat(read).containsExactly("a", "b", "c", "d", "b");
  }

  @Test
  void a_fold_larger_than_the_limit_stays_only_until_another_is_needed() {
    List.of("a", "a", "b", "a").forEach(key -> look(key, 1_000_000));
    assertThat(read).containsExactly("a", "b", "a");
  }

  @Test
  void a_reader_that_pages_backwards_leaves_a_limited_number_of_folds() {
    FoldCache<Long> positions = new FoldCache<>(() -> 0, 350_000, position -> 1);
    List<Long> offered = new ArrayList<>();
    for (long position = 100; position > 0; position--) {
      long wanted = position;
      offered.clear();
      positions.look(
          "a",
          fold -> offered.add(fold) && fold <= wanted ? fold : -1,
          kept -> wanted,
          fold -> fold);
    }
    assertThat(offered).hasSize(FoldCache.MAX_FOLDS).endsWith(2L);
  }
}
