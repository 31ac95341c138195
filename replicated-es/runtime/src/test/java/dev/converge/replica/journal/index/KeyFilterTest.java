package dev.converge.replica.journal.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyFilterTest {
  private static final int KEYS = 300_000;

  private static KeyFilter filled(long maxBytes) {
    KeyFilter filter = new KeyFilter(maxBytes);
    IntStream.range(0, KEYS).forEach(i -> filter.add("note|doc-" + i));
    assertThat(found(filter, 0)).as("added keys").isEqualTo(KEYS);
    return filter;
  }

  private static long found(KeyFilter filter, int from) {
    return IntStream.range(from, from + KEYS)
        .filter(i -> filter.mayContain("note|doc-" + i))
        .count();
  }

  @Test
  void it_grows_and_rejects_most_other_keys() {
    assertThat(found(filled(Long.MAX_VALUE), KEYS)).isLessThan(KEYS * 3L / 100);
  }

  @Test
  void at_its_size_limit_it_still_finds_every_added_key() {
    assertThat(filled(100_000).bytes()).isLessThanOrEqualTo(100_000);
  }
}
