package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EffectFactories;
import dev.converge.pekko.javadsl.EventApplied;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.RecoveryCompleted;
import dev.converge.pekko.javadsl.RecoveryFailed;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import dev.converge.pekko.javadsl.RetentionCriteria;
import dev.converge.pekko.javadsl.SignalHandler;
import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.internal.PoisonPill;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real actors on a journal that the test controls. */
class SpawnedActorsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration MOMENT = Duration.ofMillis(10);

  /** A command that is its own handler. */
  interface Do extends Function<Sum, Effect<Added, Long>> {}

  record Added(long by) {}

  private final EntityType<Do, Added, Long> type =
      ReplicatedEventSourcing.actorType(
          "sum",
          (context, timers, replication) -> {
            Sum sum = new Sum(context, replication);
            sum.timers = timers;
            return sum;
          });
  private final List<EventApplied> applied = new CopyOnWriteArrayList<>();
  private final List<String> signals = new CopyOnWriteArrayList<>();
  private final Queue<RuntimeException> journalFailures = new ConcurrentLinkedQueue<>();
  private volatile Runnable onRecovery = () -> {};
  private volatile Consumer<Added> onApplied = event -> {};
  private boolean backsOff;
  private Optional<Integer> stashCapacity = Optional.of(2);

  @TempDir Path folder;
  private TestCluster cluster;
  private ActorTestKit kit;
  private Node node;
  private TestProbe<Object> probe;

  class Sum extends ReplicatedEventSourcedBehavior<Do, Added, Long> {
    final ActorContext<Do> context;
    TimerScheduler<Do> timers;
    long start;
    long factor = 1;

    Sum(ActorContext<Do> context, ReplicationContext replication) {
      super(
          replication,
          backsOff
              ? Optional.of(SupervisorStrategy.restartWithBackoff(MOMENT, MOMENT, 0))
              : Optional.empty());
      this.context = context;
    }

    ReplicationContext replication() {
      return getReplicationContext();
    }

    EffectFactories<Added, Long> effect() {
      return Effect();
    }

    @Override
    public Long emptyState() {
      return start;
    }

    @Override
    protected CommandHandler<Do, Added, Long> commandHandler() {
      return (sum, command) -> command.apply(this);
    }

    @Override
    protected EventHandler<Long, Added> eventHandler() {
      return (sum, added, event) -> {
        if (added.by() == 77) {
          context.getSelf().tell(add(1));
        }
        return Math.addExact(sum, factor * added.by());
      };
    }

    @Override
    public ConflictResolver<Long, Added> conflicts() {
      return Resolvers.firstWriterWins(added -> Long.toString(added.by()));
    }

    @Override
    protected Optional<Integer> stashCapacity() {
      return stashCapacity;
    }

    @Override
    protected SignalHandler<Long> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(
              RecoveryCompleted.instance(),
              sum -> {
                signals.add("recovered " + sum);
                onRecovery.run();
              })
          .onSignal(
              RecoveryFailed.class,
              (sum, it) -> signals.add(it.getFailure().getClass().getSimpleName()))
          .onSignal(PostStop.instance(), sum -> signals.add("stopped"))
          .onSignal(
              EventApplied.class,
              (sum, it) -> {
                applied.add(it);
                onApplied.accept((Added) it.event());
              })
          .build();
    }
  }

  private record Attached(Entities entities, CompletionStage<Void> terminated)
      implements EntitiesExtension.Node {}

  @BeforeEach
  void start() {
    cluster = new TestCluster(folder);
    cluster.logs =
        log ->
            (ReplicaLog)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {ReplicaLog.class},
                    (proxy, method, arguments) ->
                        method.getName().equals("write") && !journalFailures.isEmpty()
                            ? CompletableFuture.failedFuture(journalFailures.remove())
                            : method.invoke(log, arguments));
    kit =
        ActorTestKit.create(
            "test",
            ConfigFactory.parseString(
                "pekko.actor.testkit.typed { single-expect-default = 60s, default-timeout = 60s, filter-leeway = 60s }"));
    probe = kit.createTestProbe();
    startNode(TestCluster.SETTINGS);
  }

  private void startNode(Entities.Settings settings) {
    if (node != null) {
      node.close();
    }
    node = cluster.start("n1", settings, type);
    EntitiesExtension.get(kit.system())
        .attach(
            CompletableFuture.completedFuture(
                new Attached(node.entities, new CompletableFuture<>())));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    cluster.close();
  }

  private Behavior<Do> behavior() {
    return ReplicatedEventSourcing.behavior(type, "a");
  }

  private ActorRef<Do> spawn(Behavior<Do> behavior) {
    ActorRef<Do> actor = kit.spawn(behavior);
    actor.tell(sum -> sum.effect().reply(probe.ref(), "ready"));
    probe.expectMessage("ready");
    return actor;
  }

  private Do add(long by) {
    return sum -> sum.effect().persist(new Added(by)).thenReply(probe.ref(), total -> total);
  }

  private static Do addQuietly(long by) {
    return sum -> sum.effect().persist(new Added(by));
  }

  private EntityRef<Do, Added, Long> entity() {
    return node.get(type, "a");
  }

  private ReplicatedEntityRef<Do> ref(String id) {
    return ReplicatedEventSourcing.entityRefFor(kit.system(), node.entities, type, id);
  }

  private List<Long> amounts() {
    return applied.stream().map(it -> ((Added) it.event()).by()).toList();
  }

  @Test
  void each_event_with_an_effect_is_signalled_once_in_causal_order_also_across_a_restart() {
    Node second = cluster.start("n2", EntityType.of("sum", () -> new Plain()));
    Node third = cluster.start("n3", second.types.get(0));
    for (long by = 1_001; by <= 1_450; by++) {
      write(second, by);
    }
    cluster.ship(second, third);
    write(third, 1_451);
    spawn(Behaviors.supervise(behavior()).onFailure(SupervisorStrategy.restart())).tell(add(5));
    probe.expectMessage(5L);
    third.clock.observe(node.clock.now());
    write(third, 5); // loses against the actor's event
    write(third, 1_452);
    eventually(() -> assertThat(amounts()).containsExactly(5L));
    onApplied =
        event -> {
          if (event.by() == 1_100) {
            throw new IllegalStateException("expected");
          }
        };
    cluster.ship(third, node);

    eventually(() -> assertThat(amounts()).contains(1_452L));
    assertThat(amounts())
        .isEqualTo(
            LongStream.concat(LongStream.of(5), LongStream.rangeClosed(1_001, 1_452))
                .boxed()
                .toList());
    assertThat(applied.get(0).concurrent()).isFalse();
    EventApplied last = applied.get(452);
    assertThat(
            last.origin() + " " + last.concurrent() + " " + last.vectorClock().entries().values())
        .isEqualTo("n3 true [450, 3]");
    assertThat(signals).hasSize(2);
  }

  /** Writes the same events on another node, without signals. */
  private static final class Plain extends ReplicatedEntity<Added, Added, Long> {
    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public dev.converge.pekko.Effect<Added> onCommand(Long sum, Added added) {
      return dev.converge.pekko.Effect.persist(added);
    }

    @Override
    public Long onEvent(Long sum, Added added, EventContext context) {
      return sum + added.by();
    }
  }

  @SuppressWarnings("unchecked")
  private static void write(Node at, long by) {
    join(at.get((EntityType<Added, Added, Long>) at.types.get(0), "a").run(new Added(by)));
  }

  @Test
  void commands_wait_for_a_node_that_accepts_no_writes_or_restarts() {
    ActorRef<Do> actor = spawn(behavior());
    node.refusal = "it is joining";
    actor.tell(add(1));
    actor.tell(add(2));
    assertThatThrownBy(() -> join(entity().run(add(9)))).hasMessageContaining("joining");
    startNode(TestCluster.SETTINGS);
    assertThat(probe.receiveSeveralMessages(2)).containsExactly(1L, 3L);
    assertThat(signals).containsExactly("recovered 0");
  }

  @Test
  void a_write_that_is_too_old_is_repeated_without_its_handler() {
    journalFailures.add(new FencedException("too old"));
    spawn(behavior())
        .tell(sum -> {
          probe.ref().tell("handled");
          return add(1).apply(sum);
        });
    assertThat(probe.receiveSeveralMessages(2)).containsExactly("handled", 1L);
    assertThat(journalFailures).isEmpty();
  }

  @Test
  void a_failure_of_the_journal_stops_the_actor_unless_it_has_a_strategy() {
    ActorRef<Do> actor = spawn(behavior());
    journalFailures.add(new JournalException("expected", null));
    actor.tell(add(1));
    probe.expectTerminated(actor);

    backsOff = true;
    journalFailures.add(new JournalException("expected", null));
    List.of(add(10), add(100)).forEach(spawn(behavior())::tell);
    probe.expectMessage(100L);
    assertThat(signals).containsExactly("recovered 0", "stopped", "recovered 0", "recovered 0");
  }

  @Test
  void an_event_that_cannot_be_folded_goes_to_the_supervisor_and_is_not_stored() {
    var supervised =
        Behaviors.supervise(behavior())
            .onFailure(ArithmeticException.class, SupervisorStrategy.restart());
    List.of(add(1), add(Long.MAX_VALUE), add(2)).forEach(spawn(supervised)::tell);
    assertThat(probe.receiveSeveralMessages(2)).containsExactly(1L, 3L);
    assertThat(signals).containsExactly("recovered 0", "recovered 1");
  }

  @Test
  void the_node_starts_an_actor_until_the_application_has_one() {
    Do identify = sum -> sum.effect().reply(probe.ref(), sum.context.getSystem().name());
    join(entity().run(identify));
    probe.expectMessage("n1");
    ActorRef<Do> actor = spawn(behavior());
    eventually(() -> assertThat(signals).contains("stopped"));
    join(entity().run(identify));
    probe.expectMessage("test");
    kit.stop(actor);
    join(entity().run(identify));
    probe.expectMessage("n1");
  }

  @Test
  void the_successor_of_a_stopped_or_failed_actor_gets_its_commands_in_order() {
    for (int i = 1; i <= 20; i++) {
      long by = i;
      ref("a")
          .tell(sum ->
              sum.effect().persist(new Added(by)).thenStop().thenReply(probe.ref(), total -> by));
      if (i == 10) {
        ref("a")
            .tell(sum -> {
              throw new IllegalStateException("expected");
            });
      }
    }
    assertThat(probe.receiveSeveralMessages(20))
        .isEqualTo(LongStream.rangeClosed(1, 20).boxed().toList());
  }

  @Test
  void an_actor_that_cannot_start_fails_its_commands() {
    onRecovery =
        () -> {
          throw new IllegalStateException("expected");
        };
    assertThatThrownBy(() -> join(entity().run(add(1))))
        .hasMessageContaining("stopped before its first command");
    join(node.entities.erase(type, "a", "test", RunOptions.DEFAULT));
    probe.expectTerminated(kit.spawn(behavior()));
    assertThat(signals)
        .containsExactly("recovered 0", "stopped", "EntityErasedException", "stopped");
  }

  @Test
  void an_actor_that_is_stopped_at_any_moment_returns_its_entity() {
    for (int i = 0; i < 100; i++) {
      ActorRef<Do> actor = spawn(behavior());
      Collections.nCopies(10, addQuietly(1)).forEach(actor::tell);
      kit.stop(actor);
      join(entity().get());
    }
    assertThat(join(entity().get()).state()).isEqualTo(join(entity().history(0, 1)).total());
  }

  @Test
  void an_actor_that_is_stopped_during_its_backoff_passes_on_its_requests() {
    Duration day = Duration.ofDays(1);
    ActorRef<Do> actor =
        spawn(
            Behaviors.supervise(behavior())
                .onFailure(SupervisorStrategy.restartWithBackoff(day, day, 0)));
    assertThatThrownBy(() ->
            join(
                entity()
                    .run(sum -> {
                      throw new IllegalArgumentException("no");
                    })))
        .hasCauseInstanceOf(CommandRefusedException.class);
    ref("a").tell(add(1));
    kit.stop(actor);
    probe.expectMessage(1L);
  }

  @Test
  void idle_entities_leave_memory_and_only_the_actors_of_the_node_stop() {
    startNode(new Entities.Settings(Duration.ofMillis(100), LIMIT, 100, 10, Duration.ZERO));
    ActorRef<Do> actor = spawn(behavior());
    join(node.get(type, "b").run(addQuietly(1)));
    eventually(() -> assertThat(signals).contains("stopped"));
    eventually(() -> assertThat(node.entities.status().live()).isZero());
    Node second = cluster.start("n2", EntityType.of("sum", Plain::new));
    write(second, 2);
    cluster.ship(second, node);
    eventually(() -> assertThat(amounts()).endsWith(2L));
    actor.tell(add(3));
    probe.expectMessage(5L);
  }

  @Test
  void a_stashed_request_responds_when_it_has_run_and_does_not_run_after_its_timeout() {
    AtomicBoolean isOpen = new AtomicBoolean();
    Do waiting = sum -> isOpen.get() ? addQuietly(1).apply(sum) : sum.effect().stash();
    var unused = spawn(behavior());
    assertThatThrownBy(
            () -> join(entity().run(waiting, RunOptions.DEFAULT.withLimit(Duration.ofMillis(200)))))
        .hasMessageContaining("did not respond");
    var first = entity().run(waiting);
    Do open = sum -> sum.effect().none().thenRun(() -> isOpen.set(true)).thenUnstashAll();
    join(entity().run(open));
    assertThat(join(first).state()).isEqualTo(1);

    isOpen.set(false);
    var stashed = List.of(entity().run(waiting), entity().run(waiting));
    assertThatThrownBy(() -> join(entity().run(waiting))).hasMessageContaining("full stash of 2");
    join(entity().run(sum -> sum.effect().stop()));
    assertThatThrownBy(() -> join(stashed.get(1)))
        .hasMessageContaining("while the command was stashed");
  }

  @Test
  void duplicates_and_writes_that_lose_have_no_side_effects_and_batches_are_refused() {
    SessionToken early = join(entity().run(addQuietly(1))).token();
    RunOptions named = RunOptions.DEFAULT.withRequest(new OriginId("once"));
    join(entity().run(add(2), named));
    join(entity().run(add(2), named));
    for (int i = 0; i < 30; i++) {
      join(entity().run(addQuietly(0)));
    }
    cluster.settle();
    join(entity().get()); // releases the events that the late write needs
    assertThat(join(entity().run(add(2), RunOptions.DEFAULT.withSeen(early))).lost()).isNotNull();
    Batch batch = new Batch();
    batch.add(type, "a", add(50));
    assertThatThrownBy(() -> join(node.entities.run(batch, RunOptions.DEFAULT)))
        .hasMessageContaining("cannot be part of a batch");
    join(entity().run(add(4)));
    assertThat(probe.receiveSeveralMessages(2)).containsExactly(3L, 7L);
  }

  @Test
  void arguments_that_the_other_replicas_lack_cannot_affect_the_state() {
    for (Consumer<Sum> argument :
        List.<Consumer<Sum>>of(sum -> sum.start = 9, sum -> sum.factor = 2)) {
      LoggingTestKit.error("differs between the actor's instance")
          .expect(
              kit.system(),
              () -> {
                ActorRef<Do> actor =
                    kit.spawn(
                        Behaviors.<Do>setup(context ->
                            ReplicatedEventSourcing.behavior(
                                type,
                                "a",
                                replication -> {
                                  Sum sum = new Sum(context, replication);
                                  argument.accept(sum);
                                  return sum;
                                })));
                actor.tell(add(1));
                probe.expectTerminated(actor);
                return actor;
              });
    }
    assertThat(join(entity().get()).version().isEmpty()).isTrue();
  }

  @Test
  void a_message_from_the_event_handler_is_reported_and_the_entity_stays_readable() {
    LoggingTestKit.error("calls tell()")
        .expect(kit.system(), () -> join(entity().run(addQuietly(77))));
    assertThat(join(entity().run(addQuietly(3))).state()).isEqualTo(80);
  }

  @Test
  void a_burst_to_a_mailbox_is_not_limited() {
    ActorRef<Do> actor = spawn(behavior());
    Collections.<Do>nCopies(10_000, sum -> sum.effect().reply(probe.ref(), 0)).forEach(actor::tell);
    assertThat(probe.receiveSeveralMessages(10_000)).containsOnly(0);
  }

  @Test
  void a_type_without_actors_refuses_signals() {
    assertThatThrownBy(
            () -> ReplicatedEventSourcing.entityType("x", id -> (Sum) type.factory().apply("a")))
        .hasMessageContainingAll("signals", "actorType");
  }

  @Test
  void a_full_stash_does_not_keep_out_the_command_that_empties_it() {
    stashCapacity = Optional.empty();
    AtomicInteger handled = new AtomicInteger();
    Do waiting =
        sum -> handled.incrementAndGet() > 4_096 ? sum.effect().none() : sum.effect().stash();
    Collections.nCopies(4_096, waiting).forEach(ref("a")::tell);
    probe.awaitAssert(() -> assertThat(handled).hasValue(4_096));
    join(entity().run(sum -> sum.effect().unstashAll()));
    probe.awaitAssert(() -> assertThat(handled).hasValue(2 * 4_096));
  }

  @Test
  void an_event_of_another_replica_runs_the_stashed_commands_again() {
    AtomicInteger handled = new AtomicInteger();
    spawn(behavior())
        .tell(sum -> handled.incrementAndGet() == 1 ? sum.effect().stash() : add(1).apply(sum));
    eventually(() -> assertThat(handled).hasValue(1));
    Node second = cluster.start("n2", EntityType.of("sum", Plain::new));
    write(second, 2);
    cluster.ship(second, node);
    probe.expectMessage(3L);
  }

  @Test
  void a_pending_single_timer_keeps_an_idle_actor_alive_but_a_periodic_one_does_not() {
    idleAfter(Duration.ofMillis(100), 1);
    Duration day = Duration.ofDays(1);
    join(entity().run(effect(sum -> sum.timers.startSingleTimer("close", add(1), day))));
    ActorRef<Do> auction = actorOf("a");
    AtomicReference<ActorRef<Do>> other = new AtomicReference<>();
    Do poll =
        effect(sum -> {
          other.set(sum.context.getSelf());
          sum.timers.startTimerWithFixedDelay(add(1), day);
        });
    join(node.get(type, "b").run(poll));
    probe.expectTerminated(other.get());
    assertThat(actorOf("a")).isEqualTo(auction);

    Duration longerThanIdle = Duration.ofMillis(500);
    join(entity().run(effect(sum -> sum.timers.startSingleTimer("close", add(5), longerThanIdle))));
    probe.expectMessage(5L);
    probe.expectTerminated(auction);
  }

  @Test
  void an_instance_with_the_id_of_another_entity_does_not_start() {
    ReplicationContext other = ((Sum) type.factory().apply("b")).replication();
    LoggingTestKit.error("was created with the persistence id sum|b")
        .expect(
            kit.system(),
            () ->
                kit.spawn(
                    ReplicatedEventSourcing.behavior(type, "a", own -> new Sum(null, other))));
  }

  private static Do effect(Consumer<Sum> action) {
    return sum -> sum.effect().none().thenRun(() -> action.accept(sum));
  }

  private void idleAfter(Duration time, int maxLive) {
    startNode(new Entities.Settings(time, LIMIT, maxLive, 10, Duration.ZERO));
  }

  private ActorRef<Do> actorOf(String id) {
    AtomicReference<ActorRef<Do>> self = new AtomicReference<>();
    join(node.get(type, id).run(effect(sum -> self.set(sum.context.getSelf()))));
    return self.get();
  }

  private CompletableFuture<Long> charge() {
    CompletableFuture<Long> payment = new CompletableFuture<>();
    join(entity().run(effect(sum -> sum.context.pipeToSelf(payment, (by, error) -> add(by)))));
    return payment;
  }

  /** Keeps an actor from reading its mailbox during some steps. */
  private void whileBlocked(ActorRef<Do> actor, Runnable steps) {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    actor.tell(sum -> {
      probe.ref().tell("blocked");
      join(released);
      return addQuietly(0).apply(sum);
    });
    probe.expectMessage("blocked");
    try {
      steps.run();
    } finally {
      released.complete(true);
    }
  }

  @Test
  void a_result_for_a_replaced_actor_reaches_its_successor() {
    CompletableFuture<Long> payment = charge();
    spawn(behavior());
    assertThat(signals).containsExactly("recovered 0", "stopped", "recovered 0");
    payment.complete(5L);
    probe.expectMessage(5L);
  }

  @Test
  void a_reply_to_a_replaced_actor_reaches_its_successor() {
    AtomicReference<ActorRef<Long>> adapter = new AtomicReference<>();
    join(
        entity()
            .run(effect(sum -> adapter.set(sum.context.messageAdapter(Long.class, this::add)))));
    spawn(behavior());
    assertThat(signals).containsExactly("recovered 0", "stopped", "recovered 0");
    adapter.get().tell(5L);
    probe.expectMessage(5L);
  }

  @Test
  void a_result_that_takes_longer_than_the_idle_time_reaches_the_entity() {
    idleAfter(Duration.ofMillis(100), 1);
    CompletableFuture<Long> payment = charge();
    probe.expectTerminated(actorOf("a"));
    System.gc();
    payment.complete(5L);
    probe.expectMessage(5L);
    assertThat(join(entity().get()).state()).isEqualTo(5);
  }

  @Test
  @Tag("integration")
  void a_stopped_actor_that_awaits_nothing_is_not_retained() {
    idleAfter(Duration.ofMillis(100), 100);
    WeakReference<Object> actor = new WeakReference<>(Adapter.toClassic(actorOf("a")));
    eventually(() -> {
      System.gc();
      assertThat(actor.get()).isNull();
    });
  }

  @Test
  void the_reply_to_an_ask_reaches_the_entity_after_its_replaced_actor_has_stopped() {
    idleAfter(Duration.ofMillis(100), 100);
    TestProbe<ActorRef<Long>> bank = kit.createTestProbe();
    join(
        entity()
            .run(
                effect(sum ->
                    sum.context.ask(
                        Long.class, bank.ref(), LIMIT, to -> to, (by, error) -> add(by)))));
    ActorRef<Do> replaced = actorOf("a");
    kit.stop(spawn(behavior()));
    probe.expectTerminated(replaced);
    bank.receiveMessage().tell(5L);
    probe.expectMessage(5L);
  }

  @Test
  void messages_in_its_mailbox_count_as_the_use_of_an_actor() {
    // The node notes a use just after the reply, so an attempt can see the two in another order.
    eventually(() -> {
      idleAfter(LIMIT.multipliedBy(10), 2);
      ActorRef<Do> used = actorOf("a");
      actorOf("b");
      used.tell(add(0));
      probe.expectMessage(0L);
      actorOf("c");
      assertThat(actorOf("a")).isEqualTo(used);
    });
  }

  @Test
  void the_node_warns_of_a_message_for_an_actor_that_it_has_stopped() {
    idleAfter(Duration.ofMillis(100), 100);
    ActorRef<Do> actor = actorOf("a");
    probe.expectTerminated(actor);
    LoggingTestKit.warn("entity type 'sum' is lost")
        .expect(
            kit.system(),
            () -> {
              actor.tell(add(1));
              return actor;
            });
  }

  @Test
  void a_spawned_actor_takes_over_the_stash() {
    AtomicBoolean isOpen = new AtomicBoolean();
    for (long by : List.of(1L, 2L)) {
      ref("a").tell(sum -> isOpen.get() ? add(by).apply(sum) : sum.effect().stash());
    }
    actorOf("a");
    ActorRef<Do> actor = kit.spawn(behavior());
    actor.tell(sum -> sum.effect().none().thenRun(() -> isOpen.set(true)).thenUnstashAll());
    actor.tell(add(4));
    assertThat(probe.receiveSeveralMessages(3)).containsExactly(1L, 3L, 7L);
  }

  @Test
  void an_event_of_another_spawned_actor_runs_the_stashed_commands_again() {
    AtomicInteger handled = new AtomicInteger();
    spawn(behavior())
        .tell(sum -> handled.incrementAndGet() == 1 ? sum.effect().stash() : add(1).apply(sum));
    eventually(() -> assertThat(handled).hasValue(1));
    spawn(behavior()).tell(addQuietly(2));
    probe.expectMessage(3L);
  }

  @Test
  void commands_run_once_and_in_order_while_actors_come_and_go() {
    long sent = 0;
    for (int round = 0; round < 30; round++) {
      ActorRef<Do> actor = kit.spawn(behavior());
      for (int i = 0; i < 10; i++) {
        long number = sent++;
        ref("a").tell(sum -> sum.effect().reply(probe.ref(), number));
        if (i == round % 10) {
          actor.unsafeUpcast().tell(PoisonPill.instance());
        }
      }
      kit.createTestProbe().expectTerminated(actor);
    }
    assertThat(probe.receiveSeveralMessages(300))
        .isEqualTo(LongStream.range(0, 300).boxed().toList());
  }

  @Test
  void inherited_commands_stay_first_when_their_heir_stops_too() {
    // Nothing shows when the new actor has attached, so only most rounds have that order.
    for (int round = 0; round < 10; round++) {
      ActorRef<Do> managed = actorOf("a");
      whileBlocked(
          managed,
          () -> {
            ref("a").tell(sum -> sum.effect().none().thenStop());
            ref("a").tell(sum -> sum.effect().reply(probe.ref(), 1L));
            kit.spawn(behavior());
            actorOf("b");
            actorOf("b");
            ref("a").tell(sum -> sum.effect().reply(probe.ref(), 2L));
          });
      assertThat(probe.receiveSeveralMessages(2)).containsExactly(1L, 2L);
    }
  }

  @Test
  void commands_by_reference_keep_their_place_in_the_mailbox() {
    ActorRef<Do> actor = spawn(behavior());
    whileBlocked(
        actor,
        () -> {
          actor.tell(add(1));
          ref("a").tell(add(2));
          actor.tell(add(4));
        });
    assertThat(probe.receiveSeveralMessages(3)).containsExactly(1L, 3L, 7L);
  }

  @Test
  void an_unstashed_command_can_unstash_again() {
    stashCapacity = Optional.empty();
    AtomicInteger phase = new AtomicInteger();
    Do advance = sum -> sum.effect().none().thenRun(() -> phase.incrementAndGet()).thenUnstashAll();
    List.<Do>of(
            sum -> phase.get() < 2 ? sum.effect().stash() : add(1).apply(sum),
            sum -> phase.get() < 1 ? sum.effect().stash() : advance.apply(sum),
            sum -> phase.get() < 1 ? sum.effect().stash() : add(2).apply(sum),
            advance,
            add(4))
        .forEach(spawn(behavior())::tell);
    assertThat(probe.receiveSeveralMessages(2)).containsExactly(2L, 3L);
  }

  @Test
  void a_full_mailbox_neither_stalls_the_actor_nor_drops_the_commands_of_the_node() {
    Do filler = addQuietly(100);
    AtomicReference<Runnable> onFiller = new AtomicReference<>();
    // An interceptor keeps the messages that fill the mailbox from waking the actor.
    Behavior<Do> filtered =
        Behaviors.transformMessages(
            Do.class,
            behavior(),
            cases ->
                cases.match(
                    Do.class,
                    it -> {
                      onFiller.getAndSet(() -> {}).run();
                      return false;
                    },
                    it -> it));
    ActorRef<Do> actor = kit.spawn(filtered, MailboxSelector.bounded(100));
    Runnable fill = () -> Collections.nCopies(100, filler).forEach(actor::tell);
    onFiller.set(() -> {
      fill.run();
      eventually(() -> assertThat(join(entity().get()).state()).isEqualTo(1));
      ref("a").tell(add(2));
    });
    eventually(() -> assertThat(signals).isNotEmpty());
    ref("a")
        .tell(sum -> {
          fill.run();
          return add(1).apply(sum);
        });
    assertThat(probe.receiveSeveralMessages(2)).containsExactly(1L, 3L);
  }

  @Test
  @Tag("integration")
  void an_actor_with_a_bounded_mailbox_continues_after_bursts() {
    ActorRef<Do> actor = kit.spawn(behavior(), MailboxSelector.bounded(2));
    eventually(() -> assertThat(signals).isNotEmpty());
    for (long round = 1; round <= 10; round++) {
      Collections.<Do>nCopies(3_000, sum -> sum.effect().none()).forEach(actor::tell);
      assertThat(join(entity().run(addQuietly(1))).state()).isEqualTo(round);
    }
  }

  @Test
  @Tag("integration")
  void a_stalled_actor_does_not_retain_commands_that_have_timed_out() {
    whileBlocked(
        spawn(behavior()),
        () -> {
          WeakReference<Do> command = timedOut(add(1));
          eventually(() -> {
            System.gc();
            assertThat(command.get()).isNull();
          });
        });
  }

  private WeakReference<Do> timedOut(Do command) {
    assertThatThrownBy(() -> join(entity().run(command, RunOptions.DEFAULT.withLimit(MOMENT))))
        .hasMessageContaining("did not respond");
    return new WeakReference<>(command);
  }

  @Test
  void a_helper_of_an_actor_of_the_node_can_use_the_classic_api() {
    Do watch =
        sum -> {
          Adapter.watch(sum.context, Adapter.toClassic(probe.ref()));
          return add(1).apply(sum);
        };
    assertThat(join(entity().run(watch)).state()).isEqualTo(1);
  }

  @Test
  void an_actor_type_keeps_its_events_unless_it_asks_for_their_deletion() {
    EntityType<Do, Added, Long> asks =
        ReplicatedEventSourcing.actorType(
            "asks",
            it ->
                new Sum(null, it) {
                  @Override
                  protected RetentionCriteria retentionCriteria() {
                    return RetentionCriteria.snapshotEvery(100, 2).withDeleteEventsOnSnapshot();
                  }
                });
    assertThat(asks.keepsHistory()).isFalse();
    assertThat(type.withStates().keepsHistory()).isTrue();
    assertThat(type.withStates().compactWhenIdle().keepsHistory()).isFalse();
  }

  @Test
  void an_entity_reference_is_a_recipient_of_asks() {
    assertThat(
            join(
                AskPattern.<Do, Long>ask(
                    ref("b"), to -> sum -> sum.effect().reply(to, 4L), LIMIT, kit.scheduler())))
        .isEqualTo(4);
    ref("a")
        .tell(
            effect(sum ->
                sum.context.<Do, Long>ask(
                    Long.class,
                    ref("b c"),
                    LIMIT,
                    to -> other -> other.effect().reply(to, 5L),
                    (by, error) -> add(by))));
    probe.expectMessage(5L);
  }
}
