package dev.converge.replica.clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What the members' clocks say about the time, and about this node's clock. Every majority has a
 * correct clock as long as only a minority is wrong, or one of two. So true time is no earlier than
 * a time that a majority has reached, and no later than one that a majority has not passed, as in
 * Marzullo's algorithm. Timestamps of events are no evidence, because a wrong clock may have made
 * them. Pure; times are in milliseconds since 1970.
 *
 * @param own this node's wall clock
 * @param earliest a time that has passed; the least long unless a majority is reachable
 * @param latest a time that has not passed; the greatest long unless a majority is reachable
 * @param dissent how far ahead each peer's clock is, if it differs by more than the tolerance
 */
public record ClockVote(
    Verdict verdict, long own, long earliest, long latest, Map<String, Long> dissent) {
  /** The skew up to which clocks agree, in addition to the round trip to the peer. */
  public static final long TOLERANCE_MILLIS = 5_000;

  /** The standing of this node's clock. */
  public enum Verdict {
    /** A majority of the members agrees with it. */
    CONFIRMED,
    /** The reachable members agree with it, but are no majority. */
    UNHEARD,
    /** No majority agrees, and some member differs. Either side may be wrong. */
    DISPUTED,
    /** Most of the reachable members are behind it, or most are ahead of it. */
    OUTVOTED
  }

  /** Returns the vote of a node without peers, which has to trust its clock. */
  public static ClockVote alone(long own) {
    return new ClockVote(Verdict.CONFIRMED, own, own, own, Map.of());
  }

  /**
   * Compares this node's clock with the others.
   *
   * @param members includes this node, and those that are down or suspended
   * @param heard the other members that are reachable
   */
  public static ClockVote of(long own, int members, Map<String, PeerClock> heard) {
    int clocks = heard.size() + 1;
    long[] lows = new long[clocks];
    long[] highs = new long[clocks];
    lows[0] = own;
    highs[0] = own;
    Map<String, Long> dissent = new TreeMap<>();
    int next = 1;
    int ahead = 0;
    for (Map.Entry<String, PeerClock> entry : heard.entrySet()) {
      PeerClock peer = entry.getValue();
      lows[next] = peer.low();
      highs[next++] = peer.high() + peer.roundTrip();
      if (own - peer.low() > TOLERANCE_MILLIS + peer.roundTrip()) {
        dissent.put(entry.getKey(), peer.low() - own);
      } else if (peer.high() - own > TOLERANCE_MILLIS + peer.roundTrip()) {
        dissent.put(entry.getKey(), peer.high() - own);
        ahead++;
      }
    }
    int majority = members / 2 + 1;
    Verdict verdict;
    if (clocks - dissent.size() >= majority) {
      verdict = Verdict.CONFIRMED;
    } else if (Math.max(ahead, dissent.size() - ahead) > clocks / 2) {
      verdict = Verdict.OUTVOTED;
    } else {
      verdict = dissent.isEmpty() ? Verdict.UNHEARD : Verdict.DISPUTED;
    }
    if (clocks < majority) {
      return new ClockVote(verdict, own, Long.MIN_VALUE, Long.MAX_VALUE, dissent);
    }
    Arrays.sort(lows);
    Arrays.sort(highs);
    return new ClockVote(verdict, own, lows[clocks - majority], highs[majority - 1], dissent);
  }

  /** Keeps an outvoted clock so until a majority confirms it, even if the others fall silent. */
  public ClockVote after(ClockVote before) {
    return before.isOutvoted() && !isConfirmed() && !isOutvoted()
        ? new ClockVote(Verdict.OUTVOTED, own, earliest, latest, before.dissent)
        : this;
  }

  public boolean isConfirmed() {
    return verdict == Verdict.CONFIRMED;
  }

  public boolean isOutvoted() {
    return verdict == Verdict.OUTVOTED;
  }

  /** Returns whether another clock contradicts this node's, and no majority confirms it. */
  public boolean isContested() {
    return verdict == Verdict.DISPUTED || verdict == Verdict.OUTVOTED;
  }

  /** Returns whether this node may act on the proof that a time has passed. */
  public boolean proves(long millis) {
    return isConfirmed() && millis <= earliest;
  }

  /**
   * Explains why the clock is not confirmed, as a clause about this node, with the remedy.
   *
   * @param names turns the name of a peer into the one that operators know
   */
  public String doubt(UnaryOperator<String> names) {
    if (dissent.isEmpty()) {
      return "it reaches no majority of the members to confirm its clock; start or reconnect them";
    }
    List<String> sides = new ArrayList<>();
    for (boolean isFast : List.of(true, false)) {
      Map<String, Long> side = new TreeMap<>(dissent);
      side.values().removeIf(lead -> (lead < 0) != isFast);
      side.values().stream()
          .map(Math::abs)
          .min(Long::compare)
          .ifPresent(skew ->
              sides.add(
                  "%s %s the clock%s of %s"
                      .formatted(
                          describe(skew),
                          isFast ? "ahead of" : "behind",
                          side.size() > 1 ? "s" : "",
                          side.keySet().stream().map(names).collect(Collectors.joining(", ")))));
    }
    return "its clock is "
        + String.join(" and ", sides)
        + (isOutvoted()
            ? "; correct it, so that a majority can confirm it"
            : ", and no majority decides which is right; correct the wrong one");
  }

  /** Rounds a skew for messages. */
  public static String describe(long millis) {
    if (millis < 120_000) {
      return (millis + 500) / 1_000 + " seconds";
    }
    Duration span = Duration.ofMillis(millis).plusSeconds(30);
    return span.toDays() > 1
        ? span.toDays() + " days"
        : span.toHours() > 1 ? span.toHours() + " hours" : span.toMinutes() + " minutes";
  }
}
