package dev.converge.multinode.device;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.threads.Daemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands before a real broker, and breaks its promises: publications are acknowledged and then
 * lost, doubled or delayed, while the connection stays up. Thread-safe.
 */
final class FaultyBrokerGate implements Gate {
  /** Longer than devices wait for an answer, so some requests arrive behind their repetition. */
  private static final int LATE_MILLIS = 4_500;

  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Daemon.threads("broker gate"));
  private final URI broker;

  /** Carries late requests, whose own connection may be over. */
  private final Socket detour;

  private volatile Fault.@Nullable Rate rate;
  private volatile long cutUntil = System.nanoTime();

  FaultyBrokerGate(URI broker) throws IOException {
    this.broker = broker;
    this.detour = new Socket(broker.getHost(), broker.getPort());
    RawPacket.CONNECT.writeTo(detour);
    assertThat(RawPacket.read(detour).body()).as("CONNACK").startsWith("\0\0");
    threads.execute(this::accept);
  }

  @Override
  public String url() {
    return "mqtt://127.0.0.1:" + server.getLocalPort();
  }

  @Override
  public void fail(Fault.@Nullable Rate next) {
    rate = next;
  }

  private void accept() {
    try {
      while (true) {
        Relay relay = new Relay(server.accept(), new Socket(broker.getHost(), broker.getPort()));
        threads.execute(() -> copy(relay.near, relay.far, relay::up));
        threads.execute(() -> copy(relay.far, relay.near, relay::down));
      }
    } catch (IOException e) {
      // The gate is closed.
    }
  }

  private void copy(Socket from, Socket to, Consumer<RawPacket> publication) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      while (System.nanoTime() - cutUntil >= 0) {
        RawPacket packet = RawPacket.read(from);
        if (packet.isPublish()) {
          publication.accept(packet.takeFrom(from));
        } else {
          packet.writeTo(to);
        }
      }
    } catch (IOException e) {
      // One end has gone, and both are closed now.
    }
  }

  private final class Relay {
    final Socket near;
    final Socket far;
    final Queue<Fault.Rate> forAnswers = new ConcurrentLinkedQueue<>();

    Relay(Socket near, Socket far) {
      this.near = near;
      this.far = far;
    }

    /** Lets a fault strike the request, or as often the next answer. */
    void up(RawPacket request) {
      Fault.Rate now = rate;
      if (now == null || !now.strikes()) {
        request.writeTo(far);
      } else if (now.upTo(2) == 0) {
        forAnswers.add(now);
        request.writeTo(far);
      } else {
        strike(now, request, detour);
        if (now.fault() == Fault.DOUBLING) {
          request.toNextNode().writeTo(far);
        }
      }
    }

    void down(RawPacket answer) {
      Fault.Rate due = forAnswers.poll();
      if (due == null) {
        answer.writeTo(near);
      } else {
        strike(due, answer, near);
      }
    }
  }

  private void strike(Fault.Rate now, RawPacket packet, Socket to) {
    switch (now.fault()) {
      case CUT -> cutUntil = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
      case DOUBLING -> List.of(packet, packet).forEach(copy -> copy.writeTo(to));
      case REORDERING ->
          CompletableFuture.delayedExecutor(now.upTo(LATE_MILLIS), TimeUnit.MILLISECONDS)
              .execute(() -> packet.writeTo(to));
      default -> {} // lost
    }
  }

  @Override
  public void close() {
    try (server;
        detour) {
      threads.shutdown();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
