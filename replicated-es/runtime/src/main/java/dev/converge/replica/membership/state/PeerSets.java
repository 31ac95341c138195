package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The replica set to which each peer belongs. A peer is <em>foreign</em> if that is neither this
 * replica's set nor the one that it is joining, and no data is exchanged with it. A member is
 * <em>split</em> while a configured peer is foreign. That is stored, because the other set keeps
 * deciding while it is unreachable. Runs on the loop, except for the methods marked as thread-safe.
 */
public final class PeerSets {
  static final String STATE = "foreign-peers";

  private static final int FORMAT_VERSION = 1;
  private static final Logger LOG = Loggers.of(PeerSets.class);

  private final MembershipContext context;
  private final Set<String> configured;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** The set of each peer that was heard; {@link SetName#NONE} if it has none. */
  private final Map<String, SetName> sets = new TreeMap<>();

  /** This replica's set. Until it is a member, that of its former incarnations, if any. */
  private SetName own = SetName.NONE;

  private boolean isMember;

  /** The set for which a former incarnation has left its own, if any. */
  private SetName destination = SetName.NONE;

  private boolean awaitsDestination = true;
  private Map<String, SetName> stored = Map.of();

  /** Whether each peer that was heard is foreign. */
  private volatile Map<String, Boolean> foreign = Map.of();

  private volatile boolean isSplit;

  PeerSets(MembershipContext context, Set<String> configured) {
    this.context = context;
    this.configured = configured;
  }

  /** Reads the foreign peers that are still configured; may block. */
  void load() {
    stored = context.log.state(STATE).map(PeerSets::decode).orElse(Map.of());
    sets.putAll(stored);
    sets.keySet().retainAll(configured);
  }

  /** Names the set of the former incarnations, and the one for which they have left it, if any. */
  public void comesFrom(SetName former, SetName leftFor) {
    own = former;
    destination = leftFor;
  }

  /** Limits the wait for the destination, whose nodes may have moved on themselves. */
  void start() {
    if (destination.exists()) {
      context.later(
          context.settings.grace(),
          () -> {
            awaitsDestination = false;
            update();
          });
    }
  }

  /** Records that this replica is a member of a set. */
  public void belongsTo(SetName set) {
    own = set;
    isMember = true;
    update();
  }

  /** Records the set that a peer has named in its description. */
  public void heard(String peer, SetName set) {
    if (!set.equals(sets.put(peer, set))) {
      update();
    }
  }

  private void update() {
    SetName home = home();
    Map<String, Boolean> before = foreign;
    Map<String, Boolean> now = new TreeMap<>();
    sets.forEach((peer, set) -> now.put(peer, set.exists() && !set.equals(home)));
    foreign = now;
    if (isMember) {
      Map<String, SetName> blocking = configuredForeign();
      isSplit = !blocking.isEmpty();
      store(blocking);
    }
    if (!now.equals(before)) {
      listeners.forEach(Runnable::run);
    }
  }

  private void store(Map<String, SetName> blocking) {
    if (!blocking.equals(stored)) {
      stored = blocking;
      context.then(
          context.log.putState(STATE, encode(blocking)),
          _ -> {},
          error -> LOG.warn("cannot store the peers of other replica sets: {}", error.toString()));
    }
  }

  public SetName own() {
    return own;
  }

  /** Returns this replica's set, or else the one that it should join; none if there is none. */
  public SetName home() {
    return isMember ? own : best(sets.values().stream().filter(this::mayJoin).toList());
  }

  /** A returning replica must not carry its data into a stranger's set. */
  private boolean mayJoin(SetName set) {
    if (destination.exists()) {
      return (awaitsDestination || sets.containsValue(destination))
          ? set.equals(destination)
          : set.exists() && !set.equals(own);
    }
    return set.exists() && (!own.exists() || set.equals(own) || set.replaces(own));
  }

  /** Returns the set that occurs most often; of several, a restored one. */
  public static SetName best(Collection<SetName> sets) {
    return sets.stream()
        .max(
            Comparator.comparingInt((SetName set) -> Collections.frequency(sets, set))
                .thenComparing(SetName::restoredAtMillis))
        .orElse(SetName.NONE);
  }

  /** Returns the set that a peer has last named; none if it has none, or was never heard. */
  public SetName setOf(String peer) {
    return sets.getOrDefault(peer, SetName.NONE);
  }

  /** Returns the sets of the foreign peers, by name. */
  public Map<String, SetName> foreign() {
    Map<String, SetName> all = new TreeMap<>(sets);
    all.keySet().removeIf(peer -> !isForeign(peer));
    return all;
  }

  /** Works like {@link #foreign} for the configured peers. */
  public Map<String, SetName> configuredForeign() {
    Map<String, SetName> all = foreign();
    all.keySet().retainAll(configured);
    return all;
  }

  /** Returns how many of these members are not known to have been replaced by foreign nodes. */
  public long remaining(Collection<ReplicaId> members) {
    return members.stream().filter(member -> !isForeign(member.name())).count();
  }

  /** Returns whether a peer is foreign. Thread-safe. */
  public boolean isForeign(String peer) {
    return foreign.getOrDefault(peer, false);
  }

  /** Returns whether a peer is foreign; null if it was never heard. Thread-safe. */
  public @Nullable Boolean verdictOn(String peer) {
    return foreign.get(peer);
  }

  /** Returns whether this member has a configured peer that is foreign. Thread-safe. */
  public boolean isSplit() {
    return isSplit;
  }

  /** Calls a listener on the loop whenever a {@link #verdictOn} has changed. Thread-safe. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  static byte[] encode(Map<String, SetName> sets) {
    return VersionedWriter.write(
        FORMAT_VERSION,
        out ->
            out.list(
                sets.entrySet(), (o, it) -> o.text(it.getKey()).replicas(it.getValue().first())));
  }

  public static Map<String, SetName> decode(byte[] bytes) {
    Map<String, SetName> sets = new TreeMap<>();
    VersionedReader.read(
            "the peers of other replica sets",
            FORMAT_VERSION,
            bytes,
            in -> in.list(i -> Map.entry(i.text(), new SetName(i.replicas()))))
        .forEach(it -> sets.put(it.getKey(), it.getValue()));
    return sets;
  }
}
