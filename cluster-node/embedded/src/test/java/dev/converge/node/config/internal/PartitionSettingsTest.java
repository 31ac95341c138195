package dev.converge.node.config.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.partition.PartitionLayout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionSettingsTest {
  private static Config settings(String text) {
    return ConfigFactory.parseString("converge { node.name = a, " + text + " }");
  }

  private static PartitionLayout layout(Config settings) {
    return NodeConfig.builder("a").build().withSettings(settings).layout();
  }

  @Test
  void theKeyHasOneSegmentByDefaultIfThereAreSeveralPartitions() throws Exception {
    assertThat(ConfigLoader.load(settings("peers = []")).node().layout())
        .isEqualTo(PartitionLayout.SINGLE);
    assertThat(layout(settings("partitions.count = 4"))).isEqualTo(new PartitionLayout(4, 1));
    assertThat(layout(settings("partitions { count = 1, key-segments = 2 }")))
        .isEqualTo(new PartitionLayout(1, 2));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "count = 3 | count must be 1, 2, 4, 8, 16, 32 or 64, not 3",
        "count = 128 | count must be 1, 2, 4, 8, 16, 32 or 64, not 128",
        "count = 4, key-segments = 0 | key-segments must be an integer from 1 to 16, not 0",
        "cont = 4 | did you mean converge.partitions.count?"
      })
  void anInvalidValueIsReportedInAFileAndInCode(String keys, String message) {
    Config settings = settings("partitions { " + keys + " }");

    assertThatThrownBy(() -> ConfigLoader.load(settings)).hasMessageContaining(message);
    assertThatThrownBy(() -> layout(settings))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void partitionsNeedRoomInTheName() {
    NodeConfig node = NodeConfig.builder("n".repeat(62)).build();

    assertThat(node.withSettings(settings("partitions.count = 8")).layout().count()).isEqualTo(8);
    assertThatThrownBy(() -> node.withSettings(settings("partitions.count = 16")).layout())
        .hasMessageContaining("n.15 would exceed 64 characters");
  }
}
