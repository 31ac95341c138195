package dev.converge.multinode;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Free ports of the loopback interface. A killed node's ports must stay free until it restarts, so
 * they lie below those that systems give to outgoing connections, and each JVM has its own block.
 * It reserves that by binding the UDP port with the block's first number. Thread-safe.
 */
final class FreePorts {
  private static final int LOWEST = 10_000;
  private static final int HIGHEST = 15_000;
  private static final int BLOCK_SIZE = 500;

  private static @Nullable DatagramSocket reservation;
  private static int tried;

  private FreePorts() {}

  /** Finds {@code count} distinct free ports. */
  static synchronized List<Integer> take(int count) {
    if (reservation == null) {
      reservation = reserve();
    }
    int first = reservation.getLocalPort();
    List<Integer> ports =
        IntStream.range(0, BLOCK_SIZE)
            .mapToObj(_ -> first + tried++ % BLOCK_SIZE)
            .filter(FreePorts::isFree)
            .limit(count)
            .toList();
    if (ports.size() < count) {
      throw new IllegalStateException(
          "Fewer than " + count + " of the " + BLOCK_SIZE + " ports from " + first + " are free");
    }
    return ports;
  }

  private static DatagramSocket reserve() {
    SocketException failure = null;
    for (int first = LOWEST; first < HIGHEST; first += BLOCK_SIZE) {
      try {
        return new DatagramSocket(first, InetAddress.getLoopbackAddress());
      } catch (SocketException e) {
        failure = e;
      }
    }
    throw new IllegalStateException(
        "Other JVMs have reserved all ports from " + LOWEST + " to " + HIGHEST + "; run fewer",
        failure);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
