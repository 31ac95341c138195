package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.AuthorOnNode;
import dev.converge.node.entity.LeaseType;
import dev.converge.node.entity.LeaseType.State;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.clock.PeerClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;

/**
 * Two to five nodes in simulated time, of which a minority, or one of two, has a wrong clock. They
 * crash, lose their disks, are suspended or partitioned, and have quiet periods. The decisions are
 * those of the real {@link ClockVote}, {@link WriteTimes} and {@link LeaseType}; logs, heartbeats
 * and clients are models. A deletion does not wait for unreachable members here, so the clocks
 * alone must prevent it.
 */
final class WrongClockSimulation {
  /** The rules in force. Each but the first lacks one of the protections. */
  enum Rules {
    ALL,
    DELETE_UNLESS_OUTVOTED,
    DELETE_BY_OWN_CLOCK_IF_CONFIRMED,
    TRUST_TIMESTAMPS,
    FORGET_LATE_WRITES_IN_A_CRASH,
    IGNORE_LEAPS,
    LEASE_BY_OWN_CLOCK,
    LEASE_BY_OWN_CLOCK_IF_CONFIRMED
  }

  private static final long STEP = 250;
  private static final long TRANSIT = 20;
  private static final long LOST_AFTER = 5_000;
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final long[] SPANS = {2_000, 4_500, 20_000, 1_200_000, 3_600_000, 40 * DAY};
  private static final long[] LIFETIMES = {10_000, 60_000, 900_000, 30 * DAY};
  private static final ReplicatedEntity<LeaseType.Command, State, State> LEASE =
      LeaseType.TYPE.factory().apply("job");

  /** The only write to an entity. */
  private record Row(ReplicaId origin, long lsn, long timestamp, long trueTime) {}

  private record Heard(long offset, long at) {}

  private record Author(State state, Now now) implements CommandAuthor<State>, AuthorOnNode {
    @Override
    public VersionVector version() {
      return VersionVector.empty();
    }
  }

  private final class Node {
    final ReplicaId id;
    final Map<String, Heard> heard = new HashMap<>();
    long error;
    int side;
    boolean isUp = true;
    long eventTime;

    /** The time that its monotonic clock has missed, and when its machine last woke. */
    long slept;

    long wokeAt;
    VersionVector held = VersionVector.empty();
    WriteTimes times = new WriteTimes(held);
    byte[] saved = times.encode();
    ClockVote settled = ClockVote.alone(0);

    Node(int number) {
      id = new ReplicaId("n" + number, 1);
    }

    boolean reaches(Node other) {
      return isUp && other.isUp && side == other.side;
    }

    ClockVote vote() {
      Map<String, PeerClock> clocks = new TreeMap<>();
      heard.forEach((name, it) -> {
        if (now - it.at() < LOST_AFTER) {
          long time = now + it.offset();
          clocks.put(name, new PeerClock(time, time, 2 * TRANSIT, now - it.at()));
        }
      });
      return ClockVote.of(now + error, nodes.size(), clocks).after(settled);
    }

    void store(Row row, ClockVote vote) {
      held = held.with(row.origin(), row.lsn());
      eventTime = Math.max(eventTime, row.timestamp());
      times.stored(row.origin(), row.lsn(), row.timestamp(), vote);
    }
  }

  private static final class Client {
    long token;
    long believesUntil;
  }

  private final Random random;
  private final Rules rules;
  private final List<Node> nodes = new ArrayList<>();
  private final Map<ReplicaId, List<Row>> logs = new TreeMap<>();
  private final List<Row> live = new ArrayList<>();
  private final List<Client> clients = List.of(new Client(), new Client());
  private final long lifetime;
  private final long leaseMillis;
  private long now = 1_800_000_000_000L;
  private int firstWrong;
  private State lease = LEASE.emptyState();
  private int grants;

  WrongClockSimulation(long seed, Rules rules) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.rules = rules;
    for (int i = 0; i < 2 + seed % 4; i++) {
      nodes.add(new Node(i));
      logs.put(nodes.get(i).id, new ArrayList<>());
    }
    this.lifetime = pick(LIFETIMES);
    this.leaseMillis = random.nextBoolean() ? 2_000 : 15_000;
  }

  /** Throws an {@link AssertionError} if an invariant is broken, or an entity never expires. */
  void run() {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 300; i++) {
        if (random.nextInt(12) == 0) {
          disturb();
        }
        step(true);
      }
      // Other clocks go wrong next, which is safe once the old samples are gone.
      recover();
      firstWrong++;
    }
    now = Math.max(now, nodes.get(0).eventTime) + lifetime + 2 * leaseMillis;
    int before = grants;
    recover();
    assertThat(live).as("entities that never expire").isEmpty();
    assertThat(grants).as("grants with correct clocks").isGreaterThan(before);
  }

  private void recover() {
    for (Node node : nodes) {
      node.error = 0;
      node.side = 0;
      node.isUp = true;
    }
    for (int i = 0; i < 2 * LOST_AFTER / STEP; i++) {
      step(false);
    }
  }

  private void disturb() {
    Node node = nodes.get(random.nextInt(nodes.size()));
    switch (random.nextInt(9)) {
      case 0, 1, 2 -> {
        int wrong = firstWrong + random.nextInt(Math.max(1, (nodes.size() - 1) / 2));
        nodes.get(wrong % nodes.size()).error = (random.nextInt(3) - 1) * pick(SPANS);
      }
      case 3 -> nodes.forEach(it -> it.side = random.nextInt(2));
      case 4 -> crash(node);
      case 5 -> now += pick(SPANS);
      case 6 -> suspend(nodes.get(firstWrong % nodes.size()), pick(SPANS));
      default ->
          nodes.forEach(it -> {
            it.side = 0;
            it.isUp = true;
          });
    }
  }

  /** Stops both clocks of a machine during a quiet period. */
  private void suspend(Node node, long millis) {
    now += millis;
    node.error -= millis;
    node.slept += millis;
    node.wokeAt = now;
    node.heard.replaceAll((name, it) -> new Heard(it.offset() - millis, it.at() + millis));
  }

  /** A node that also loses its disk gets a copy, and the times of another member. */
  private void crash(Node node) {
    Node donor = nodes.get(random.nextInt(nodes.size()));
    if (donor != node && node.reaches(donor) && donor.held.covers(node.held)) {
      node.held = donor.held;
      node.saved = donor.times.encode();
    }
    node.times =
        rules == Rules.FORGET_LATE_WRITES_IN_A_CRASH
            ? new WriteTimes(node.held)
            : WriteTimes.decode(node.saved, node.held);
    node.heard.clear();
    node.settled = ClockVote.alone(0);
    node.isUp = false;
  }

  private void step(boolean writes) {
    now += STEP;
    for (Node node : nodes) {
      if (node.isUp) {
        step(node, writes);
      }
    }
    clients.forEach(this::useLease);
    assertThat(clients.stream().filter(it -> it.believesUntil > now).count())
        .as("holders that believe in the lease")
        .isLessThan(2);
  }

  private void step(Node node, boolean writes) {
    for (Node peer : nodes) {
      if (peer != node && node.reaches(peer) && random.nextInt(3) == 0) {
        node.heard.put(peer.id.name(), new Heard(peer.error - TRANSIT, now));
      }
    }
    ClockVote vote = node.vote();
    node.settled = vote;
    for (Node peer : nodes) {
      if (node.reaches(peer) && !node.held.covers(peer.held)) {
        logs.forEach((origin, log) -> {
          while (node.held.get(origin) < peer.held.get(origin)) {
            node.store(log.get((int) node.held.get(origin)), vote);
          }
        });
      }
    }
    if (writes && random.nextInt(20) == 0) {
      List<Row> log = logs.get(node.id);
      Row row = new Row(node.id, log.size() + 1, Math.max(node.eventTime, vote.own()), now);
      log.add(row);
      live.add(row);
      node.store(row, vote);
    }
    if (rules != Rules.IGNORE_LEAPS) {
      node.times.watchForLeap(vote, now - node.slept);
    }
    node.times.settle(vote);
    if (random.nextInt(20) == 0) {
      node.saved = node.times.encode();
    }
    live.removeIf(row -> node.held.get(row.origin()) >= row.lsn() && expires(node, row, vote));
  }

  private boolean expires(Node node, Row row, ClockVote vote) {
    if (!hasPassed(row.timestamp() + lifetime, vote)) {
      return false;
    }
    OptionalLong written =
        rules == Rules.TRUST_TIMESTAMPS
            ? OptionalLong.of(row.timestamp())
            : node.times.writtenBy(
                VersionVector.empty().with(row.origin(), row.lsn()), row.timestamp());
    if (written.isEmpty() || !hasPassed(written.getAsLong() + lifetime, vote)) {
      return false;
    }
    assertThat(now - row.trueTime())
        .as("the true age of an entity that expires")
        .isGreaterThanOrEqualTo(lifetime - WriteTimes.CURRENT_MILLIS);

    return true;
  }

  private boolean hasPassed(long due, ClockVote vote) {
    return switch (rules) {
      case DELETE_UNLESS_OUTVOTED -> !vote.isOutvoted() && due <= vote.own();
      case DELETE_BY_OWN_CLOCK_IF_CONFIRMED -> vote.isConfirmed() && due <= vote.own();
      default -> vote.proves(due);
    };
  }

  /** The type is linearizable, so it has one state, which only the side of a majority changes. */
  private void useLease(Client client) {
    Node node = nodes.get(random.nextInt(nodes.size()));
    boolean isHolder = client.believesUntil > now;
    // Only the fencing token protects against a process that was paused.
    if (now - node.wokeAt <= LOST_AFTER
        || 2 * nodes.stream().filter(node::reaches).count() <= nodes.size()
        || (isHolder && random.nextInt((int) (leaseMillis / STEP / 2)) > 0)) {
      return;
    }
    ClockVote vote = node.vote();
    if (!vote.isConfirmed() && rules != Rules.LEASE_BY_OWN_CLOCK) {
      return;
    }
    AuthorOnNode.Now time =
        rules == Rules.LEASE_BY_OWN_CLOCK || rules == Rules.LEASE_BY_OWN_CLOCK_IF_CONFIRMED
            ? new AuthorOnNode.Now(vote.own(), vote.own())
            : new AuthorOnNode.Now(vote.earliest(), vote.latest());
    LeaseType.Command command =
        isHolder ? new LeaseType.Renew(client.token) : new LeaseType.Acquire("owner", leaseMillis);
    if (LEASE.onCommand(lease, command, new Author(lease, time))
        instanceof Effect.Persist<State> granted) {
      lease = granted.events().get(0);
      client.token = lease.token();
      client.believesUntil = now + leaseMillis * 4 / 5;
      grants++;
    }
  }

  private long pick(long[] values) {
    return values[random.nextInt(values.length)];
  }
}
