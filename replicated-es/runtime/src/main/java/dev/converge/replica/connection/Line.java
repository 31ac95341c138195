package dev.converge.replica.connection;

import dev.converge.replica.connection.Connection.Message;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Shares a {@link Connection} between the sending threads and the socket's thread. */
final class Line {
  private final Connection connection;
  private final Predicate<String> cut;
  private final ToLongFunction<String> delayNanos;
  private final Function<String, AtomicLong> lastHeard;
  private volatile @Nullable InetAddress remoteHost;
  private volatile boolean wasClosedByPeer;
  private boolean wasCut;

  /** Shared by all lines to the peer; null until this one is up. */
  private @Nullable AtomicLong peerHeardAt;

  private @Nullable Runnable wake;

  /** True if the socket was ready for more and there was nothing to write. */
  private boolean isIdle;

  /**
   * Creates a line of that connection.
   *
   * @param cut whether the network is to look as if it lost all that the peer and this node say
   * @param delayNanos the simulated delay of a peer's messages
   * @param lastHeard returns a peer's time of its last data on any line
   */
  Line(
      Connection connection,
      Predicate<String> cut,
      ToLongFunction<String> delayNanos,
      Function<String, AtomicLong> lastHeard) {
    this.lastHeard = lastHeard;
    this.delayNanos = delayNanos;
    this.connection = connection;
    this.cut = cut;
  }

  /**
   * Returns whether the line is cut. A cut is permanent, since a stream must not miss any bytes.
   */
  private boolean isCut() {
    wasCut |= cut.test(connection.peer());
    return wasCut;
  }

  void connectedTo(InetAddress host) {
    remoteHost = host;
  }

  /** Returns the IP address of the other end; null before the socket is open. */
  @Nullable InetAddress remoteHost() {
    return remoteHost;
  }

  /** Records that the other end has refused or closed the socket, which a cut would hide. */
  synchronized void closedByPeer() {
    wasClosedByPeer = !isCut();
  }

  boolean wasClosedByPeer() {
    return wasClosedByPeer;
  }

  long delayNanos() {
    return delayNanos.applyAsLong(peer());
  }

  /** Sets the callback that signals data to write. */
  synchronized void onWake(Runnable wakeUp) {
    wake = wakeUp;
  }

  synchronized boolean isUp() {
    return connection.isUp();
  }

  synchronized String peer() {
    return connection.peer();
  }

  /** Returns the listening address of the connecting side. */
  synchronized String address() {
    return connection.address();
  }

  synchronized @Nullable LayoutMismatch mismatch() {
    return connection.mismatch();
  }

  synchronized NameClaims.@Nullable Refusal refusal() {
    return connection.refusal();
  }

  synchronized boolean holdsName() {
    return connection.holdsName();
  }

  void send(int channel, byte[] message, Traffic traffic) {
    Runnable toWake;
    synchronized (this) {
      toWake = connection.send(channel, message, traffic, now()) && isIdle ? wake : null;
      isIdle = isIdle && toWake == null;
    }
    if (toWake != null) {
      toWake.run();
    }
  }

  synchronized List<Message> received(ByteBuffer bytes) {
    if (isCut()) {
      return List.of();
    }
    long now = now();
    List<Message> messages = connection.received(bytes, now);
    if (connection.isUp()) {
      peerHeardAt = peerHeardAt == null ? lastHeard.apply(connection.peer()) : peerHeardAt;
      peerHeardAt.set(now);
    }
    return messages;
  }

  synchronized byte @Nullable [] next() {
    byte[] next = isCut() ? null : connection.next(now());
    isIdle = next == null;
    return next;
  }

  synchronized @Nullable String end() {
    if (peerHeardAt != null) {
      connection.peerWasHeardAt(peerHeardAt.get());
    }
    return connection.end(now());
  }

  synchronized void close(String why) {
    connection.close(why);
  }

  synchronized void release() {
    connection.release();
  }

  synchronized void dropRows(int channel) {
    connection.dropRows(channel);
  }

  synchronized LinkLoad load() {
    return connection.load(now());
  }

  synchronized long waitingBytes() {
    return connection.waitingBytes();
  }

  static long now() {
    return System.nanoTime() / 1_000_000;
  }
}
