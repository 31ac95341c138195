package dev.converge.replica.membership.finality;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.frontier.StableHistory;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.wire.LogEntry;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Raises this replica's floor to what every replica has stored for the whole offline horizon.
 *
 * <p>A floor binds all later events in the local log, including those that were created before it
 * and commit after it. So the entities are notified first, at a time t. Then the watermark is
 * raised to t, which fences every event created earlier. Only then is the floor written.
 */
public final class Floors {
  private static final Logger LOG = Loggers.of(Floors.class);

  /** The name of the stored {@link StableHistory}, and the topic on which members ask for it. */
  public static final String STATE = "stable-history";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final MembershipContext context;
  private final LogSummary summary;
  private final StableHistory history;
  private VersionVector announced;
  private VersionVector events;
  private volatile VersionVector own;
  private boolean busy;
  private boolean hasInherited;

  /** Blocks shortly on the database. */
  public Floors(MembershipContext context, LogSummary summary) {
    this.context = context;
    this.summary = summary;
    this.announced = summary.floors().getOrDefault(context.self(), VersionVector.empty());
    this.own = summary.floorOf(context.self());
    // Events from before this start need a floor too, even if no new one is ever written.
    this.events = context.log.held();
    this.history = new StableHistory(context.settings.floorLag());
    try {
      context.log.state(STATE).ifPresent(history::load);
    } catch (WireException e) {
      LOG.warn("compaction pauses for one offline horizon: {}", e.getMessage());
    }
  }

  /** Returns the positions that local events count as seen. Thread-safe. */
  public VersionVector own() {
    return own;
  }

  /** Records a stored event; floor rows alone do not trigger a new floor. */
  void stored(ReplicaId origin, long lsn) {
    events = events.with(origin, lsn);
  }

  private boolean isNew(VersionVector next) {
    for (Map.Entry<ReplicaId, Long> event : events.entries().entrySet()) {
      long before = announced.get(event.getKey());
      if (event.getValue() > before && next.get(event.getKey()) > before) {
        return true;
      }
    }
    return false;
  }

  /** Records what every replica has by now. */
  public void sample(VersionVector stable) {
    // Samples are dated by the hybrid clock, which a system clock that is set back cannot lower.
    if (history.add(context.clock.now().millis(), stable)) {
      store();
    }
  }

  /** Advances the floor; call it once per interval while writes are accepted. */
  public void tick(VersionVector stable) {
    sample(stable);
    if (!hasInherited && !history.isComplete(context.clock.trustedMillis())) {
      inherit();
    }
    VersionVector next =
        own.merge(summary.floorOf(context.self()))
            .merge(summary.lineage().expand(history.beyondHorizon(context.clock.trustedMillis())));
    if (!busy && isNew(next)) {
      own = next;
      announce(next);
    }
  }

  /** Writes a floor row even if the floor has not risen; see {@code PendingTails}. */
  public void declareRecovered() {
    if (!busy) {
      announce(own);
    }
  }

  /** Returns the history for another member. */
  public byte[] history() {
    return history.encode(context.log.lineage());
  }

  /**
   * Asks the other members for their older samples. Otherwise the floor would never rise in a
   * cluster whose nodes are replaced more often than the horizon.
   */
  private void inherit() {
    for (String peer : context.link.peers()) {
      context.then(
          context.link.ask(peer, STATE, new byte[0], TIMEOUT),
          bytes -> {
            try {
              history.load(bytes);
              hasInherited = true;
              store();
            } catch (WireException e) {
              LOG.debug("cannot decode the stable history of {}", peer, e);
            }
          },
          error -> LOG.debug("cannot get the stable history of {}", peer, error));
    }
  }

  private void store() {
    context.then(
        context.log.putState(STATE, history()),
        _ -> {},
        error ->
            LOG.debug("cannot store the stable history; retrying with the next sample", error));
  }

  private void announce(VersionVector next) {
    busy = true;
    VersionVector row = context.log.lineage().shorten(next);
    HybridTimestamp time = context.clock.now();
    context.then(
        context
            .log
            .promise(time)
            .thenCompose(_ -> context.log.append((_, _) -> new LogEntry.Floor(row))),
        _ -> {
          announced = next;
          busy = false;
        },
        error -> {
          LOG.warn(
              "cannot write a floor record; the next one will replace it: {}", error.toString());
          busy = false;
        });
  }
}
