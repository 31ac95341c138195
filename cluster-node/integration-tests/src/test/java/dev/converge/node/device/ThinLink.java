package dev.converge.node.device;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy on loopback that counts bytes, and can be as slow and lossy as a radio link.
 * Thread-safe.
 */
public final class ThinLink implements AutoCloseable {
  private static final int PACKET = 1_400;
  private static final int HEADERS = 40;

  final Direction up = new Direction(1);
  final Direction down = new Direction(2);

  /** All connections are cut once, when so many bytes have gone up. */
  volatile long cutAt = Long.MAX_VALUE;

  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final long bitsPerSecond;
  private final long roundTrip;
  private final double loss;
  private volatile int port;

  /** Only counts. */
  public ThinLink(int port) throws IOException {
    this(port, Long.MAX_VALUE, Duration.ZERO, 0);
  }

  /**
   * Throttles each direction. A lost packet holds up all behind it for two round trips, as in TCP.
   */
  ThinLink(int port, long bitsPerSecond, Duration roundTrip, double loss) throws IOException {
    this.bitsPerSecond = bitsPerSecond;
    this.roundTrip = roundTrip.toNanos();
    this.loss = loss;
    this.port = port;
    threads.execute(this::accept);
  }

  /** One direction, shared by all connections. */
  final class Direction {
    private final Random random;
    private long bytes;
    private long freeAt = System.nanoTime();

    private Direction(long seed) {
      random = new Random(seed);
    }

    synchronized long bytes() {
      return bytes;
    }

    private synchronized long arrivalOf(int size) {
      bytes += size;
      freeAt =
          Math.max(freeAt, System.nanoTime())
              + (size + HEADERS) * 8_000_000_000L / bitsPerSecond
              + (random.nextDouble() < loss ? 2 * roundTrip : 0);
      return freeAt + roundTrip / 2;
    }
  }

  public String url() {
    return "http://127.0.0.1:" + server.getLocalPort();
  }

  long bytes() {
    return up.bytes() + down.bytes();
  }

  /** Ends all connections, and leads the next ones to another node. */
  public void moveTo(int otherPort) {
    port = otherPort;
    cut();
  }

  void cut() {
    sockets.forEach(this::end);
  }

  private void accept() {
    try {
      while (true) {
        Socket device = server.accept();
        sockets.add(device);
        waitUntil(System.nanoTime() + roundTrip); // the handshake of TCP
        Socket node = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(node);
        threads.execute(() -> carry(device, node, up));
        threads.execute(() -> carry(node, device, down));
      }
    } catch (IOException | RejectedExecutionException e) {
      cut();
    }
  }

  private void carry(Socket from, Socket to, Direction direction) {
    ExecutorService inOrder = Executors.newSingleThreadExecutor();
    try {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[PACKET];
      InputStream in = from.getInputStream();
      for (int size = in.read(buffer); size >= 0; size = in.read(buffer)) {
        byte[] packet = Arrays.copyOf(buffer, size);
        long arrival = direction.arrivalOf(size);
        if (up.bytes() >= cutAt) {
          cutAt = Long.MAX_VALUE;
          cut();
        }
        inOrder.execute(() -> deliver(to, packet, arrival));
      }
    } catch (IOException e) {
      end(from);
    } finally {
      inOrder.execute(() -> end(to));
      inOrder.shutdown();
    }
  }

  private void deliver(Socket to, byte[] packet, long arrival) {
    waitUntil(arrival);
    try {
      to.getOutputStream().write(packet);
    } catch (IOException e) {
      end(to);
    }
  }

  private static void waitUntil(long nanos) {
    while (nanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }

  private void end(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    cut();
    threads.shutdown();
  }
}
