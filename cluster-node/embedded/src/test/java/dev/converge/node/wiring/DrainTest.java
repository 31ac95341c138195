package dev.converge.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class DrainTest {
  private final List<String> steps = new ArrayList<>();

  private final NodeFeatures withoutStreams =
      (NodeFeatures)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {NodeFeatures.class},
              (proxy, method, arguments) -> steps.add(method.getName()));

  @Test
  void aNodeWithoutStreamsServesUntilTheEndOfTheDrainTime() throws InterruptedException {
    CompletableFuture<Void> neverEnds =
        new CompletableFuture<>() {
          @Override
          public Void get(long timeout, TimeUnit unit) throws TimeoutException {
            steps.add("until hour " + Math.round(unit.toMinutes(timeout) / 60.0));
            throw new TimeoutException();
          }
        };

    new Drain(Duration.ofHours(8), withoutStreams, new PendingWrites("a", List::of))
        .await(neverEnds);

    assertThat(steps).containsExactly("leave", "until hour 4", "moveStreams", "until hour 8");
  }
}
