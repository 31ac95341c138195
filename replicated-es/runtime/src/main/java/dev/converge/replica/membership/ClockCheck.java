package dev.converge.replica.membership;

import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.clock.ClockLimit;
import dev.converge.replica.clock.ClockLimit.Verdict;
import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.clock.MachineClock;
import dev.converge.replica.clock.PeerClock;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Compares the wall clock with those of the peers. It supplies the clock's {@link ClockVote}, and
 * keeps a clock that is far ahead out of event time. The <em>expected</em> time is the last trusted
 * reading plus the monotonic time since then, or the event time if that is later, without this
 * node's unverified writes. Runs on the loop.
 *
 * <table>
 * <caption>The first row that applies; "ahead" means by more than the allowed lead</caption>
 * <tr><th>The wall clock</th><th>Time</th><th>Writes</th></tr>
 * <tr><td>is ahead of a majority</td><td>the peers'</td><td>refused</td></tr>
 * <tr><td>is not ahead of the expected time, or a majority agrees with it</td><td>its own</td>
 *   <td>accepted</td></tr>
 * <tr><td>is ahead of a peer whose clock is plausible</td><td>that peer's</td><td>refused</td></tr>
 * <tr><td>has just started or jumped</td><td>expected</td><td>refused</td></tr>
 * <tr><td>cannot be compared</td><td>expected, but its own for writes</td><td>accepted</td></tr>
 * </table>
 */
final class ClockCheck {
  private static final Logger LOG = Loggers.of(ClockCheck.class);
  private static final long JUMP_MILLIS = 5_000;
  private static final String COMPARING =
      "this node is comparing its clock with its peers; retry in a few seconds";

  private final MembershipContext context;
  private final Supplier<@Nullable ReplicaSet> set;
  private final long lead;

  /** The last trusted time, and the last reading, each minus the monotonic time. */
  private long trustedOffset;

  private long wallOffset;

  /** A peer that was heard earlier may have jumped together with this node. */
  private long comparableFrom = Long.MIN_VALUE;

  private long waitsUntil;

  /** The monotonic time at which the last jump of the wall clock was noticed. */
  private long jumpedAt = Long.MIN_VALUE;

  /** The event time, which stands still from an unverified reading until a trusted one. */
  private long events;

  private boolean isUnverified;

  /** The last vote of the peers that were heard since the last jump. */
  private volatile ClockVote settled = ClockVote.alone(0);

  /**
   * Distrusts the wall clock until the first {@link #tick}.
   *
   * @param set returns the replica set on any thread, or null while none is formed
   */
  ClockCheck(MembershipContext context, Supplier<@Nullable ReplicaSet> set) {
    this.context = context;
    this.set = set;
    context.clock.voteBy(this::vote);
    this.lead = context.settings.maxClockLead().toMillis();
    if (lead > 0) {
      context.clock.limit(new ClockLimit(Verdict.COMPARING, 0, 0, COMPARING));
      context.atEnd(this::end);
    }
  }

  /** Begins the wait for the peers' clocks. */
  void start() {
    trustedOffset = -monotonic();
    wallOffset = wall() - monotonic();
    waitsUntil = monotonic() + context.settings.grace().toMillis();
    tick();
  }

  /** The clock may outlive this replica, and its ceiling would then no longer rise. */
  private void end() {
    if (!context.clock.limit().isContradicted()) {
      context.clock.limit(ClockLimit.NONE);
    }
  }

  /** Judges the wall clock; call it periodically, and after a handshake. */
  void tick() {
    long now = monotonic();
    long wall = wall();
    long jump = wall - now - wallOffset;
    if (jump > JUMP_MILLIS) {
      comparableFrom = now + context.settings.patience().toMillis();
      waitsUntil = comparableFrom + context.settings.patience().toMillis();
    }
    if (Math.abs(jump) > JUMP_MILLIS) {
      jumpedAt = now;
      context.link.changed(); // the peers' votes need the new time
    }
    wallOffset = wall - now;
    Map<String, PeerClock> heard = context.link.clocks();
    heard.values().removeIf(peer -> now - peer.age() <= jumpedAt);
    settled = vote(wall, heard).after(settled);
    if (lead == 0) {
      return;
    }
    ClockLimit before = context.clock.limit();
    ClockLimit next = judge(wall, now);
    context.clock.limit(next);
    if (next.isContradicted() && !before.isContradicted()) {
      LOG.error("{} refuses writes: {}", context.self(), next.refusal());
    } else if (before.isContradicted() && !next.isContradicted()) {
      LOG.info("the clock of {} is no longer ahead of its peers", context.self());
    }
  }

  private ClockVote vote() {
    return vote(wall(), context.link.clocks()).after(settled);
  }

  private ClockVote vote(long wall, Map<String, PeerClock> heard) {
    ReplicaSet formed = set.get();
    Set<String> others = new HashSet<>();
    if (formed == null) {
      others.addAll(context.link.peers());
    } else {
      formed.voters().forEach(voter -> others.add(voter.name()));
      others.remove(context.self().name());
    }
    heard.keySet().retainAll(others);
    return ClockVote.of(wall, others.size() + 1, heard);
  }

  private ClockLimit judge(long wall, long now) {
    Set<String> peers = context.link.peers();
    int majority = (peers.size() + 1) / 2 + 1;
    int agreeing = 1;
    Map<String, Long> behind = new TreeMap<>();
    for (String peer : peers) {
      PeerClock theirs = context.link.timeOf(peer);
      if (theirs != null && wall - theirs.low() <= lead) {
        agreeing++;
      } else if (theirs != null && now - theirs.age() >= comparableFrom) {
        behind.put(peer, theirs.low());
      }
    }
    events = isUnverified ? events : context.clock.now().millis();
    long expected = Math.max(events, trustedOffset + now);
    if (behind.size() < majority && (wall - expected <= lead || agreeing >= majority)) {
      trustedOffset = wall - now;
      isUnverified = false;
      return context.clock.wallMillis() instanceof MachineClock && !peers.isEmpty()
          ? new ClockLimit(Verdict.TRUSTED, wall + lead, wall, null)
          : ClockLimit.NONE;
    }
    if (behind.size() < majority) {
      // Of two clocks that disagree, one that precedes stored events is the wrong one.
      behind.values().removeIf(theirs -> events - theirs > lead);
    }
    if (behind.isEmpty()) {
      isUnverified |= now >= waitsUntil;
      return now < waitsUntil
          ? new ClockLimit(Verdict.COMPARING, expected + lead, expected, COMPARING)
          : new ClockLimit(Verdict.UNVERIFIED, expected + lead, expected, null);
    }
    long theirs = behind.values().stream().reduce(Long.MIN_VALUE, Math::max);
    trustedOffset = theirs - now;
    String refusal =
        "this node's clock is %s ahead of the clocks of %s; correct it"
            .formatted(ClockVote.describe(wall - theirs), String.join(", ", behind.keySet()));
    return new ClockLimit(Verdict.CONTRADICTED, theirs + lead, theirs, refusal);
  }

  /** Returns the reason why writes are refused; null if they are accepted. Thread-safe. */
  @Nullable String refusesWrites() {
    return context.clock.limit().refusal();
  }

  /** Tells operators if event time is ahead of the wall clock. */
  List<String> notes() {
    long latest = lead == 0 ? 0 : context.clock.now().millis();
    long ahead = latest - wall();
    if (lead == 0 || ahead <= lead) {
      return List.of();
    }
    return List.of(
        "%s%s, %s ahead of this node's clock. %s. Until the clocks reach that time, timestamps do not show when events happened"
            .formatted(
                ReplicasStatus.EVENTS_AHEAD,
                Instant.ofEpochMilli(latest).truncatedTo(ChronoUnit.MINUTES),
                ClockVote.describe(ahead),
                suspect(vote())));
  }

  private static String suspect(ClockVote vote) {
    List<String> fast =
        vote.dissent().entrySet().stream()
            .filter(peer -> peer.getValue() > 0)
            .map(Map.Entry::getKey)
            .toList();
    if (vote.isOutvoted() && !fast.isEmpty()) {
      return "This clock is behind those of the other members; correct it";
    }
    String written =
        fast.isEmpty()
            ? "They come from a clock that was fast, unless this one has been set back"
            : "They may come from the clock of %s, which is ahead too"
                .formatted(String.join(", ", fast));
    return written
        + (vote.isConfirmed() ? "" : "; no majority confirms this node's clock, so check both");
  }

  private long wall() {
    return context.clock.wallMillis().getAsLong();
  }

  private long monotonic() {
    return context.nanos() / 1_000_000;
  }
}
