package dev.converge.pekko.membership;

import dev.converge.pekko.replication.ClockLimit;
import dev.converge.pekko.replication.ClockLimit.Verdict;
import dev.converge.pekko.replication.LinkSide;
import dev.converge.pekko.replication.MachineClock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a wall clock that is far ahead out of event time. The <em>expected</em> time is the last
 * trusted reading plus the monotonic time since then, or the event time if that is later. Runs on
 * the loop.
 *
 * <table>
 * <caption>The first row that applies; "ahead" means by more than the allowed lead</caption>
 * <tr><th>The wall clock</th><th>Time</th><th>Writes</th></tr>
 * <tr><td>is ahead of a majority</td><td>the peers'</td><td>refused</td></tr>
 * <tr><td>is not ahead of the expected time, or a majority agrees with it</td><td>its own</td>
 *   <td>accepted</td></tr>
 * <tr><td>is ahead of a peer whose clock is plausible</td><td>that peer's</td><td>refused</td></tr>
 * <tr><td>has just started or jumped</td><td>expected</td><td>refused</td></tr>
 * <tr><td>cannot be compared</td><td>expected, until the first write</td><td>accepted</td></tr>
 * </table>
 */
final class ClockCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ClockCheck.class);
  private static final long JUMP_MILLIS = 5_000;
  private static final String COMPARING =
      "this node is comparing its clock with its peers; retry in a few seconds";

  private final MembershipContext context;
  private final long lead;

  /** The last trusted time, and the last reading, each minus the monotonic time. */
  private long trustedOffset;

  private long wallOffset;

  /** A peer that was heard earlier may have jumped together with this node. */
  private long comparableFrom = Long.MIN_VALUE;

  private long waitsUntil;

  /** Distrusts the wall clock until the first {@link #tick}. */
  ClockCheck(MembershipContext context) {
    this.context = context;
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
    if (lead == 0) {
      return;
    }
    long now = monotonic();
    long wall = wall();
    if (wall - now - wallOffset > JUMP_MILLIS) {
      comparableFrom = now + context.settings.patience().toMillis();
      waitsUntil = comparableFrom + context.settings.patience().toMillis();
    }
    wallOffset = wall - now;
    ClockLimit before = context.clock.limit();
    ClockLimit next = judge(wall, now);
    context.clock.limit(next);
    if (next.isContradicted() && !before.isContradicted()) {
      LOG.error("{} refuses writes: {}", context.self(), next.refusal());
    } else if (before.isContradicted() && !next.isContradicted()) {
      LOG.info("the clock of {} is no longer ahead of its peers", context.self());
    }
  }

  private ClockLimit judge(long wall, long now) {
    Set<String> peers = context.link.peers();
    int majority = (peers.size() + 1) / 2 + 1;
    int agreeing = 1;
    Map<String, Long> behind = new TreeMap<>();
    for (String peer : peers) {
      LinkSide.PeerTime theirs = context.link.timeOf(peer);
      if (theirs != null && wall - theirs.millis() <= lead) {
        agreeing++;
      } else if (theirs != null && now - theirs.ageMillis() >= comparableFrom) {
        behind.put(peer, theirs.millis());
      }
    }
    long events = context.clock.now().millis();
    long expected = Math.max(events, trustedOffset + now);
    if (behind.size() < majority && (wall - expected <= lead || agreeing >= majority)) {
      trustedOffset = wall - now;
      return context.clock.wallMillis() instanceof MachineClock && !peers.isEmpty()
          ? new ClockLimit(Verdict.TRUSTED, wall + lead, wall, null)
          : ClockLimit.NONE;
    }
    if (behind.size() < majority) {
      // Of two clocks that disagree, one that precedes stored events is the wrong one.
      behind.values().removeIf(theirs -> events - theirs > lead);
    }
    if (behind.isEmpty()) {
      return now < waitsUntil
          ? new ClockLimit(Verdict.COMPARING, expected + lead, expected, COMPARING)
          : new ClockLimit(Verdict.UNVERIFIED, expected + lead, expected, null);
    }
    long theirs = behind.values().stream().reduce(Long.MIN_VALUE, Math::max);
    trustedOffset = theirs - now;
    String refusal =
        "this node's clock is %s ahead of the clocks of %s; correct it"
            .formatted(describe(wall - theirs), String.join(", ", behind.keySet()));
    return new ClockLimit(Verdict.CONTRADICTED, theirs + lead, theirs, refusal);
  }

  /** Returns the reason why writes are refused; null if they are accepted. Thread-safe. */
  @Nullable String refusesWrites() {
    return context.clock.limit().refusal();
  }

  /** Tells operators if event time is ahead of the wall clock. */
  List<String> notes() {
    long events = lead == 0 ? 0 : context.clock.now().millis();
    long ahead = events - wall();
    if (lead == 0 || ahead <= lead) {
      return List.of();
    }
    return List.of(
        "%s%s, %s ahead of this node's clock. Either this clock is slow, or a node has written with a fast one. Until the clocks reach that time, timestamps do not show when events happened"
            .formatted(
                ReplicasStatus.EVENTS_AHEAD,
                Instant.ofEpochMilli(events).truncatedTo(ChronoUnit.MINUTES),
                describe(ahead)));
  }

  private static String describe(long millis) {
    Duration span = Duration.ofMillis(millis).plusSeconds(30);
    return span.toDays() > 1
        ? span.toDays() + " days"
        : span.toHours() > 1 ? span.toHours() + " hours" : span.toMinutes() + " minutes";
  }

  private long wall() {
    return context.clock.wallMillis().getAsLong();
  }

  private long monotonic() {
    return context.nanos() / 1_000_000;
  }
}
