package dev.converge.edge.client.internal.value;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.SessionToken;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A parser of session tokens that shares replica ids among them, which halves the memory of each.
 * Not thread-safe.
 */
public final class Tokens {
  private final Map<ReplicaId, ReplicaId> replicas = new HashMap<>();

  /** Parses a session token. Null and the empty string cover nothing. */
  public SessionToken parse(@Nullable String text) {
    if (text == null || text.isEmpty()) {
      return SessionToken.EMPTY;
    }
    Map<ReplicaId, Long> positions = new HashMap<>();
    SessionToken.parse(text)
        .positions()
        .forEach(
            (replica, lsn) -> positions.put(replicas.computeIfAbsent(replica, same -> same), lsn));
    return SessionToken.of(VersionVector.of(positions));
  }
}
