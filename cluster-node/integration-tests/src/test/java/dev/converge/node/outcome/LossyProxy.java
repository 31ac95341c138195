package dev.converge.node.outcome;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/** A TCP proxy for a node's HTTP port that can lose the responses to writes. */
final class LossyProxy implements AutoCloseable {
  volatile boolean losesResponses;

  private final ServerSocket server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();

  LossyProxy(URI node) throws IOException {
    threads.execute(() -> {
      try {
        while (true) {
          Socket client = server.accept();
          Socket upstream = new Socket(node.getHost(), node.getPort());
          AtomicBoolean isWrite = new AtomicBoolean();
          threads.execute(() -> copy(client, upstream, isWrite, true));
          threads.execute(() -> copy(upstream, client, isWrite, false));
        }
      } catch (IOException e) {
        if (!server.isClosed()) {
          throw new UncheckedIOException(e);
        }
      }
    });
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + server.getLocalPort());
  }

  private void copy(Socket from, Socket to, AtomicBoolean isWrite, boolean isRequest) {
    try (from;
        to) {
      InputStream in = from.getInputStream();
      byte[] buffer = new byte[8192];
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        if (isRequest && new String(buffer, 0, count, StandardCharsets.UTF_8).startsWith("POST")) {
          isWrite.set(true);
        } else if (!isRequest && isWrite.get() && losesResponses) {
          return;
        }
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException closedByTheOtherDirection) {
      // Both sockets are closed now.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdownNow();
  }
}
