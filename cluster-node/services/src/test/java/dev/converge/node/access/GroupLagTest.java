package dev.converge.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Wire;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GroupLagTest {
  private final AtomicLong now = new AtomicLong();
  private final GroupLag lag = new GroupLag(now::get);

  private boolean delaysWriters() {
    return !lag.await(CompletableFuture::new, Duration.ofDays(1)).isDone();
  }

  @Test
  void aStuckIndexDelaysNoWritersUntilItsNextStep() {
    lag.await(CompletableFuture::new, Duration.ZERO).join();
    now.addAndGet(GroupLag.STUCK_AFTER.toNanos());
    lag.await(CompletableFuture::new, Duration.ZERO).join();
    assertThat(delaysWriters()).isTrue();

    now.incrementAndGet();
    assertThat(delaysWriters()).isFalse();

    lag.stepped();
    assertThat(delaysWriters()).isTrue();
  }

  @Test
  void anIdleIndexIsNotStuck() {
    lag.await(CompletableFuture::allOf, Duration.ofDays(1)).join();
    now.addAndGet(2 * GroupLag.STUCK_AFTER.toNanos());
    assertThat(lag.isStuck()).isFalse();
  }

  @Test
  void anotherWorkerRecognizesLagByItsClass() {
    EntityUnavailableException failure = GroupLag.failure();
    assertThat(UserGroups.isLag(received(sent(failure)))).isTrue();

    Throwable lookalike = new EntityUnavailableException(failure.getMessage(), null);
    assertThat(UserGroups.isLag(received(sent(lookalike)))).isFalse();
  }

  @Test
  void aWorkerThatDoesNotKnowLagSeesAnUnavailableEntity() {
    String bytes = new String(sent(GroupLag.failure()), StandardCharsets.ISO_8859_1);
    Throwable received =
        received(bytes.replace("\3lag", "\3new").getBytes(StandardCharsets.ISO_8859_1));
    assertThat(received)
        .isInstanceOf(EntityUnavailableException.class)
        .hasMessage(GroupLag.failure().getMessage());
    assertThat(UserGroups.isLag(received)).isFalse();
  }

  private static byte[] sent(Throwable error) {
    return GroupServices.CATCH_UP.failure(BinaryWriter::new, error);
  }

  private static Throwable received(byte[] response) {
    return catchThrowable(() -> GroupServices.CATCH_UP.read(Empty.VALUE, Wire.reader(response)));
  }
}
