package dev.converge.node.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.load.CallerScheduler;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class EventStreamTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final ActorSystem system = ActorSystem.create("events");
  private final Queue<Runnable> expensive = new ConcurrentLinkedQueue<>();
  private final CallerScheduler turns = new CallerScheduler(Runnable::run, expensive::add);
  private final CallerQuota quota = new CallerQuota(1 << 20);
  private final CallerShare share = new CallerLimits(turns, quota, quota, quota).share("ada");

  @AfterEach
  void stop() {
    system.terminate();
  }

  @Test
  void anEventWhoseClientLeftWhileItWaitedForItsTurnIsNotEncoded() {
    makeCallerExpensive();
    List<String> encoded = new CopyOnWriteArrayList<>();
    AtomicReference<UnsentData> account = new AtomicReference<>();
    HttpResponse response =
        EventStream.encoded(
            call(),
            Source.from(List.of("first", "second")),
            (text, unsent) -> {
              encoded.add(text);
              account.set(unsent);
              return Source.single(ByteString.fromString(text));
            });
    SinkQueueWithCancel<ByteString> client = response.body().bytes().runWith(Sink.queue(), system);
    await().atMost(LIMIT).until(() -> !expensive.isEmpty());
    expensive.remove().run();
    await().atMost(LIMIT).until(() -> !expensive.isEmpty());

    client.cancel();
    await().atMost(LIMIT).until(account.get()::isClosed);
    expensive.remove().run();

    assertThat(encoded).containsExactly("first");
  }

  private void makeCallerExpensive() {
    turns.run("codec ada", 0, null, () -> completedFuture(true), done -> CallerScheduler.LARGE);
  }

  private Call call() {
    Principal who = Principal.anybody(Role.READ);
    return new Call(
        HttpRequest.of("GET", "/"), Map.of(), Map.of(), new byte[0], who, share, Set.of());
  }
}
