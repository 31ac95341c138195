package dev.converge.node.region;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the bytes between two regions, with a proxy in front of each worker. */
@Tag("full")
class RegionTrafficTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int PARTITIONS = 4;
  private static final int ROUNDS = 150;
  private static final int BURST = 20;

  @TempDir private Path directory;
  private final AtomicLong bytes = new AtomicLong();
  private final List<ServerSocket> proxies = new ArrayList<>();
  private int written;

  @AfterEach
  void closeProxies() throws IOException {
    for (ServerSocket proxy : proxies) {
      proxy.close();
    }
  }

  @Test
  void the_bytes_between_regions_do_not_grow_with_their_workers() throws Exception {
    try (TestRegion eu = new TestRegion(directory, "eu", PARTITIONS);
        TestRegion us = new TestRegion(directory, "us", PARTITIONS)) {
      eu.settings("converge.regions.us.contact = [\"127.0.0.1:%s\"]".formatted(proxy(us, 1)));
      us.settings("converge.regions.eu.contact = [\"127.0.0.1:%s\"]".formatted(proxy(eu, 1)));
      TestRegion.found(eu, us);
      measure(eu, us); // warms up, which changes the size of batches
      long withOne = measure(eu, us);

      for (int worker = 2; worker <= 4; worker++) {
        for (TestRegion region : List.of(eu, us)) {
          proxy(region, worker);
          region.start(worker);
        }
      }
      long withFour = measure(eu, us);

      System.out.printf("bytes between regions: %s with 1 worker, %s with 4%n", withOne, withFour);
      assertThat(withOne).isPositive();
      assertThat(withFour).isLessThan(withOne * 12 / 10);
    }
  }

  private long measure(TestRegion eu, TestRegion us) {
    long before = bytes.get();
    for (int round = 0; round < ROUNDS; round++) {
      List<CompletableFuture<?>> writes = new ArrayList<>();
      for (TestRegion region : List.of(eu, us)) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
          var counter = RegionCounters.counter(region, partition);
          for (int i = 0; i < BURST; i++) {
            writes.add(counter.run(RegionCounters.ONE).toCompletableFuture());
          }
        }
      }
      writes.forEach(CompletableFuture::join);
      written += 2 * BURST;
    }
    RegionCounters.awaitEverywhere(written, eu, us);
    return bytes.get() - before;
  }

  /** Starts a proxy that the region's next worker announces, and returns its port. */
  private int proxy(TestRegion region, int worker) throws IOException {
    ServerSocket proxy = new ServerSocket(0, 50, LOOPBACK);
    proxies.add(proxy);
    int target = region.remotePort(worker);
    region.settings(
        "converge.remote.port = %s, pekko.remote.artery.bind.port = %s"
            .formatted(proxy.getLocalPort(), target));
    inBackground(() -> {
      while (!proxy.isClosed()) {
        Socket client = proxy.accept();
        inBackground(() -> relay(client, target));
      }
    });
    return proxy.getLocalPort();
  }

  private void relay(Socket client, int target) throws IOException {
    try (client;
        Socket server = new Socket(LOOPBACK, target)) {
      inBackground(() -> copy(server, client));
      copy(client, server);
    }
  }

  private void copy(Socket from, Socket to) throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      byte[] buffer = new byte[64 << 10];
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        bytes.addAndGet(length);
        to.getOutputStream().write(buffer, 0, length);
      }
    }
  }

  private interface SocketTask {
    void run() throws IOException;
  }

  private static void inBackground(SocketTask task) {
    Thread thread =
        new Thread(() -> {
          try {
            task.run();
          } catch (IOException ignored) {
            // One end has closed its socket, which ends the task.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }
}
