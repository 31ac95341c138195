package dev.converge.replica.linearizable;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.FinalReads;
import dev.converge.replica.entity.command.LiveEntity;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The other nodes whose attempts have lost to a {@link Turn}, and which therefore go first. A
 * discarded attempt is the only sign that its node waits, so this needs no message. Safety does not
 * depend on it.
 */
record Rivals(Set<ReplicaId> nodes) {
  static final Rivals NONE = new Rivals(Set.of());

  /** A rival's command may be refused when it runs again, or time out, which leaves no event. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  /** Returns the nodes whose latest event is discarded, and is not among those that were seen. */
  static Rivals of(LiveEntity<?, ?, ?> live, ReplicaId self, VersionVector seen) {
    return new Rivals(
        live.version().lastDots().stream()
            .filter(it -> !it.replica().equals(self) && !seen.contains(it))
            .filter(it -> hasLost(live, it))
            .map(Dot::replica)
            .collect(Collectors.toSet()));
  }

  private static boolean hasLost(LiveEntity<?, ?, ?> live, Dot event) {
    return live.event(event).filter(it -> it.effect().isEmpty()).isPresent();
  }

  /**
   * Waits until the latest event of each rival is applied, for at most two rounds for each.
   *
   * @param round the time from the start of an attempt to its finality
   */
  CompletionStage<?> await(EntityRuntime runtime, String key, Duration round) {
    Duration limit = round.multipliedBy(2L * nodes.size());
    return FinalReads.await(
        runtime,
        key,
        live ->
            nodes.stream().anyMatch(it -> hasLost(live, new Dot(it, live.version().get(it))))
                ? null
                : Boolean.TRUE,
        limit.compareTo(MAX_WAIT) < 0 ? limit : MAX_WAIT);
  }
}
