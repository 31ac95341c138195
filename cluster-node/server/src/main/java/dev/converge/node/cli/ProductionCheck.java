package dev.converge.node.cli;

import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The settings of {@code docs/production.md}, which only a deployment can know. Pure. */
final class ProductionCheck {
  private ProductionCheck() {}

  private record Rule(boolean isMet, String setting, String consequence) {}

  /** Returns what a configuration lacks, each as a setting and the consequence of omitting it. */
  public static List<String> gaps(LoadedConfig loaded) {
    List<String> gaps = new ArrayList<>();
    for (Rule rule : rules(loaded)) {
      if (!rule.isMet()) {
        gaps.add("Set converge." + rule.setting() + ". Otherwise, " + rule.consequence() + ".");
      }
    }
    return gaps;
  }

  private static List<Rule> rules(LoadedConfig loaded) {
    NodeConfig node = loaded.node();
    Optional<RegionSettings> region = node.region();
    int replicas = 1 + region.map(it -> it.contacts().size()).orElse(node.peers().size());
    return List.of(
        new Rule(
            node.isStoreDurable(),
            "store.durability = on",
            "the key-value store is lost when all nodes restart"),
        // A region's redundancy is that of its workers and its PostgreSQL servers.
        new Rule(
            region.isPresent() || replicas >= 3,
            "peers to at least three nodes",
            "no majority remains when one node fails"),
        new Rule(
            node.tls().isPresent(),
            "security.tls",
            "data and tokens cross the network unencrypted"),
        new Rule(
            node.access().hasTokens(),
            "security.tokens-file or converge.security.jwt.issuer",
            "the node cannot tell its callers apart"),
        new Rule(
            !node.faultsEnabled(),
            "faults.enabled = off",
            "a request can inject a network partition"),
        new Rule(
            !node.drainTime().isZero(),
            "node.drain-time, for example to 5s",
            "a load balancer still sends requests to a node that has stopped"));
  }
}
