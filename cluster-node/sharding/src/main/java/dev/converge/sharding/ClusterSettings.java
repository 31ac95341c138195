package dev.converge.sharding;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.converge.node.config.internal.PekkoManifests;
import dev.converge.node.config.internal.TimeFactor;
import dev.converge.node.region.RegionMember;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** The Pekko settings of a region's cluster. */
final class ClusterSettings {
  private static final List<String> TIMEOUTS =
      List.of(
          "pekko.cluster.failure-detector.heartbeat-interval",
          "pekko.cluster.failure-detector.acceptable-heartbeat-pause",
          "pekko.cluster.split-brain-resolver.stable-after",
          "pekko.cluster.split-brain-resolver.lease-majority.acquire-lease-delay-for-minority",
          "pekko.cluster.split-brain-resolver.lease-majority.release-after",
          "pekko.cluster.down-removal-margin");

  // Not the singleton's retries: they are counted, so their interval also sets a timeout.
  private static final List<String> INTERVALS =
      List.of(
          "pekko.cluster.gossip-interval",
          "pekko.cluster.leader-actions-interval",
          "pekko.cluster.periodic-tasks-initial-delay",
          "converge-region-sharding.rebalance-interval",
          "converge-region-sharding.retry-interval");

  private static final String TICK = "pekko.scheduler.tick-duration";

  private ClusterSettings() {}

  /** Adds the defaults to a worker's own settings, and shortens the times by a test's factor. */
  static Config of(Config own, ClassLoader loader, TimeFactor time) {
    boolean isDedicated = own.hasPath(RegionMember.DEDICATED);
    Config config =
        own.withFallback(ConfigFactory.defaultOverrides(loader))
            .withFallback(
                isDedicated ? resource("converge-region-dedicated.conf") : ConfigFactory.empty())
            .withFallback(resource("converge-region.conf"))
            .withFallback(ConfigFactory.parseResources(loader, "converge-actors.conf"))
            .withFallback(ConfigFactory.defaultReferenceUnresolved(PekkoManifests.only(loader)))
            .resolve();
    // Without a factor they stay unread, because Pekko also accepts "off" for some of them.
    if (time.equals(TimeFactor.NONE)) {
      return config;
    }
    Config shorter = shorten(shorten(config, TIMEOUTS, time::timeout), INTERVALS, time::interval);
    return isDedicated ? shorten(shorter, List.of(TICK), time::interval) : shorter;
  }

  private static Config resource(String name) {
    return ConfigFactory.parseResources(ClusterSettings.class.getClassLoader(), name);
  }

  private static Config shorten(Config config, List<String> paths, UnaryOperator<Duration> how) {
    Config result = config;
    for (String path : paths) {
      long millis = how.apply(config.getDuration(path)).toMillis();
      result = result.withValue(path, ConfigValueFactory.fromAnyRef(millis + "ms"));
    }
    return result;
  }
}
