package dev.converge.multinode.nemesis;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.history.Anomaly;
import dev.converge.multinode.history.Anomaly.Kind;
import dev.converge.multinode.history.Operation;
import dev.converge.multinode.history.Operation.Action;
import dev.converge.multinode.history.Operation.Level;
import dev.converge.multinode.history.OutageChecker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The reads at all nodes that complete a history, and its check. No other client may be running.
 */
final class Audit {
  /** The anomalies that disappear if the nodes only lag. */
  private static final Set<Kind> LAG = Set.of(Kind.LOST, Kind.DIFFERENT, Kind.UNREAD);

  private final MultiNode group;
  private final Recorder recorder;
  private final Map<String, OutageClient> readers = new TreeMap<>();
  private long auditedUntil;
  private List<Anomaly> anomalies = List.of();

  Audit(MultiNode group, Recorder recorder) {
    this.group = group;
    this.recorder = recorder;
    group.names().forEach(node -> readers.put(node, new OutageClient(group, recorder, 0)));
  }

  /** Reads what is new since the last call, until the nodes agree, and checks the whole history. */
  List<Anomaly> check(Duration limit) {
    List<String> keys =
        recorder.since(auditedUntil).stream()
            .filter(it -> it.action() != Action.FEED)
            .map(Operation::key)
            .distinct()
            .toList();
    if (settle(keys, limit)) {
      // Only another taker notices that a recovered release has freed a claim.
      List<String> claims = keys.stream().filter(key -> key.startsWith("claim/")).toList();
      String node = group.names().get(0);
      claims.forEach(claim -> readers.get(node).claim(node, Action.TAKE, claim, Level.FINAL));
      settle(keys, limit);
    }
    auditedUntil = recorder.now();
    return anomalies;
  }

  private boolean settle(List<String> keys, Duration limit) {
    return Outages.poll(
        limit,
        1_000,
        () -> {
          readers.forEach((node, reader) -> {
            while (reader.readFeed(node)) {}
            keys.forEach(key -> reader.read(node, Action.LAST_READ, key, Level.LOCAL));
          });
          anomalies = OutageChecker.check(recorder.history(), group.names());
          return anomalies.stream().noneMatch(it -> LAG.contains(it.kind()));
        });
  }
}
