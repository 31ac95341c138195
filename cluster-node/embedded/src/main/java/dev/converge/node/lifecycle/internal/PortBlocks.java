package dev.converge.node.lifecycle.internal;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Free ports for short-lived clusters. Thread-safe.
 *
 * <p>A port is unbound until its node starts, and again while the node restarts. So that no other
 * JVM chooses it then, each JVM takes its ports from blocks that it has reserved, by binding the
 * UDP port with the block's first number. Programs that do not use this class can still take a
 * port.
 */
public final class PortBlocks {
  // Below the ports that operating systems hand out by themselves.
  private static final int FIRST = 15_000;
  private static final int BLOCKS = 170;
  private static final int BLOCK_SIZE = 100;
  private static final int BLOCKS_KEPT = 4;
  private static final int TRIES = 1_000;

  /** Oldest first. */
  private static final Deque<DatagramSocket> RESERVED = new ArrayDeque<>();

  // The unused ports of the newest block.
  private static int next;
  private static int end;

  private PortBlocks() {}

  /**
   * Returns the first of {@code length} consecutive free ports, at most 100.
   *
   * @param random chooses the blocks
   * @throws IllegalStateException if none was found in a thousand tries
   */
  public static synchronized int row(int length, Random random) {
    for (int i = 0; i < TRIES; i++) {
      if (next + length > end) {
        reserve(FIRST + BLOCK_SIZE * random.nextInt(BLOCKS));
        continue;
      }
      int first = next;
      next += length;
      if (IntStream.range(first, next).allMatch(PortBlocks::isFree)) {
        return first;
      }
    }
    throw new IllegalStateException("cannot find " + length + " consecutive free ports");
  }

  /** Makes a block the newest one, unless it is reserved already. */
  private static void reserve(int first) {
    try {
      RESERVED.add(new DatagramSocket(first, InetAddress.getLoopbackAddress()));
    } catch (SocketException reserved) {
      return;
    }
    next = first;
    end = first + BLOCK_SIZE;
    if (RESERVED.size() > BLOCKS_KEPT) {
      RESERVED.remove().close();
    }
  }

  /** Returns whether a server could listen on a port of the loopback interface. */
  public static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      // As servers do: a port whose last connections are still closing is free.
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
