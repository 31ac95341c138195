package dev.converge.node.cluster.internal;

import dev.converge.replica.partition.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Messages from several partitions, for an operator. Replica names are replaced with node names, so
 * that a condition of the whole node takes one line instead of 64. Not thread-safe.
 */
public final class PartitionRemarks {
  /** A word that can be a replica name, with an optional incarnation. */
  private static final Pattern REPLICA =
      Pattern.compile("([A-Za-z0-9._-]+\\.[0-9]{1,2})(?![A-Za-z0-9_-])(?:~[0-9a-z]+)?");

  private final int count;
  private final Set<String> nodes;
  private final Map<String, SortedSet<Integer>> partitions = new LinkedHashMap<>();

  /**
   * Creates an empty collection.
   *
   * @param count the number of partitions
   * @param nodes the node names that may occur
   */
  public PartitionRemarks(int count, Set<String> nodes) {
    this.count = count;
    this.nodes = nodes;
  }

  /** Adds a message of a partition. */
  public void add(PartitionId partition, String message) {
    String byNode =
        REPLICA
            .matcher(message)
            .replaceAll(match -> {
              String node = partition.nodeName(match.group(1));
              return Matcher.quoteReplacement(nodes.contains(node) ? node : match.group());
            });
    partitions.computeIfAbsent(byNode, _ -> new TreeSet<>()).add(partition.number());
  }

  /** Returns each distinct message, after the partitions that it is about. */
  public List<String> lines() {
    return partitions.entrySet().stream()
        .map(remark -> describe(remark.getValue()) + ": " + remark.getKey())
        .toList();
  }

  private String describe(SortedSet<Integer> numbers) {
    if (numbers.size() == count) {
      return "all partitions";
    }
    return (numbers.size() == 1 ? "partition " : "partitions ")
        + numbers.stream().map(Object::toString).collect(Collectors.joining(", "));
  }
}
