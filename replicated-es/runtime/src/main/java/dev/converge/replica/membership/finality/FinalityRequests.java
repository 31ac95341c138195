package dev.converge.replica.membership.finality;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MembershipContext;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finality on demand. Replicas publish a watermark only after an event, so the final time of an
 * idle cluster does not advance. A caller that waits for a time requests a watermark from all
 * members instead. All callers share one round per second. Final writes, for which a client waits,
 * have shorter rounds, which end as soon as their time is final, and members publish their
 * watermarks for them without delay.
 */
public final class FinalityRequests {
  public static final String TOPIC = "promise";
  private static final int FORMAT_VERSION = 1;
  public static final String URGENT_TOPIC = "promise-now";
  private static final Duration ROUND = Duration.ofSeconds(1);

  /** Bounds the requests while a member does not respond, and those of the feed. */
  private static final Duration URGENT_ROUND = Duration.ofMillis(25);

  private final MembershipContext context;
  private final Supplier<@Nullable Participant> member;
  private final boolean isUrgent;
  private boolean isPaused;
  private boolean isWanted;

  /** The time of the last round. */
  private HybridTimestamp asked = HybridTimestamp.ZERO;

  private HybridTimestamp reached = HybridTimestamp.ZERO;

  /** The latest time that a client waits for, packed. */
  private final AtomicLong awaited = new AtomicLong();

  private final AtomicBoolean isSignalled = new AtomicBoolean();

  public FinalityRequests(
      MembershipContext context, Supplier<@Nullable Participant> member, boolean isUrgent) {
    this.isUrgent = isUrgent;
    this.context = context;
    this.member = member;
  }

  /** Starts a round now, or after the pause that follows the last one. Call it on the loop. */
  public void request() {
    Participant self = member.get();
    isWanted = isPaused;
    if (isPaused || self == null) {
      return;
    }
    HybridTimestamp now = context.clock.now();
    asked = now;
    self.progress().watermarkWanted(now, isUrgent ? context.self().name() : null);
    if (isUrgent) {
      context.link.hurry();
    }
    byte[] request = VersionedWriter.write(FORMAT_VERSION, out -> out.time(now));
    for (ReplicaId other : self.set().voters()) {
      if (!other.equals(context.self())) {
        // The watermark arrives over the link. If the peer is unreachable or too old, callers
        // retry.
        context.link.ask(other.name(), isUrgent ? URGENT_TOPIC : TOPIC, request, ROUND);
      }
    }
    isPaused = true;
    context.later(isUrgent ? URGENT_ROUND : ROUND, () -> resume(now));
  }

  /** Requests a time for a client, unless a round covers it. Thread-safe. */
  public void await(HybridTimestamp time) {
    awaited.accumulateAndGet(time.packed(), Math::max);
    if (!isSignalled.getAndSet(true)) {
      context.run(() -> {
        isSignalled.set(false);
        if (awaited.get() <= asked.packed()) {
          context.link.hurry();
        } else if (!isPaused || reached.compareTo(asked) >= 0) {
          isPaused = false;
          request();
        }
      });
    }
  }

  /** Ends a round whose time has become final, if a client waits for a later one. */
  public void reached(HybridTimestamp finalTime) {
    reached = finalTime;
    if (finalTime.compareTo(asked) >= 0 && awaited.get() > asked.packed()) {
      await(finalTime);
    }
  }

  private void resume(HybridTimestamp round) {
    if (round.equals(asked)) {
      isPaused = false;
      if (isWanted || awaited.get() > asked.packed()) {
        request();
      }
    }
  }

  /** Asks one member for a watermark of a time. */
  public static void ask(MembershipContext context, ReplicaId member, HybridTimestamp time) {
    byte[] request = VersionedWriter.write(FORMAT_VERSION, out -> out.time(time));
    context.link.ask(member.name(), TOPIC, request, ROUND);
  }

  /** Returns the time that a peer's request asks for. */
  public static HybridTimestamp decode(byte[] request) {
    return VersionedReader.read(
        "a watermark request", FORMAT_VERSION, request, VersionedReader::time);
  }
}
