package dev.converge.examples.edgetelemetry;

import dev.converge.replica.threads.Daemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A local TCP proxy that can simulate a network outage for any protocol. Thread-safe. */
final class Cable implements AutoCloseable {
  private final URI target;
  private final ServerSocket server =
      new ServerSocket(0, 0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
  private final ExecutorService threads = Executors.newCachedThreadPool(Daemon.threads("cable"));
  private final List<Socket> sockets = new ArrayList<>();
  private boolean isPlugged = true;

  Cable(URI target) throws IOException {
    this.target = target;
    threads.execute(this::accept);
  }

  /** Returns the target URL with the proxy's host and port. */
  String address() {
    return target
        .toString()
        .replace(target.getHost() + ":" + target.getPort(), "127.0.0.1:" + server.getLocalPort());
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        connect(server.accept());
      } catch (IOException e) {
        // Either the proxy is closed, or the target is down and the client will retry.
      }
    }
  }

  private synchronized void connect(Socket near) throws IOException {
    if (!isPlugged) {
      near.close();
      return;
    }
    sockets.add(near);
    Socket far = new Socket(target.getHost(), target.getPort());
    threads.execute(() -> copy(near, far));
    threads.execute(() -> copy(far, near));
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side disconnected, and both sockets are now closed.
    }
  }

  synchronized void unplug() throws IOException {
    isPlugged = false;
    for (Socket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  synchronized void plug() {
    isPlugged = true;
  }

  @Override
  public void close() throws IOException {
    server.close();
    unplug();
    threads.shutdown();
  }
}
