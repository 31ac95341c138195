package dev.converge.embedding;

import dev.converge.node.config.NodeConfig.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Free ports on the loopback interface. */
final class Ports {
  private Ports() {}

  /** Returns that many endpoints, which differ because all are bound at the same time. */
  static List<Endpoint> free(int count) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      while (sockets.size() < count) {
        sockets.add(new ServerSocket(0, 1, loopback));
      }
      return sockets.stream()
          .map(socket -> new Endpoint(loopback.getHostAddress(), socket.getLocalPort()))
          .toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }
}
