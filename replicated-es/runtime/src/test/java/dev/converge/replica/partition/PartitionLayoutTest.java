package dev.converge.replica.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stored data depends on these vectors, so they must never change. They were computed with Python's
 * {@code hashlib.sha256(key.encode()).digest()[0] * count >> 8}.
 */
class PartitionLayoutTest {
  @ParameterizedTest
  @CsvSource({
    // segments, id, key, and the partition of 2, 4, 16 and 64
    "1, acme,         acme,    1, 2,  8, 32",
    "1, acme/17,      acme,    1, 2,  8, 32",
    "1, acme/eu/17,   acme,    1, 2,  8, 32",
    "1, acme/,        acme,    1, 2,  8, 32",
    "1, ACME/17,      ACME,    1, 2, 10, 42",
    "1, globex/ada,   globex,  0, 1,  5, 22",
    "1, a,            a,       1, 3, 12, 50",
    "1, b,            b,       0, 0,  3, 15",
    "1, '',           '',      1, 3, 14, 56",
    "1, /17,          '',      1, 3, 14, 56",
    "1, müller/1,     müller,  0, 0,  2, 11",
    "1, 東京/1,       東京,    0, 0,  1,  4",
    "1, 😀,           😀,      1, 3, 15, 60",
    "2, acme,         acme,    1, 2,  8, 32",
    "2, acme/eu,      acme/eu, 1, 2,  8, 33",
    "2, acme/eu/17,   acme/eu, 1, 2,  8, 33",
    "2, acme/us/17/x, acme/us, 1, 3, 15, 62",
    "2, acme//17,     acme/,   0, 1,  7, 28",
    "2, //17,         /,       1, 2,  8, 34"
  })
  void the_partition_is_the_top_bits_of_the_hash_of_the_key(
      int segments, String id, String key, int of2, int of4, int of16, int of64) {
    assertThat(new PartitionLayout(4, segments).keyOf(id)).isEqualTo(key);
    assertThat(new PartitionLayout(1, segments).partitionOf(id)).isZero();
    assertThat(new PartitionLayout(2, segments).partitionOf(id)).isEqualTo(of2);
    assertThat(new PartitionLayout(4, segments).partitionOf(id)).isEqualTo(of4);
    assertThat(new PartitionLayout(16, segments).partitionOf(id)).isEqualTo(of16);
    assertThat(new PartitionLayout(64, segments).partitionOf(id)).isEqualTo(of64);
  }

  @Test
  void a_prefix_selects_one_partition_only_if_it_includes_the_end_of_the_key() {
    PartitionLayout one = new PartitionLayout(4, 1);
    assertThat(one.partitionsOf("")).containsExactly(0, 1, 2, 3);
    assertThat(one.partitionsOf("acme")).as("also matches acme2").containsExactly(0, 1, 2, 3);
    assertThat(one.partitionsOf("acme/")).containsExactly(2);
    assertThat(one.partitionsOf("acme/us/1")).containsExactly(2);
    assertThat(one.partitionsOf("/")).containsExactly(3);

    PartitionLayout two = new PartitionLayout(4, 2);
    assertThat(two.partitionsOf("acme/")).containsExactly(0, 1, 2, 3);
    assertThat(two.partitionsOf("acme/us")).containsExactly(0, 1, 2, 3);
    assertThat(two.partitionsOf("acme/us/")).containsExactly(3);
  }

  @Test
  void the_default_layout_has_one_partition_and_no_keys() {
    assertThat(PartitionLayout.SINGLE.isPartitioned()).isFalse();
    assertThat(PartitionLayout.SINGLE.keyOf("acme/17")).isEqualTo("acme/17");
    assertThat(PartitionLayout.SINGLE.partitionsOf("acme/")).containsExactly(0);
    assertThat(PartitionLayout.SINGLE.id(0)).isEqualTo(PartitionId.WHOLE);
  }

  @ParameterizedTest
  @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 3, 48, 128})
  void the_count_is_a_power_of_two_up_to_64(int count) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new PartitionLayout(count, 1))
        .withMessageEndingWith("but was " + count);
  }

  @Test
  void several_partitions_need_a_key() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new PartitionLayout(2, 0))
        .withMessageContaining("key-segments");
  }
}
