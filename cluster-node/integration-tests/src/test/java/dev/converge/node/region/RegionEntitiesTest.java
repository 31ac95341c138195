package dev.converge.node.region;

import static dev.converge.node.ddata.Replicator.readLocal;
import static dev.converge.node.ddata.Replicator.writeLocal;
import static dev.converge.node.region.Tallies.TYPE;
import static dev.converge.node.region.Tallies.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.ddata.DistributedData;
import dev.converge.node.ddata.PNCounterMap;
import dev.converge.node.ddata.PNCounterMapKey;
import dev.converge.node.ddata.Replicator.Get;
import dev.converge.node.ddata.Replicator.GetSuccess;
import dev.converge.node.ddata.Replicator.Update;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.json.Json;
import dev.converge.node.region.Tallies.Add;
import dev.converge.node.region.Tallies.Command;
import dev.converge.node.region.Tallies.State;
import dev.converge.node.replicator.Keys;
import dev.converge.node.replicator.Replicator;
import dev.converge.node.testing.Desk;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.javadsl.CommandFailed;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.replica.feed.rows.FeedScope;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java API of a worker, for entities that another worker hosts. */
@Tag("integration")
class RegionEntitiesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir static Path directory;
  private static TestRegion region;

  @BeforeAll
  static void start() throws Exception {
    region =
        new TestRegion(directory, "eu", 4)
            .settings("converge.documents.order {}")
            .building(node -> node.host(TYPE).host(Till.TYPE).host(Desk.TYPE));
    region.start(1, 2);
  }

  @AfterAll
  static void stop() {
    if (region != null) {
      region.close();
    }
  }

  private static Entities at(int worker) {
    return region.node(worker).entities();
  }

  /** Returns the first worker's reference to an entity that the second one hosts. */
  private static EntityRef<Command, Add, State> remote(String prefix) {
    return at(1).get(TYPE, region.idAt(2, prefix));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static RunOptions named(String request) {
    return RunOptions.LOCAL.withRequest(new OriginId(request));
  }

  @Test
  void aReferenceReturnsWhatTheHostReturns() {
    EntityRef<Command, Add, State> ref = remote("same");
    EntityRef<Command, Add, State> hosted = at(2).get(TYPE, ref.id());
    get(ref.run(add(2), named("first").by("ann")));
    EntityAnswer<State> second =
        get(ref.run(add(3), RunOptions.DEFAULT.withLevel(WriteLevel.majority())));

    assertThat(get(ref.run(add(2), named("first"))).state()).isEqualTo(new State(5));
    assertThat(get(ref.awaitFinal(second.written().get(0), LIMIT)).orElseThrow().effect())
        .contains(add(3));
    assertThat(get(ref.awaitFinal(second.version(), LIMIT))).isEqualTo(get(hosted.get()));
    assertThat(get(ref.get(ReadLevel.session(second.token()), null))).isEqualTo(get(hosted.get()));
    assertThat(get(ref.history(0, 10))).isEqualTo(get(hosted.history(0, 10)));
    assertThat(get(ref.history(0, 10)).events().get(0).event().by()).isEqualTo("ann");
    assertThat(get(ref.historyWithStates(0, 10)).states())
        .containsExactly(new State(2), new State(5));
    assertThat(get(ref.stateAfter(second.written().get(0)))).contains(get(hosted.get()));
    assertThat(get(ref.stateAt(Instant.MIN)).state()).isEqualTo(new State(0));
    assertThat(get(ref.stateAt(Instant.MAX)).state()).isEqualTo(new State(5));
    assertThat(at(1).peek(TYPE, ref.id())).contains(new State(5));
    assertThat(get(at(1).repair(TYPE, ref.id())).checked()).isEqualTo(2);
    assertThat(at(1).clock().now()).isGreaterThan(second.time());
  }

  /** Returns an actor of the first worker's system, which has no remoting. */
  private static <T> ActorRef<T> collecting(Queue<? super T> messages, String name) {
    return region
        .node(1)
        .system()
        .systemActorOf(
            Behaviors.<T>receiveMessage(message -> {
              messages.add(message);
              return Behaviors.same();
            }),
            name,
            Props.empty());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aBurstFromAnActorIsAppliedAtAnyHost(int host) {
    ReplicatedEntityRef<Till.Command> till =
        region.node(1).entityRefFor(Till.TYPE, region.idAt(host, "burst-" + host));
    for (int i = 0; i < 4_000; i++) {
      till.tell(new Till.Pay(1, ReplicatedEventSourcing.noReply()));
    }

    assertThat(
            get(
                till.<List<Long>>ask(
                    replyTo -> new Till.Count(ReplicatedEventSourcing.noReply(), replyTo), LIMIT)))
        .containsExactly(4_000L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anActorGetsItsRepliesInOrderFromAnyHost(int host) {
    ReplicatedEntityRef<Till.Command> till =
        region.node(1).entityRefFor(Till.TYPE, region.idAt(host, "till-" + host));
    Queue<StatusReply<Till.Receipt>> replies = new ConcurrentLinkedQueue<>();
    ActorRef<StatusReply<Till.Receipt>> payer = collecting(replies, "payer-" + host);
    List<Object> expected = new ArrayList<>();
    for (long amount = 1; amount <= 500; amount++) {
      till.tell(new Till.Pay(amount, payer));
      expected.add(new Till.Receipt(amount * (amount + 1) / 2));
    }
    till.tell(new Till.Pay(0, payer));
    expected.add(StatusReply.ErrorMessage.class);
    Queue<Done> started = new ConcurrentLinkedQueue<>();
    ActorRef<Done> observer = collecting(started, "observer-" + host);

    assertThat(get(till.<List<Long>>ask(replyTo -> new Till.Count(observer, replyTo), LIMIT)))
        .containsExactly(125_250L);
    assertThatThrownBy(() -> get(till.<Done>ask(Till.Rob::new, LIMIT)))
        .hasCauseExactlyInstanceOf(CommandRefusedException.class);
    await().atMost(LIMIT).until(() -> replies.size() == 501 && started.size() == 1);
    assertThat(replies)
        .map(it -> it.isSuccess() ? (Object) it.getValue() : it.getError().getClass())
        .isEqualTo(expected);
    Till.Pay unanswered = new Till.Pay(0, ReplicatedEventSourcing.noReply());
    assertThatThrownBy(
            () -> get(at(1).get(Till.TYPE, till.persistenceId().entityId()).run(unanswered)))
        .hasRootCauseMessage("not positive");
  }

  @Test
  void aReplicatorsReadSeesItsEarlierUpdatesAtAnyHost() {
    Queue<Object> responses = new ConcurrentLinkedQueue<>();
    ActorRef<Object> replyTo = collecting(responses, "reader");
    ActorRef<Replicator.Command> replicator = region.node(1).replicator();
    for (int i = 0; i < 20; i++) {
      var key = Keys.pnCounter("own-" + i);
      replicator.tell(
          new Replicator.Update<>(
              key,
              Replicator.writeLocal(),
              replyTo.narrow(),
              (counter, writer) -> counter.increment(writer.replica(), 1)));
      replicator.tell(new Replicator.Get<>(key, Replicator.readLocal(), replyTo.narrow()));
    }

    await().atMost(LIMIT).until(() -> responses.size() == 40);
    assertThat(responses).filteredOn(Replicator.GetSuccess.class::isInstance).hasSize(20);
  }

  @Test
  void distributedDataRespondsInOrderFromAnyHost() {
    Queue<Object> responses = new ConcurrentLinkedQueue<>();
    ActorRef<Object> replyTo = collecting(responses, "views");
    DistributedData data = DistributedData.get(region.node(1).system());
    var node = data.selfUniqueAddress();
    PNCounterMap<Long> initial = PNCounterMap.<Long>create().increment(node, 7L, 10);
    for (int i = 0; i < 30; i++) {
      var key = PNCounterMapKey.<Long>create("view-" + i % 10);
      data.replicator()
          .tell(
              new Update<>(
                  key, initial, writeLocal(), replyTo.narrow(), it -> it.increment(node, 7L, 1)));
      data.replicator().tell(new Get<>(key, readLocal(), replyTo.narrow()));
    }

    await().atMost(LIMIT).until(() -> responses.size() == 60);
    for (int i = 0; i < 10; i++) {
      var key = PNCounterMapKey.<Long>create("view-" + i);
      assertThat(responses)
          .containsSubsequence(
              IntStream.of(1, 2, 3)
                  .mapToObj(n -> new GetSuccess<>(key, initial.increment(node, 7L, n)))
                  .toList());
    }
  }

  @Test
  void aFinalWriteAndItsOutcomeTravel() {
    EntityRef<Command, Add, State> ref = remote("final");
    RunOptions options = named("first").withLevel(WriteLevel.finality()).withLimit(LIMIT);
    EntityAnswer<State> first = get(ref.run(add(2), options));
    get(ref.run(add(3)));

    assertThat(first.isFinal()).isTrue();
    EntityRef.Outcome<Add, State> outcome = get(ref.awaitOutcome(first, LIMIT));
    assertThat(outcome.answer()).isEqualTo(first);
    assertThat(outcome.answer().state()).isEqualTo(new State(2));
    assertThat(outcome.events().get(0).effect()).contains(add(2));
    assertThat(get(ref.run(add(2), options))).isEqualTo(first);
  }

  @Test
  void aBatchAndItsRefusalTravel() {
    String id = region.idAt(2, "batch");
    Batch batch = new Batch();
    Batch.Part<Command, State> first = batch.add(TYPE, id, add(2));
    batch.add(TYPE, id + "/second", add(3));
    RunOptions options = named("both").withLevel(WriteLevel.finality()).withLimit(LIMIT);

    Batch.Result result = get(at(1).run(batch, options));

    assertThat(result.of(first).state()).isEqualTo(new State(2));
    assertThat(result.answers()).hasSize(2).allMatch(EntityAnswer::isFinal);
    assertThat(get(at(2).run(batch, options))).isEqualTo(result);
    batch.add(TYPE, id + "/third", new Tallies.Refuse("not today"));
    assertThatThrownBy(() -> get(at(1).run(batch, RunOptions.DEFAULT)))
        .cause()
        .isInstanceOf(BatchRefusedException.class)
        .hasMessageContainingAll("part 2", "not today")
        .hasCauseInstanceOf(CommandRefusedException.class);
    assertThat(get(at(1).get(TYPE, id).get()).state()).isEqualTo(new State(2));
  }

  @Test
  void failuresKeepTheirClasses() {
    EntityRef<Command, Add, State> ref = remote("failing");
    OriginId request = new OriginId("reused");
    get(ref.run(add(1), RunOptions.DEFAULT.withRequest(request, new byte[] {1})));
    RunOptions twice =
        RunOptions.DEFAULT.withLevel(WriteLevel.replicas(2)).withLimit(Duration.ofSeconds(1));

    assertThatThrownBy(() -> get(ref.run(new Tallies.Refuse("no"))))
        .hasCauseExactlyInstanceOf(CommandRefusedException.class)
        .hasRootCauseMessage("no");
    assertThatThrownBy(() -> get(ref.run(new Tallies.Crash())))
        .hasCauseExactlyInstanceOf(IllegalStateException.class)
        .hasRootCauseMessage("crashed on purpose");
    assertThatThrownBy(
            () -> get(ref.run(add(2), RunOptions.DEFAULT.withRequest(request, new byte[] {2}))))
        .hasCauseExactlyInstanceOf(RequestReusedException.class);
    assertThatThrownBy(() -> get(ref.run(add(4), twice)))
        .cause()
        .isInstanceOfSatisfying(
            WriteLevelNotReachedException.class,
            late -> assertThat(late.answer().state()).isEqualTo(new State(5)));

    Erasure erasure = get(at(1).erase(TYPE, ref.id(), "asked", RunOptions.DEFAULT));
    assertThat(at(1).isErased(TYPE, ref.id())).isTrue();
    assertThat(at(1).erasure(TYPE, ref.id())).contains(erasure);
    assertThatThrownBy(() -> get(ref.get()))
        .cause()
        .isInstanceOfSatisfying(
            EntityErasedException.class, erased -> assertThat(erased.node()).isEqualTo("eu"));
  }

  @Test
  @SuppressWarnings("unchecked") // it is a document type
  void theDefaultLevelsOfAClaimAndOfAConditionReachTheHost() {
    var claim = at(1).get(ClaimType.TYPE, region.idAt(2, "name"));
    assertThat(get(claim.run(ClaimType.take("ada"))).isFinal()).isTrue();

    var type = (EntityType<Document.Command, ?, ?>) at(1).hostedTypes().get("order");
    var order = at(1).get(type, region.idAt(2, "order"));
    var create = new Document.Command.Patch(Map.of("by", Json.text("ada")));
    assertThat(
            get(order.runIf(now -> now.version().isEmpty(), create, RunOptions.DEFAULT)).isFinal())
        .isTrue();
    assertThatThrownBy(
            () -> get(order.runIf(now -> now.version().isEmpty(), create, RunOptions.DEFAULT)))
        .hasCauseInstanceOf(PreconditionFailedException.class);
    assertThatThrownBy(() -> get(remote("if").runIf(now -> true, add(1), RunOptions.DEFAULT)))
        .hasCauseInstanceOf(CommandRefusedException.class);
  }

  @Test
  void aConditionAndItsCommandAreAtomicAndADuplicateSkipsTheCondition() {
    EntityRef<Command, Add, State> ref = remote("bounded");
    RunOptions patient = RunOptions.LOCAL.withLimit(LIMIT);
    List<CompletableFuture<Boolean>> attempts =
        IntStream.range(0, 12)
            .mapToObj(i -> ref.runIf(now -> now.state().sum() < 5, add(1), patient))
            .map(run -> run.handle((answer, error) -> error == null).toCompletableFuture())
            .toList();

    assertThat(attempts.stream().filter(RegionEntitiesTest::get).count()).isEqualTo(5);
    assertThat(get(ref.runIf(now -> true, add(1), named("once"))).state().sum()).isEqualTo(6);
    assertThat(get(ref.runIf(now -> false, add(1), named("once"))).state().sum()).isEqualTo(6);
    assertThatThrownBy(() -> get(ref.runIf(now -> false, add(1), named("other"))))
        .hasCauseExactlyInstanceOf(PreconditionFailedException.class);
  }

  @Test
  void aReactionCommandsAnEntityOnAnotherWorkerAndAnyWorkerManagesItsFailures() {
    EntityRef<Command, Add, State> source = remote("source");
    EntityRef<Command, Add, State> target = at(1).get(TYPE, region.idAt(1, "target"));
    get(source.run(new Add(1, Tallies.BROKEN)));
    get(source.run(new Add(7, target.id())));
    EntityKey key = new EntityKey("tally", source.id());

    await().atMost(LIMIT).until(() -> !at(1).hooks().named("copy").failures().isEmpty());
    assertThat(at(1).hooks().names()).containsExactly("copy");
    assertThat(at(1).hooks().failures().get(0).entity()).isEqualTo(key);
    assertThat(get(at(1).hooks().skip(key))).isEqualTo(1);
    await().atMost(LIMIT).until(() -> get(target.get()).state().sum() == 7);
  }

  @Test
  void listsAndFeedsCoverAllPartitionsInTheSameOrderOnEachWorker() {
    FeedCursor before = get(at(1).feed().end());
    List<String> ids = IntStream.range(10, 40).mapToObj(i -> "listed-" + i).toList();
    ids.forEach(id -> get(at(1).get(TYPE, id).run(add(1))));
    Predicate<EntityKey> listed = key -> key.id().startsWith("listed-");

    assertThat(at(1).ids(TYPE, "listed-", "listed-14", 20)).isEqualTo(ids.subList(5, 25));
    List<FeedEvent> merged = follow(at(1).feed(), before, listed, ids.size());
    assertThat(merged.stream().map(it -> it.event().id())).containsExactlyInAnyOrderElementsOf(ids);
    assertThat(merged.stream().map(it -> it.cursor().last())).isSorted();
    assertThat(follow(at(2).feed(), before, listed, ids.size())).isEqualTo(merged);

    List<String> own = ids.stream().filter(id -> region.layout().partitionOf(id) == 3).toList();
    FinalFeed third = at(3 - region.hostOf(3)).feed().partition(3);
    assertThat(
            follow(third, FeedCursor.START, listed, own.size()).stream().map(it -> it.event().id()))
        .isEqualTo(own);

    Map<String, Object> states = new TreeMap<>();
    String cursor = FirstStates.START;
    while (FirstStates.isCursor(cursor)) {
      FirstStates page = get(at(1).feed().firstStates(cursor, 4, "tally", listed));
      page.entries().forEach(entry -> states.put(entry.entity().id(), entry.state()));
      cursor = page.next();
    }
    assertThat(states.keySet()).containsExactlyElementsOf(ids);
    assertThat(states.values()).containsOnly(new State(1));
    get(at(1).get(TYPE, "listed-10").run(add(1)));
    FeedCursor cut = at(2).feed().cursor(cursor);
    assertThat(follow(at(2).feed(), cut, listed, 1)).hasSize(1);
    assertThat(get(at(1).feed().readWithStates(cut, 100, listed)).states())
        .containsExactly(new State(2));
  }

  @Test
  @Tag("full")
  void aWorkerWithoutPartitionsServesARegionOfOne() throws Exception {
    try (TestRegion single = new TestRegion(directory, "us", 1).building(node -> node.host(TYPE))) {
      single.start(1, 2);
      int host = single.hostOf(0);
      Entities entities = single.node(3 - host).entities();
      get(entities.get(TYPE, "a").run(add(1)));
      FeedEvent first = follow(entities.feed(), FeedCursor.START, key -> true, 1).get(0);
      FeedScope.SINGLE.require(first.cursor());
      assertThat(get(entities.feed().firstStates(FirstStates.START, 9, "", key -> true)).entries())
          .extracting(FirstStates.Entry::state)
          .containsExactly(new State(1));

      single.stop(host);

      assertThat(get(entities.get(TYPE, "a").run(add(2))).state()).isEqualTo(new State(3));
      assertThat(follow(entities.feed(), first.cursor(), key -> true, 1)).hasSize(1);
    }
  }

  /** Reads small pages, and waits for the feed to move, until it has so many events. */
  private static List<FeedEvent> follow(
      FinalFeed feed, FeedCursor from, Predicate<EntityKey> wanted, int count) {
    List<FeedEvent> events = new ArrayList<>();
    FeedCursor cursor = from;
    while (events.size() < count) {
      CompletionStage<Void> moved = feed.moved();
      FinalFeed.Page page = get(feed.read(cursor, 7, wanted)).page();
      events.addAll(page.events());
      cursor = page.next();
      if (page.atEnd() && events.size() < count) {
        get(moved);
      }
    }
    return events;
  }

  @Test
  void writesSubscriptionsAndTheFeedContinueWhilePartitionsMove() throws Exception {
    FeedCursor before = get(at(1).feed().end());
    List<EntityRef<Command, Add, State>> refs =
        IntStream.range(0, 4).mapToObj(n -> at(1).get(TYPE, region.idIn(n, "moving"))).toList();
    List<Sums> subscribers = refs.stream().map(Sums::new).toList();
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Long> rounds =
        CompletableFuture.supplyAsync(
            () -> {
              long count = 0;
              while (!isOver.get()) {
                count++;
                for (EntityRef<Command, Add, State> ref : refs) {
                  assertThat(get(ref.run(add(1))).state().sum()).isEqualTo(count);
                  assertThat(get(ref.get()).state().sum()).isEqualTo(count);
                }
                assertThat(at(1).ids(TYPE, "moving", "", 10)).hasSize(4);
                get(at(1).feed().read(before, 1, key -> true));
              }
              return count;
            },
            task -> new Thread(task).start());
    try {
      region.stop(2);
      region.start(2);
    } finally {
      isOver.set(true);
    }
    long count = get(rounds);

    for (Sums sums : subscribers) {
      await().atMost(LIMIT).until(() -> sums.ended.isDone() || sums.seen.contains(count));
      assertThat(sums.ended).isNotDone();
      assertThat(sums.seen).isSorted();
    }
    assertThat(follow(at(2).feed(), before, key -> key.id().startsWith("moving"), 4 * (int) count))
        .hasSize(4 * (int) count)
        .doesNotHaveDuplicates();
  }

  private static final class Sums implements Flow.Subscriber<EntityAnswer<State>> {
    final List<Long> seen = new CopyOnWriteArrayList<>();
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    Sums(EntityRef<Command, Add, State> ref) {
      ref.changes().subscribe(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(EntityAnswer<State> answer) {
      seen.add(answer.state().sum());
    }

    @Override
    public void onError(Throwable error) {
      ended.completeExceptionally(error);
    }

    @Override
    public void onComplete() {
      ended.complete(true);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anActorTypeRunsAtItsHostAndRefusesWhatCannotWork(int host) {
    String id = region.idAt(host, "desk-" + host);
    var desk = region.node(1).entityRefFor(Desk.TYPE, id);
    assertThat(get(desk.<Long>ask(replyTo -> new Desk.Add(5, replyTo), LIMIT))).isEqualTo(5);
    desk.tell(Desk.Remind.INSTANCE);
    await()
        .atMost(LIMIT)
        .until(() -> get(at(1).get(Desk.TYPE, id).get()).state().equals(Optional.of(1_005L)));
    assertThatThrownBy(() -> get(desk.ask(Desk.Postpone::new, LIMIT)))
        .hasMessageContaining("cannot stash a command in a region");

    var system = region.node(1).system();
    Queue<CommandFailed> failures = new ConcurrentLinkedQueue<>();
    system
        .classicSystem()
        .eventStream()
        .subscribe(
            Adapter.toClassic(collecting(failures, "failures-" + host)), CommandFailed.class);
    system.systemActorOf(
        Behaviors.<Desk.Command>setup(context -> {
          context.getSelf().tell(Desk.Remind.INSTANCE);
          return ReplicatedEventSourcing.behavior(Desk.TYPE, id);
        }),
        "desk-" + host,
        Props.empty());
    await().atMost(LIMIT).until(() -> !failures.isEmpty());
    assertThat(failures.peek().cause()).hasMessageContaining("use entityRefFor");
  }
}
