package dev.converge.edge.client.internal.core;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Digest;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.pekko.SessionToken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Detects and repairs differences between the data of a device and that of its cluster. */
final class Divergence {
  private static final long DIGEST_INTERVAL = 3_600_000;

  private Divergence() {}

  /**
   * Makes all confirmed states provisional, requeues the writes that the cluster lost, and
   * reconnects.
   */
  static void reset(SyncStep step, Frame.Reset reset) {
    Frame.Access access = step.facts.access();
    step.facts =
        step.facts
            .history(reset.history())
            .withAccess(access == null ? null : new Frame.Access(access.groups(), ""));
    step.checkpoint = null;
    step.finalTo = 0;
    step.batches = step.batches.showing();
    step.mustScrub |= reset.removed();
    step.reloadRanges(range -> true);
    SessionToken kept = reset.kept() == null ? null : step.tokens.parse(reset.kept());
    step.entities.forEach((name, tracked) -> {
      if (tracked.time() == 0) {
        step.discard(name);
      } else {
        step.keepProvisionally(
            name, tracked, kept == null ? tracked.seen() : meet(tracked.seen(), kept));
      }
    });
    if (kept != null) {
      Map<SessionToken, SessionToken> cut = new HashMap<>();
      List<Queued> writes = step.queue.done();
      writes.addAll(step.queue.open());
      for (Queued write : writes) {
        SessionToken seen = cut.computeIfAbsent(write.seen(), token -> meet(token, kept));
        step.put(afterReset(step, write.madeFrom(seen), kept, reset.removed()));
      }
    }
    boolean isRepeated = step.health.isReloading();
    step.health = step.health.reloading();
    if (isRepeated) {
      DeviceSync.fail(
          step,
          new SyncError(SyncError.RESET, "the gateways report different cluster histories"),
          0);
    } else {
      DeviceSync.begin(step);
    }
  }

  private static Queued afterReset(
      SyncStep step, Queued write, SessionToken kept, boolean isOnPurpose) {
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
        : write.lost().in(write.isIn() && step.isProvisional(write.entity()));
  }

  private static SessionToken meet(SessionToken one, SessionToken other) {
    Map<ReplicaId, Long> lower = new HashMap<>();
    one.positions()
        .forEach((replica, lsn) -> {
          long shared = Math.min(lsn, other.positions().get(replica));
          if (shared > 0) {
            lower.put(replica, shared);
          }
        });
    return SessionToken.of(VersionVector.of(lower));
  }

  /** Returns a digest if one is due and the device's states all match its sync cursor. */
  static @Nullable Digest digest(SyncStep step, Session session) {
    if (!isDigestDue(step, session)) {
      return null;
    }
    List<Filter> granted = session.welcome().want();
    Map<EntityName, TrackedEntity> held = new HashMap<>();
    int named = 0;
    for (Map.Entry<EntityName, TrackedEntity> entity : step.entities) {
      EntityName name = entity.getKey();
      TrackedEntity tracked = entity.getValue();
      named += tracked.isMatch() || step.isInRange(name) ? 0 : 1;
      if (granted.stream().anyMatch(filter -> filter.has(name.type(), name.id()))) {
        if (tracked.isBehind() && step.health.isWorthRequesting(name, step.link)) {
          return null;
        }
        held.put(name, tracked);
      }
    }
    step.health = step.health.digestAt(step.now.steady() + DIGEST_INTERVAL);
    if (named > Filter.MAX_IDS) {
      return null; // its hello subscribes to more entities than it stores
    }
    Digest digest = Digest.sample(held.size(), (long) (step.now.chance() * Integer.MAX_VALUE));
    for (Map.Entry<EntityName, TrackedEntity> entity : held.entrySet()) {
      EntityName name = entity.getKey();
      TrackedEntity tracked = entity.getValue();
      if (digest.has(name.type(), name.id())) {
        digest = digest.with(name.type(), name.id(), tracked.seen().text(), tracked.time());
      }
    }
    return digest;
  }

  private static boolean isDigestDue(SyncStep step, Session session) {
    return !session.can(Capabilities.GROUPS)
        && step.now.steady() >= step.health.digestAt()
        && step.connection.isCaughtUp()
        && !step.isStale
        && step.health.entities().isEmpty()
        && step.ranges.findKey((range, isLacking) -> isLacking) == null;
  }
}
