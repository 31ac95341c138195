package dev.converge.multinode.nemesis;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.nemesis.Nemesis.Planned;
import dev.converge.multinode.suite.Databases;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The faults of nodes that each have all data. */
final class NodeFaults implements Nemesis.Deck {
  private static final int KINDS = 9;

  private final MultiNode group;
  private final @Nullable Databases databases;
  private final List<String> nodes;

  /**
   * @param databases without them there is no outage of one
   */
  NodeFaults(MultiNode group, @Nullable Databases databases) {
    this.group = group;
    this.databases = databases;
    this.nodes = group.names();
  }

  @Override
  public int kinds() {
    return databases == null ? KINDS - 1 : KINDS;
  }

  @Override
  public int longestMillis() {
    return 3_500;
  }

  @Override
  public Planned plan(Random random, IntSupplier kind) {
    int index = random.nextInt(nodes.size());
    String node = nodes.get(index);
    String peer = nodes.get((index + 1 + random.nextInt(nodes.size() - 1)) % nodes.size());
    List<String> others = nodes.stream().filter(other -> !other.equals(node)).toList();
    Duration offset = Duration.ofSeconds(random.nextInt(1_200) - 600);
    return switch (kind.getAsInt()) {
      case 0 ->
          new Planned(
              "partition",
              node + " " + peer,
              node,
              () -> group.cut(node, peer),
              () -> group.heal(node, peer));
      case 1 ->
          new Planned(
              "isolation",
              node,
              node,
              () -> group.cut(List.of(node), others),
              () -> others.forEach(other -> group.heal(node, other)));
      case 2 ->
          new Planned(
              "one-way partition",
              node + " to " + peer,
              node,
              () -> group.cutOneWay(node, peer),
              () -> group.heal(node, peer));
      case 3 ->
          new Planned(
              "slow link",
              node + " to " + peer,
              node,
              () -> group.slow(node, peer, Duration.ofMillis(300)),
              () -> group.slow(node, peer, Duration.ZERO));
      case 4 -> new Planned("kill", node, node, () -> group.kill(node), () -> group.start(node));
      case 5 -> new Planned("pause", node, node, () -> group.pause(node), () -> group.resume(node));
      case 6 ->
          new Planned(
              "clock offset",
              node,
              node,
              () -> group.setClock(node, offset),
              () -> group.setClock(node, Duration.ZERO));
      case 7 ->
          new Planned("restart", node, node, () -> group.terminate(node), () -> group.start(node));
      default -> {
        Databases present = Objects.requireNonNull(databases);
        yield new Planned(
            "database outage", node, node, () -> present.stop(node), () -> present.start(node));
      }
    };
  }
}
