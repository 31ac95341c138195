package dev.converge.node.config;

import dev.converge.node.config.AccessConfig.WithoutToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of {@code docs/production.md}, whose defaults suit development. Pure.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class ProductionCheck {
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
    Optional<RegionSettings> region = RegionSettings.from(loaded.raw(), node);
    int replicas = 1 + region.map(it -> it.contacts().size()).orElse(node.peers().size());
    WithoutToken anonymous = node.access().withoutToken();
    return List.of(
        // PostgreSQL flushes every commit, whatever this setting says.
        new Rule(
            node.database().durability() == DatabaseConfig.Durability.POWER
                || node.database().kind() == DatabaseConfig.Kind.POSTGRESQL,
            "database.durability = power",
            "a power loss or a crash of the machine can lose acknowledged writes"),
        new Rule(
            node.isStoreDurable(),
            "store.durability = on",
            "the key-value store is lost when all nodes restart"),
        // A region's redundancy is that of its workers and its PostgreSQL servers.
        new Rule(
            region.isPresent() || replicas >= 3,
            "peers to at least three nodes",
            "no majority remains when one node fails"),
        // Two replicas cannot suspend each other.
        new Rule(
            replicas < 3
                || !RetirementSettings.suspendAfter(loaded.raw()).isZero()
                || !RetirementSettings.retireAfter(loaded.raw()).isZero(),
            "replicas.suspend-after, for example to 2s",
            "one dead node stops finality, and with it hooks, the feed and final writes, until an"
                + " operator retires it"),
        new Rule(
            node.tls().isPresent(),
            "security.tls",
            "data and tokens cross the network unencrypted"),
        new Rule(
            node.access().hasTokens(),
            "security.tokens-file or converge.security.jwt.issuer",
            "the node cannot tell its callers apart"),
        new Rule(
            anonymous != WithoutToken.WRITE && anonymous != WithoutToken.OPERATE,
            "security.without-token = none",
            "anyone who can reach the node can change its data"),
        new Rule(
            loaded.raw().getBoolean("converge.security.idempotency-per-caller"),
            "security.idempotency-per-caller = on",
            "one caller's idempotency key can suppress another caller's write"),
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
