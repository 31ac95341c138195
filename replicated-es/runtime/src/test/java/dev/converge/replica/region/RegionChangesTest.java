package dev.converge.replica.region;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.TypeWire;
import dev.converge.replica.remote.Wire;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Subscriptions on a worker that hosts nothing, with polls that return when the test says so. */
class RegionChangesTest {
  private static final int MOST_ABANDONED = 5_000;
  private static final EntityType<?, ?, BigInteger> TYPE = new CounterType().type();
  private static final Wire<EntityAnswer<BigInteger>> ANSWERS = TypeWire.of(TYPE).answers();
  private static final EntityAnswer<BigInteger> ZERO =
      new EntityAnswer<>(
          "any", BigInteger.ZERO, VersionVector.empty(), true, SessionToken.EMPTY, List.of(), 0);

  private final List<CompletableFuture<byte[]>> polls = new ArrayList<>();
  private final Region region =
      (Region)
          Proxy.newProxyInstance(
              Region.class.getClassLoader(),
              new Class<?>[] {Region.class},
              (proxy, method, arguments) -> respond(method.getName(), arguments));
  private final RegionEntities entities =
      new RegionEntities(
          region,
          new HostedElsewhere(),
          Map.of(TYPE.name(), TYPE),
          Duration.ofSeconds(5),
          1_000,
          () -> 0,
          Runnable::run);

  private record HostedElsewhere() implements Partitions {
    @Override
    public PartitionLayout layout() {
      return PartitionLayout.SINGLE;
    }

    @Override
    public Optional<Partition> find(int number) {
      return Optional.empty();
    }

    @Override
    public String closedBecause(int number) {
      return "this worker does not host it";
    }

    @Override
    public void onOpen(Consumer<Partition> listener) {}
  }

  private static final class Listener implements Flow.Subscriber<EntityAnswer<BigInteger>> {
    final CompletableFuture<BigInteger> first = new CompletableFuture<>();
    private Flow.@Nullable Subscription subscription;

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
      given.request(1);
    }

    @Override
    public void onNext(EntityAnswer<BigInteger> answer) {
      first.complete(answer.state());
    }

    @Override
    public void onError(Throwable error) {
      first.completeExceptionally(error);
    }

    @Override
    public void onComplete() {}

    void cancel() {
      Objects.requireNonNull(subscription).cancel();
    }
  }

  private @Nullable Object respond(String method, Object[] arguments) {
    return switch (method) {
      case "name" -> "eu";
      case "serve" -> null;
      case "call" -> call(arguments[1]);
      default -> throw new UnsupportedOperationException(method);
    };
  }

  private CompletableFuture<byte[]> call(Object service) {
    if (service.equals("entity-get/1")) {
      return completedFuture(result(ANSWERS, ZERO));
    }
    CompletableFuture<byte[]> poll = new CompletableFuture<>();
    polls.add(poll);
    return poll;
  }

  private static <T> byte[] result(Wire<T> wire, T value) {
    BinaryWriter out = Wire.REPLICA.list().write(new BinaryWriter(), List.of());
    return wire.write(out.writeBoolean(true), value).toByteArray();
  }

  private Listener subscribe(String id) {
    Listener listener = new Listener();
    entities.get(TYPE, id).changes().subscribe(listener);
    return listener;
  }

  private void abandonAsManyAsAllowed() {
    for (int i = 0; i < MOST_ABANDONED; i++) {
      subscribe("left-" + i).cancel();
    }
    assertThat(polls.size()).isEqualTo(MOST_ABANDONED);
  }

  @Test
  void tooManyAbandonedPollsRefuseANewOneUntilOneReturns() {
    abandonAsManyAsAllowed();

    assertThat(subscribe("new").first)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(EntityUnavailableException.class)
        .withMessageContaining("too many subscriptions have just ended");
    assertThat(polls.size()).isEqualTo(MOST_ABANDONED);

    polls.get(0).complete(result(ANSWERS.optional(), Optional.empty()));
    assertThat(subscribe("new").first).isCompletedWithValue(BigInteger.ZERO);
  }

  @Test
  void aSubscriberTakesOverAnAbandonedPollEvenAtTheLimit() {
    abandonAsManyAsAllowed();

    assertThat(subscribe("left-7").first).isCompletedWithValue(BigInteger.ZERO);
    assertThat(polls.size()).isEqualTo(MOST_ABANDONED);
    assertThat(subscribe("new").first).isCompletedWithValue(BigInteger.ZERO);
  }

  @Test
  void aPollThatStillHasASubscriberDoesNotCount() {
    for (int i = 0; i < MOST_ABANDONED; i++) {
      subscribe("shared-" + i);
      subscribe("shared-" + i).cancel();
    }

    assertThat(subscribe("new").first).isCompletedWithValue(BigInteger.ZERO);
  }
}
