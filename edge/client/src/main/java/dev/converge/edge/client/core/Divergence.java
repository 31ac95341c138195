package dev.converge.edge.client.core;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.client.core.value.Known;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Digest;
import dev.converge.edge.protocol.Filter;
import dev.converge.edge.protocol.Frame;
import dev.converge.pekko.SessionToken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Detects and repairs differences between the data of a device and that of its cluster. */
final class Divergence {
  private static final long DIGEST_INTERVAL = 3_600_000;

  private Divergence() {}

  /** Discards all confirmed states, requeues the writes that the cluster lost, and reconnects. */
  static void reset(Turn turn, Frame.Reset reset) {
    turn.facts = turn.facts.history(reset.history()).withAccess(null);
    turn.checkpoint = null;
    turn.finalTo = 0;
    turn.mustScrub |= reset.removed();
    turn.reloadAreas(area -> true);
    turn.entities.forEach((name, known) -> turn.discard(name));
    if (reset.kept() != null) {
      SessionToken kept = turn.tokens.parse(reset.kept());
      Map<SessionToken, SessionToken> cut = new HashMap<>();
      List<Queued> writes = turn.queue.done();
      writes.addAll(turn.queue.open());
      for (Queued write : writes) {
        SessionToken seen = cut.computeIfAbsent(write.seen(), token -> meet(token, kept));
        turn.put(afterReset(write.madeFrom(seen), kept, reset.removed()));
      }
    }
    boolean isRepeated = turn.health.isReloading();
    turn.health = turn.health.reloading();
    if (isRepeated) {
      DeviceSync.fail(
          turn,
          new SyncError(SyncError.RESET, "the gateways report different cluster histories"),
          0);
    } else {
      DeviceSync.begin(turn);
    }
  }

  private static Queued afterReset(Queued write, SessionToken kept, boolean isOnPurpose) {
    SessionToken place = write.place();
    if (place == null || kept.covers(place)) {
      return write;
    }
    return isOnPurpose
        ? write
            .lost()
            .left(
                Status.ASKED,
                SyncError.ROLLED_BACK,
                "an operator restored the cluster to a time before this write")
        : write.lost();
  }

  private static SessionToken meet(SessionToken one, SessionToken other) {
    Map<ReplicaId, Long> lower = new HashMap<>();
    one.positions()
        .forEach(
            (replica, lsn) -> {
              long shared = Math.min(lsn, other.positions().get(replica));
              if (shared > 0) {
                lower.put(replica, shared);
              }
            });
    return SessionToken.of(VersionVector.of(lower));
  }

  /** Returns a digest if one is due and the device's states all match its sync cursor. */
  static @Nullable Digest digest(Turn turn, Session session) {
    if (!isDigestDue(turn, session)) {
      return null;
    }
    List<Filter> granted = session.welcome().want();
    Map<EntityName, Known> held = new HashMap<>();
    int named = 0;
    for (Map.Entry<EntityName, Known> entity : turn.entities) {
      EntityName name = entity.getKey();
      Known known = entity.getValue();
      named += known.isMatch() || turn.isInArea(name) ? 0 : 1;
      if (granted.stream().anyMatch(filter -> filter.has(name.type(), name.id()))) {
        if (known.isBehind() && turn.health.isWorthAsking(name, turn.link)) {
          return null;
        }
        held.put(name, known);
      }
    }
    turn.health = turn.health.digestAt(turn.now.steady() + DIGEST_INTERVAL);
    if (named > Filter.MAX_IDS) {
      return null; // its hello subscribes to more entities than it stores
    }
    Digest digest = Digest.sample(held.size(), (long) (turn.now.chance() * Integer.MAX_VALUE));
    for (Map.Entry<EntityName, Known> entity : held.entrySet()) {
      EntityName name = entity.getKey();
      Known known = entity.getValue();
      if (digest.has(name.type(), name.id())) {
        digest = digest.with(name.type(), name.id(), known.seen().text(), known.time());
      }
    }
    return digest;
  }

  private static boolean isDigestDue(Turn turn, Session session) {
    return session.can(Capabilities.HISTORY)
        && !session.can(Capabilities.GROUPS)
        && turn.self.can().contains(Capabilities.HISTORY)
        && turn.now.steady() >= turn.health.digestAt()
        && turn.connection.isCaughtUp()
        && !turn.isStale
        && turn.health.entities().isEmpty()
        && turn.areas.findKey((area, isLacking) -> isLacking) == null;
  }
}
