package dev.converge.node.linearizable;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Entity;
import dev.converge.client.HeldLease;
import dev.converge.client.Read;
import dev.converge.node.entity.LeaseType;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.java_websocket.client.WebSocketClient;
import org.java_websocket.handshake.ServerHandshake;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The built-in type {@code lease} and its clients. */
@Tag("integration")
@Tag("any-partitions")
@Tag("blocked-common-pool")
class LeaseTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final RunOptions PATIENT = RunOptions.DEFAULT.withLimit(Waits.LIMIT);

  /** How far the clock of node 2 is ahead. */
  private static final AtomicLong LEAD = new AtomicLong();

  private static ClusterTestKit cluster;
  private static ConvergeClient first;
  private static ConvergeClient second;

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(3)
            // A node that one test has isolated would restart for its return during the next.
            .settings("converge.replicas.suspend-after = off")
            .configure(2, node -> node.clock(() -> System.currentTimeMillis() + LEAD.get()))
            .start();
    first = ConvergeClient.of(cluster.uri(1));
    second = ConvergeClient.of(cluster.uri(2));
  }

  @AfterEach
  void heal() {
    LEAD.set(0);
    cluster.heal();
  }

  @AfterAll
  static void stop() {
    first.close();
    second.close();
    cluster.close();
  }

  private static Optional<HeldLease> acquire(ConvergeClient client, String id, String owner) {
    return done(client.lease(id, owner, MINUTE).acquire(cause -> {}));
  }

  private static long expiry(String id) {
    return done(second.entities("lease").get(id, Read.LINEARIZABLE))
        .state()
        .path("expiresAt")
        .asLong();
  }

  @Test
  void aLeaseHasOneHolderEvenUnderOneName() {
    HeldLease held = acquire(first, "one", "ada").orElseThrow();
    assertThat(acquire(second, "one", "bob")).isEmpty();
    assertThat(acquire(second, "one", "ada")).isEmpty();

    done(held.release());
    assertThat(held.isHeld()).isFalse();
    HeldLease next = acquire(second, "one", "bob").orElseThrow();
    assertThat(next.token()).isGreaterThan(held.token());
    done(held.release());
    assertThat(acquire(first, "one", "ada")).isEmpty();
    done(next.release());
  }

  @Test
  void aHolderRenewsByItselfAndANodeWithAWrongClockCannotGiveTheLeaseAway() {
    CompletableFuture<Throwable> loss = new CompletableFuture<>();
    var lease = first.lease("renewed", "ada", Duration.ofSeconds(10));
    HeldLease held = done(lease.acquire(loss::complete)).orElseThrow();
    long initial = expiry("renewed");
    await("its first expiry").until(() -> System.currentTimeMillis() > initial);
    assertThat(held.isHeld()).isTrue();
    assertThat(acquire(second, "renewed", "bob")).isEmpty();

    LEAD.set(11_000);
    var atWrongNode = cluster.node(2).entities().get(LeaseType.TYPE, "renewed");
    assertThatThrownBy(() -> done(atWrongNode.run(new LeaseType.Acquire("bob", 10_000), PATIENT)))
        .hasMessageContaining("seconds ahead of the clocks of");
    assertThat(held.isHeld()).isTrue();

    // A release needs no clock.
    done(atWrongNode.run(new LeaseType.Release(held.token()), PATIENT));
    assertThat(done(loss)).hasMessageContaining("no longer held");
    HeldLease next = acquire(first, "renewed", "ada").orElseThrow();
    assertThat(next.token()).isGreaterThan(held.token());
    done(next.release());
  }

  @Test
  void aHolderThatCannotRenewGivesUpAndAnotherTakesOver() {
    CompletableFuture<Throwable> loss = new CompletableFuture<>();
    var lease = first.lease("cut", "ada", Duration.ofSeconds(5));
    HeldLease held = done(lease.acquire(loss::complete)).orElseThrow();
    cluster.partition(1);
    assertThat(done(loss)).isInstanceOf(TimeoutException.class);
    cluster.heal();

    HeldLease next =
        await("the expiry")
            .until(() -> acquire(second, "cut", "bob"), Optional::isPresent)
            .orElseThrow();
    assertThat(held.isHeld()).isFalse();
    assertThat(next.token()).isGreaterThan(held.token());
    done(next.release());
  }

  @Test
  void closingTheClientIsALossAfterWhichTheJobHasAFifthOfTheDurationToStop() {
    CompletableFuture<Throwable> loss = new CompletableFuture<>();
    HeldLease held;
    long before = System.currentTimeMillis();
    Duration fifth = Duration.ofHours(1);
    try (var client = patient(3)) {
      var lease = client.lease("closed", "ada", fifth.multipliedBy(5));
      held = done(lease.acquire(loss::complete)).orElseThrow();
    }
    assertThat(held.isHeld()).isFalse();
    assertThat(loss.resultNow()).hasMessageContaining("is closed");
    assertThatThrownBy(() -> done(held.release())).hasMessageContaining("expires by itself");
    assertThat(expiry("closed") - fifth.toMillis()).isBetween(before, System.currentTimeMillis());
    assertThat(acquire(second, "closed", "bob")).isEmpty();
  }

  @Test
  void closingTheClientDoesNotAbortARelease() {
    try (var client = patient(3)) {
      acquire(client, "released", "ada").orElseThrow().release();
    }
    done(acquire(second, "released", "bob").orElseThrow().release());
  }

  private static ConvergeClient patient(int node) {
    return ConvergeClient.builder()
        .nodes(List.of(cluster.uri(node)))
        .attemptTimeout(Waits.LIMIT)
        .build();
  }

  @Test
  void aStateSaysWhetherItIsHeldAndStreamsSendItsExpiry() throws Exception {
    var leases = second.entities("lease");
    Queue<Boolean> seen = new ConcurrentLinkedQueue<>();
    leases.watch("followed", lease -> seen.add(isHeld(lease)));
    await("the free lease").until(() -> !seen.isEmpty());

    Command acquire = Command.of("acquire").with("owner", "ada").with("durationMillis", 3_600_000);
    Entity granted = done(leases.run("followed", acquire));
    assertThat(isHeld(granted)).isTrue();
    await("the holder").until(() -> seen.contains(true));
    Queue<String> messages = new ConcurrentLinkedQueue<>();
    WebSocketClient socket = socket(messages);
    socket.send("{\"subscribe\":\"leader\",\"type\":\"lease\",\"id\":\"followed\"}");
    await("the holder").until(() -> messages.toString().contains("\"held\":true"));
    long token = granted.state().path("token").asLong();
    done(
        leases.run(
            "followed", Command.of("shorten").with("token", token).with("remainingMillis", 1_500)));

    await("the expiry").until(() -> !List.copyOf(seen).getLast());
    await("the expiry").until(() -> messages.toString().contains("\"held\":false"));
    socket.close();
    Entity expired = done(leases.get("followed"));
    assertThat(isHeld(expired)).isFalse();
    assertThat(expired.state().path("owner").asText()).isEqualTo("ada");
  }

  /** The JDK's client would need the common pool. */
  private static WebSocketClient socket(Queue<String> messages) throws InterruptedException {
    WebSocketClient socket =
        new WebSocketClient(URI.create("ws://" + cluster.uri(2).getAuthority() + "/v1/stream")) {
          @Override
          public void onMessage(String message) {
            messages.add(message);
          }

          @Override
          public void onOpen(ServerHandshake handshake) {}

          @Override
          public void onClose(int code, String reason, boolean isRemote) {}

          @Override
          public void onError(Exception error) {}
        };
    assertThat(socket.connectBlocking()).isTrue();
    return socket;
  }

  private static boolean isHeld(Entity lease) {
    return lease.state().required("held").booleanValue();
  }

  @Test
  void pekkosReleaseFreesAnUndecidedAcquisitionOrFails() throws Exception {
    done(acquire(first, "undecided", "ada").orElseThrow().release());
    String settings =
        """
        converge-lease { nodes = ["%s"], heartbeat-timeout = 1h, lease-operation-timeout = 2s }
        pekko.actor.provider = local
        """
            .formatted(cluster.uri(1));
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "shop", LeaseUsers.config(settings));
    try {
      Lease lease = LeaseProvider.get(system).getLease("undecided", "converge-lease", "ada");
      cluster.partition(1);
      assertThatThrownBy(() -> done(lease.acquire())).hasMessageContaining("unknown");
      assertThatThrownBy(() -> done(lease.release())).hasMessageContaining("unknown");
      cluster.heal();
      assertThat(expiry("undecided")).isPositive();

      await("the release").ignoreExceptions().until(() -> done(lease.release()));
      done(acquire(second, "undecided", "bob").orElseThrow().release());
    } finally {
      system.terminate();
      done(system.getWhenTerminated());
    }
  }

  @Test
  void anAcquisitionWithAnUnknownOutcomeIsCompletedByTheNextCall() {
    done(acquire(first, "unknown", "ada").orElseThrow().release());
    var lease = first.within(Duration.ofSeconds(2)).lease("unknown", "ada", Duration.ofHours(1));
    cluster.partition(1);
    assertThatThrownBy(() -> done(lease.acquire(cause -> {}))).hasMessageContaining("unknown");
    cluster.heal();
    assertThat(expiry("unknown")).isPositive();

    var held =
        await("a response")
            .ignoreExceptions()
            .until(() -> done(lease.acquire(cause -> {})), it -> true);
    assertThat(held.orElseThrow().isHeld()).isTrue();
    assertThat(done(lease.acquire(cause -> {}))).isEmpty();
    done(held.orElseThrow().release());
  }

  @ParameterizedTest
  @CsvSource({
    "acquire, durationMillis, 999, 422 the duration of a lease must be from 1000",
    "acquire, durationMillis, 1e19, must be at most",
    "renew, token, 7, 422 lost: ",
    "release, token, 7, 422 lost: ",
    "shorten, token, 7, remainingMillis",
    "renew, token, 0, 400"
  })
  void aBadCommandIsRefused(String name, String field, String value, String message) {
    Command plain = Command.of(name).with(field, new BigDecimal(value).toBigInteger());
    Command command = name.equals("acquire") ? plain.with("owner", "ada") : plain;
    assertThatThrownBy(() -> done(first.entities("lease").run("bad", command)))
        .hasMessageContaining(message);
  }

  @Test
  void anEmbeddedNodeRunsItsCommands() {
    var lease = cluster.node(3).entities().get(LeaseType.TYPE, "embedded");
    long token = done(lease.run(new LeaseType.Acquire("ada", 60_000), PATIENT)).state().token();
    assertThat(acquire(first, "embedded", "bob")).isEmpty();
    assertThat(done(lease.run(new LeaseType.Release(token), PATIENT)).state().owner()).isNull();
  }

  @Test
  void aCustomTypeOfThatNameKeepsWorkingBesideNodesThatLackIt() {
    EntityType<Register.Put, Register.Put, Integer> custom = EntityType.of("lease", Register::new);
    try (var nodes = ClusterTestKit.builder(2).configure(1, node -> node.host(custom)).start()) {
      var builtIn = nodes.node(2).entities().get(LeaseType.TYPE, "other");
      assertThatThrownBy(() -> done(builtIn.run(new LeaseType.Acquire("ada", 1_000), PATIENT)))
          .hasMessageContaining("accepts no commands");
      var flat = nodes.node(1).entities().get(custom, "flat");
      assertThat(done(flat.run(new Register.Put(900), PATIENT)).state()).isEqualTo(900);
    }
  }

  /** Two clusters of one name stand for the sides of a split brain. */
  @Test
  void aClusterSingletonRunsOnceAlthoughItsClusterIsSplit() throws Exception {
    Queue<String> log = new ConcurrentLinkedQueue<>();
    ActorSystem<String> left = withSingleton("left", log);
    await("the first singleton").until(() -> log.contains("left started"));
    ActorSystem<String> right = withSingleton("right", log);
    try {
      long initial = expiry("shop-singleton-pekko://shop/system/singletonManagerbilling");
      assertThat(initial).isPositive();
      await("its first expiry").until(() -> System.currentTimeMillis() > initial);
      assertThat(log).containsExactly("left started");

      left.terminate();
      await("the second singleton").until(() -> log.contains("right started"));
      await("the end of the first").until(() -> log.contains("left stopped"));

      cluster.partition(1);
      await("the loss").until(() -> log.contains("right stopped"));
      cluster.heal();
      await("the restart").until(() -> log.stream().filter("right started"::equals).count() == 2);
    } finally {
      for (ActorSystem<String> system : List.of(left, right)) {
        system.terminate();
        done(system.getWhenTerminated());
      }
    }
  }

  /** Starts a cluster of one node, with the configuration from the manual. */
  private static ActorSystem<String> withSingleton(String side, Queue<String> log)
      throws Exception {
    var config =
        LeaseUsers.config(
            """
            converge-lease { nodes = ["%s"], heartbeat-timeout = 8s, heartbeat-interval = 2s }
            pekko.cluster.singleton.lease-retry-interval = 200ms
            """
                .formatted(cluster.uri(1)));
    ActorSystem<String> system = ActorSystem.create(Behaviors.empty(), "shop", config);
    Cluster.get(system).manager().tell(Join.create(Cluster.get(system).selfMember().address()));
    Behavior<String> billing =
        Behaviors.setup(context -> {
          log.add(side + " started");
          return Behaviors.receive(String.class)
              .onSignal(
                  PostStop.class,
                  signal -> {
                    log.add(side + " stopped");
                    return Behaviors.same();
                  })
              .build();
        });
    ClusterSingleton.get(system).init(SingletonActor.of(billing, "billing"));
    return system;
  }
}
