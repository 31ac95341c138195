package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.internal.TimeFactor;
import dev.converge.node.region.RegionMember;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterSettingsTest {
  private static Config settings(String own) {
    Config raw = ConfigFactory.parseString(own);
    return ClusterSettings.of(
        raw, ClusterSettingsTest.class.getClassLoader(), TimeFactor.from(raw));
  }

  @ParameterizedTest
  @CsvSource({
    "'', 3000, 5000, 500",
    "converge-test.time-factor = 2, 1500, 2500, 250",
    "converge-test.interval-factor = 5, 3000, 5000, 100"
  })
  void aFactorShortensFailureDetectionDowningAndGossipOrGossipAlone(
      String own, long pause, long stableAfter, long gossip) {
    Config cluster = settings(own).getConfig("pekko.cluster");

    assertThat(
            Stream.of(
                    "failure-detector.acceptable-heartbeat-pause",
                    "split-brain-resolver.stable-after",
                    "gossip-interval")
                .map(path -> cluster.getDuration(path).toMillis()))
        .containsExactly(pause, stableAfter, gossip);
  }

  @ParameterizedTest
  @CsvSource({
    "'', 10, fork-join-executor",
    RegionMember.DEDICATED + " = on, 50, thread-pool-executor"
  })
  void onlyAWorkerWithoutPluginsHasCoarseTimersAndOneThreadForRemoting(
      String own, long tick, String executor) {
    Config pekko = settings(own).getConfig("pekko");

    assertThat(pekko.getDuration("scheduler.tick-duration").toMillis()).isEqualTo(tick);
    assertThat(pekko.getString("remote.default-remote-dispatcher.executor")).isEqualTo(executor);
  }

  @Test
  void aFactorMustBePositive() {
    assertThatThrownBy(() -> settings("converge-test.time-factor = 0"))
        .hasMessageContaining("at least 1");
  }
}
