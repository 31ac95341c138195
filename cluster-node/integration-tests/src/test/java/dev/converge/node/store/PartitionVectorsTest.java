package dev.converge.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The Java client has its own copies of the hash functions, and checks the same vectors. */
class PartitionVectorsTest {
  private static final Path VECTORS =
      Path.of("../../client/src/test/resources/partition-vectors.txt");

  @Test
  void theNodePlacesEntitiesAndKeysWhereTheClientExpectsThem() throws IOException {
    assertThat(Files.readAllLines(VECTORS).stream().filter(line -> !line.startsWith("#")))
        .isNotEmpty()
        .allSatisfy(line -> {
          String[] it = line.split(" ");
          var layout = new PartitionLayout(Integer.parseInt(it[0]), Integer.parseInt(it[1]));
          assertThat(layout.partitionOf(it[2])).isEqualTo(Integer.parseInt(it[3]));
          assertThat(Buckets.partitionOf(Buckets.of(it[2]), layout.count()))
              .isEqualTo(Integer.parseInt(it[4]));
        });
  }
}
