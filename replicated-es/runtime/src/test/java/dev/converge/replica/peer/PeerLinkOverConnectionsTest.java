package dev.converge.replica.peer;

import com.typesafe.config.ConfigFactory;
import dev.converge.replica.connection.ConnectionSettings;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.connection.Secret;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** The same over sockets. */
@Tag("integration")
class PeerLinkOverConnectionsTest extends PeerLinkTest {
  private final ActorSystem system =
      ActorSystem.create(
          "sockets",
          ConfigFactory.parseString(
                  "pekko { loglevel = ERROR, log-dead-letters = off,"
                      + " coordinated-shutdown.run-by-jvm-shutdown-hook = off }")
              .withFallback(ConfigFactory.load()));
  private final Map<String, PeerConnections> connections = new ConcurrentHashMap<>();
  final AtomicInteger sent = new AtomicInteger();

  @AfterEach
  void end() throws Exception {
    connections.values().forEach(PeerConnections::close);
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @Override
  PeerTransport transport(String self) {
    PeerConnections mine =
        PeerConnections.start(system, self, ConnectionSettings.at("127.0.0.1", Secret.NONE));
    connections.forEach((name, theirs) -> {
      theirs.call(self, mine.address());
      mine.call(name, theirs.address());
    });
    connections.put(self, mine);
    PeerTransport channel = mine.channel(0);
    return new PeerTransport() {
      @Override
      public void send(String peer, byte[] frame) {
        if (!isAway(peer) && !isAway(self)) {
          sent.addAndGet(mine.isUp(peer) ? 1 : 0);
          channel.send(peer, frame);
        }
      }

      @Override
      public void onReceive(Consumer<byte[]> receiver) {
        receivers.put(self, receiver);
        channel.onReceive(frame -> {
          if (!isAway(self)) {
            receiver.accept(frame);
          }
        });
      }

      @Override
      public void onNewWay(Consumer<String> listener) {
        channel.onNewWay(listener);
      }

      @Override
      public void setPeer(String peer, String address) {
        channel.setPeer(peer, address);
      }

      @Override
      public void removePeer(String peer) {
        channel.removePeer(peer);
      }
    };
  }
}
