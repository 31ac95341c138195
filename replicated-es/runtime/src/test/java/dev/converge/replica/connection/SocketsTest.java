package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.bootstrap.ServerBootstrap;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SocketsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Test
  void sockets_that_wait_for_a_busy_thread_cause_no_warning_when_the_system_ends()
      throws Exception {
    Logger log = (Logger) LoggerFactory.getLogger(ServerBootstrap.class);
    ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    warnings.start();
    log.addAppender(warnings);
    ActorSystem system = ActorSystem.create("sockets");
    Set<Thread> busy = ConcurrentHashMap.newKeySet();
    CompletableFuture<SocketHandler> handler = new CompletableFuture<>();
    List<Socket> callers = new ArrayList<>();
    try {
      int port =
          new Sockets(system, ConnectionSettings.at("127.0.0.1", Secret.NONE))
              .listen(
                  "127.0.0.1",
                  0,
                  () -> {
                    busy.add(Thread.currentThread());
                    return handler.join();
                  });
      // More sockets than threads on any machine, so that some wait in a queue.
      for (int i = 0; i < 32; i++) {
        callers.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
      await().atMost(LIMIT).until(() -> !busy.isEmpty());

      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      handler.complete(null);

      await().atMost(LIMIT).until(() -> busy.stream().noneMatch(Thread::isAlive));
      assertThat(warnings.list).isEmpty();
    } finally {
      handler.complete(null);
      system.terminate();
      log.detachAppender(warnings);
      for (Socket caller : callers) {
        caller.close();
      }
    }
  }
}
