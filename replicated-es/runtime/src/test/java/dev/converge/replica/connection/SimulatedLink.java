package dev.converge.replica.connection;

import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Both ends of a real {@link Connection} on a simulated network with a bandwidth, a queue and a
 * delay. Like TCP, it loses nothing, and accepts megabytes before a writer has to wait.
 */
public final class SimulatedLink {
  private static final int PACKET = 1_448;
  private static final int PACKET_HEADER = 66;
  private static final int SOCKET_BUFFER = 4 << 20;
  private static final long TICK = 100;

  /** One direction of a line, whose queue all connections over it share. */
  public static final class Way {
    public long bitsPerSecond;
    public long delay;

    /** The bytes that have entered it, with the headers of packets. */
    public long bytes;

    private double freeAt;

    public Way(long bitsPerSecond, long delay) {
      this.bitsPerSecond = bitsPerSecond;
      this.delay = delay;
    }

    /** Queues so many bytes, and returns the time until they have arrived. */
    public long carry(int length, long now) {
      long onWire = length + (long) PACKET_HEADER * ((length + PACKET - 1) / PACKET);
      bytes += onWire;
      freeAt = Math.max(freeAt, (double) now) + onWire * 8_000.0 / bitsPerSecond;
      return (long) freeAt + delay - now;
    }
  }

  private final class End {
    final Connection connection;
    final Way way;

    /** The two ends' clocks have nothing in common. */
    final long clockOffset;

    long buffered;

    End(Connection connection, Way way, long clockOffset) {
      this.connection = connection;
      this.way = way;
      this.clockOffset = clockOffset;
    }

    long now() {
      return clock.getAsLong() + clockOffset;
    }

    void write() {
      while (buffered < SOCKET_BUFFER) {
        byte[] next = connection.next(now());
        if (next == null) {
          return;
        }
        buffered += next.length;
        int step = (int) Math.max(PACKET, way.bitsPerSecond / 8_000);
        for (int at = 0; at < next.length; at += step) {
          ByteBuffer packet = ByteBuffer.wrap(next, at, Math.min(step, next.length - at));
          later.accept(way.carry(packet.remaining(), clock.getAsLong()), () -> arrive(packet));
        }
      }
    }

    private void arrive(ByteBuffer packet) {
      End other = this == caller ? listener : caller;
      buffered -= packet.remaining();
      other.connection.received(packet, other.now()).forEach(it -> receiver.accept(it.bytes()));
      other.write();
      write();
    }
  }

  private final LongSupplier clock;
  private final BiConsumer<Long, Runnable> later;
  private final Consumer<byte[]> receiver;
  private final End caller;
  private final End listener;

  /** Starts to connect; the link fails the test if it is ever closed for silence. */
  public SimulatedLink(
      Way forth,
      Way back,
      LongSupplier clock,
      BiConsumer<Long, Runnable> later,
      Consumer<byte[]> receiver) {
    this.clock = clock;
    this.later = later;
    this.receiver = receiver;
    long now = clock.getAsLong();
    long offset = Integer.MAX_VALUE - now - 5_000; // the times in echoes wrap around
    Handshake calls = Handshake.caller("a", "a:1", "b", Secret.NONE, new byte[32]);
    Handshake listens = Handshake.listener("b", Secret.NONE, new byte[32]);
    caller = new End(Connection.caller(calls, now), forth, 0);
    listener = new End(Connection.listener(listens, now + offset), back, offset);
    tick();
  }

  private void tick() {
    for (End end : new End[] {caller, listener}) {
      end.write();
      String why = end.connection.end(end.now());
      if (why != null) {
        throw new AssertionError("the connection was closed: " + why);
      }
    }
    later.accept(TICK, this::tick);
  }

  public void send(int channel, byte[] message, Traffic traffic) {
    caller.connection.send(channel, message, traffic, caller.now());
    caller.write();
  }

  public void dropRows(int channel) {
    caller.connection.dropRows(channel);
  }

  public LinkLoad loadAtSender() {
    return caller.connection.load(caller.now());
  }

  public LinkLoad loadAtReceiver() {
    return listener.connection.load(listener.now());
  }
}
