package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.connection.Connection.Message;
import dev.converge.replica.peer.Traffic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes that call each other over a network that drops packets one way or both, cuts bytes anywhere
 * and resets connections. Everything follows from the seed. A dropped packet of a connection comes
 * again after the network's return, as TCP sends it, some time late.
 */
class ConnectionSimulationTest {
  private static final int TICK = 50;
  private static final int MOST_LATE = 3_000;

  private record Due(long time, long number, Runnable what) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int byTime = Long.compare(time, other.time);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Due> agenda = new PriorityQueue<>();
  private final Set<String> cuts = new HashSet<>();
  private final Map<String, Node> nodes = new TreeMap<>();
  private SplittableRandom random = new SplittableRandom();
  private long now;
  private long number;
  private long received;

  private void later(long delay, Runnable what) {
    agenda.add(new Due(now + delay, number++, what));
  }

  private void runFor(long millis) {
    long end = now + millis;
    for (Due due = agenda.peek(); due != null && due.time() <= end; due = agenda.peek()) {
      agenda.remove();
      now = due.time();
      due.what().run();
    }
    now = end;
  }

  private boolean isCut(String from, String to) {
    return cuts.contains(from + ">" + to);
  }

  /** One end of a socket. */
  private final class Socket {
    final String at;
    final String to;
    final boolean isCaller;
    final Connection connection;
    @Nullable Socket other;
    boolean isClosed;
    boolean isWritable = true;

    Socket(String at, String to, boolean isCaller, Connection connection) {
      this.isCaller = isCaller;
      this.at = at;
      this.to = to;
      this.connection = connection;
    }

    void write() {
      while (!isClosed && isWritable) {
        byte[] next = connection.next(now);
        if (next == null) {
          break;
        }
        // The next write waits for this one, as behind a full window.
        isWritable = false;
        later(1 + random.nextInt(5), () -> arrive(next));
      }
    }

    private void arrive(byte[] bytes) {
      Socket there = Objects.requireNonNull(other);
      if (isClosed || there.isClosed) {
        return;
      }
      if (isCut(at, to)) {
        later(1 + random.nextInt(MOST_LATE), () -> arrive(bytes));
        return;
      }
      isWritable = true;
      later(0, this::write);
      int cut = random.nextInt(bytes.length);
      there.read(ByteBuffer.wrap(bytes, 0, cut));
      there.read(ByteBuffer.wrap(bytes, cut, bytes.length - cut));
    }

    private void read(ByteBuffer part) {
      boolean wasUp = connection.isUp();
      for (Message message : connection.received(part, now)) {
        check(message);
      }
      if (!wasUp && connection.isUp()) {
        node(at).proved(this);
      }
      write();
      look();
    }

    /** Closes it if it is to be closed; the other end hears of it unless that is lost. */
    void look() {
      if (!isClosed && connection.end(now) != null) {
        close();
        Socket there = other;
        if (there != null && !isCut(at, to)) {
          later(1, there::close);
        }
      }
    }

    void close() {
      if (!isClosed) {
        isClosed = true;
        node(at).closed(this);
      }
    }
  }

  private final class Node {
    final String name;
    final Secret secret;
    final Map<String, Caller> callers = new TreeMap<>();
    final Map<String, Socket> up = new TreeMap<>();
    final List<Socket> sockets = new ArrayList<>();

    Node(String name, Secret secret) {
      this.name = name;
      this.secret = secret;
    }

    void tick() {
      callers.forEach((peer, caller) -> {
        if (caller.call(now) != null) {
          call(peer, caller);
        }
      });
      for (Socket socket : List.copyOf(sockets)) {
        socket.look();
        socket.write();
        assertThat(socket.connection.waitingBytes())
            .isLessThanOrEqualTo(2L * Connection.QUEUE_BYTES);
      }
      later(TICK, this::tick);
    }

    private void call(String peer, Caller caller) {
      if (isCut(name, peer) || isCut(peer, name)) {
        later(Caller.CONNECT, () -> caller.ended(now));
        return;
      }
      Node called = node(peer);
      Handshake mine = Handshake.caller(name, "host:1", peer, secret, bytes(32));
      Handshake theirs = Handshake.listener(peer, called.secret, bytes(32));
      Socket here = new Socket(name, peer, true, Connection.caller(mine, now));
      Socket there = new Socket(peer, name, false, Connection.listener(theirs, now));
      here.other = there;
      there.other = here;
      sockets.add(here);
      called.sockets.add(there);
      here.write();
    }

    void proved(Socket socket) {
      Caller caller = Objects.requireNonNull(callers.get(socket.to));
      if (socket.isCaller) {
        caller.proved();
        up.put(socket.to, socket);
      } else {
        caller.isThere(now);
      }
    }

    void closed(Socket socket) {
      sockets.remove(socket);
      if (socket.isCaller) {
        up.remove(socket.to, socket);
        Objects.requireNonNull(callers.get(socket.to)).ended(now);
      }
    }

    void send(String peer) {
      Socket socket = up.get(peer);
      if (socket != null) {
        int length = random.nextInt(50) == 0 ? 64 + random.nextInt(300_000) : 8;
        Traffic traffic = List.of(Traffic.values()).get(random.nextInt(Traffic.values().length));
        socket.connection.send(1, message(length, random.nextLong()), traffic, now);
        socket.write();
      }
    }
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** A message that can be checked by itself: a seed, and what follows from it. */
  private static byte[] message(int length, long seed) {
    byte[] message = new byte[length];
    new SplittableRandom(seed).nextBytes(message);
    ByteBuffer.wrap(message).putLong(seed);
    return message;
  }

  private void check(Message message) {
    long seed = ByteBuffer.wrap(message.bytes()).getLong();
    assertThat(message.bytes()).isEqualTo(message(message.bytes().length, seed));
    received++;
  }

  private void start(long seed, String... secrets) {
    random = new SplittableRandom(seed);
    for (int i = 0; i < secrets.length; i++) {
      nodes.put("n" + i, new Node("n" + i, new Secret(secrets[i])));
    }
    for (Node node : nodes.values()) {
      for (String peer : nodes.keySet()) {
        if (!peer.equals(node.name)) {
          Caller caller = new Caller(random);
          caller.moved(peer, now);
          node.callers.put(peer, caller);
          later(1, () -> talk(node, peer));
        }
      }
      later(random.nextInt(TICK), node::tick);
    }
  }

  private void talk(Node node, String peer) {
    node.send(peer);
    later(1 + random.nextInt(50), () -> talk(node, peer));
  }

  private Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private boolean isWhole() {
    return nodes.values().stream().allMatch(node -> node.up.size() == nodes.size() - 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void connections_stand_again_soon_after_any_cut_and_carry_only_what_is_whole(long seed) {
    start(seed, "s", "s", "s");
    runFor(500);
    assertThat(isWhole()).isTrue();
    for (int round = 0; round < 8; round++) {
      for (String from : nodes.keySet()) {
        for (String to : nodes.keySet()) {
          if (!from.equals(to) && random.nextInt(3) == 0) {
            cuts.add(from + ">" + to);
          }
        }
      }
      long length = 100L + random.nextInt(random.nextBoolean() ? 1_500 : 30_000);
      runFor(length);
      if (length > 2 * Connection.SILENCE) {
        for (String cut : cuts) {
          String[] ends = cut.split(">");
          assertThat(node(ends[0]).up)
              .as("seed %d: what %s sends does not arrive", seed, cut)
              .doesNotContainKey(ends[1]);
        }
      }
      cuts.clear();
      runFor(length > Connection.SILENCE ? 2_000 : 5_000);
      assertThat(isWhole()).as("seed %d, round %d after %d ms", seed, round, length).isTrue();
      long before = received;
      runFor(1_000);
      assertThat(received).isGreaterThan(before + 50);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void who_has_another_secret_gets_nothing(long seed) {
    start(seed, "s", "s", "other");
    runFor(10_000);
    assertThat(node("n0").up).containsOnlyKeys("n1");
    assertThat(node("n1").up).containsOnlyKeys("n0");
    assertThat(node("n2").up).isEmpty();
  }
}
