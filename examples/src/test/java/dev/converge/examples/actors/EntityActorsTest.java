package dev.converge.examples.actors;

import static dev.converge.examples.actors.TwoNodes.LIMIT;
import static dev.converge.examples.actors.TwoNodes.eventually;
import static dev.converge.examples.actors.TwoNodes.join;
import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.examples.actors.Meter.Add;
import dev.converge.examples.actors.Meter.Arm;
import dev.converge.examples.actors.Meter.Command;
import dev.converge.examples.actors.Meter.Forbidden;
import dev.converge.examples.actors.Meter.Pause;
import dev.converge.examples.actors.Meter.Read;
import dev.converge.examples.actors.Meter.Reset;
import dev.converge.examples.actors.Meter.Unhandled;
import dev.converge.node.entity.HostedType;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.json.Json;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.javadsl.CommandFailed;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replies, side effects and failures of a {@code ReplicatedEventSourcedBehavior}. */
@Tag("integration")
class EntityActorsTest {
  private static TwoNodes cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TwoNodes();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void release() {
    cluster.partition(false);
    Meter.GATES.values().forEach(gate -> gate.complete(true));
  }

  private static ReplicatedEntityRef<Command> meter(int node, String id) {
    return cluster.node(node).entityRefFor(Meter.TYPE, id);
  }

  private static long add(int node, String id, long by) {
    return join(meter(node, id).<Long>askWithStatus(replyTo -> new Add(by, replyTo), LIMIT));
  }

  private static long total(int node, String id) {
    return join(meter(node, id).<Long>ask(Read::new, LIMIT));
  }

  private static CompletableFuture<Boolean> pause(String id) throws InterruptedException {
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    Meter.GATES.put(id, gate);
    meter(0, id).tell(new Pause());
    eventually(() -> Meter.effectsOf(id), List.of("paused"));
    return gate;
  }

  @Test
  void sideEffectsRunOnceAndNotWhenEventsAreReplicatedOrFoldedAgain() throws Exception {
    cluster.partition(true);
    meter(1, "refold").tell(new Reset(100));
    assertThat(total(1, "refold")).isEqualTo(100);
    cluster.node(0).entities().clock().observe(cluster.node(1).entities().clock().now());
    assertThat(add(0, "refold", 5)).isEqualTo(5);
    cluster.partition(false);

    eventually(() -> total(0, "refold"), 105L);
    eventually(() -> total(1, "refold"), 105L);
    cluster.node(0).entities().reload();
    assertThat(total(0, "refold")).isEqualTo(105);
    assertThat(Meter.effectsOf("refold")).containsExactly("reset 100", "added 5");
  }

  @Test
  void aDuplicateAndADiscardedCommandHaveNoSideEffects() {
    var entity = cluster.node(0).entities().get(Meter.TYPE, "once");
    RunOptions named = RunOptions.DEFAULT.withRequest(new OriginId("request"));
    Add add = new Add(1, noReply());
    SessionToken seen = join(entity.run(add, named)).token();
    join(entity.run(add, named));
    join(entity.run(new Reset(7)));

    assertThat(join(entity.run(new Reset(8), RunOptions.DEFAULT.withSeen(seen))).lost())
        .isNotNull();
    assertThat(Meter.effectsOf("once")).containsExactly("added 1", "reset 7");
  }

  @Test
  void aBatchRunsItsSideEffectsOnlyIfAllPartsAreCommitted() {
    Entities entities = cluster.node(0).entities();
    Batch batch = new Batch();
    batch.add(Meter.TYPE, "batch", new Add(1, noReply()));
    join(entities.run(batch, RunOptions.DEFAULT));
    batch.add(Meter.TYPE, "batch/refused", new Add(0, noReply()));

    assertThatThrownBy(() -> join(entities.run(batch, RunOptions.DEFAULT)))
        .hasRootCauseMessage("not positive");
    assertThat(total(0, "batch")).isEqualTo(1);
    assertThat(Meter.effectsOf("batch")).containsExactly("added 1");
  }

  @Test
  void aCommandThatIsNotStoredGetsAnErrorAndTheOthersOfItsCommitRunOnce() throws Exception {
    TestProbe<StatusReply<Long>> probe = cluster.kit.createTestProbe();
    CompletableFuture<Boolean> gate = pause("spoiled");
    ReplicatedEntityRef<Command> meter = meter(0, "spoiled");
    LongStream.of(1, Meter.UNFOLDABLE, 2).forEach(by -> meter.tell(new Add(by, probe.ref())));
    gate.complete(true);

    List<StatusReply<Long>> replies = probe.receiveSeveralMessages(3, LIMIT);
    assertThat(replies)
        .map(reply -> reply.isSuccess() ? (Object) reply.getValue() : reply.getError().getClass())
        .containsExactly(1L, UserCodeException.class, 3L);
    assertThat(Meter.effectsOf("spoiled")).containsExactly("paused", "added 1", "added 2");
  }

  @Test
  void repliesKeepTheirOrderAndOverloadIsReported() throws Exception {
    TestProbe<StatusReply<Long>> probe = cluster.kit.createTestProbe();
    ReplicatedEntityRef<Command> meter = meter(0, "busy");
    CompletableFuture<Boolean> gate = pause("busy");
    IntStream.range(0, 9_096).forEach(i -> meter.tell(new Add(1, probe.ref())));
    gate.complete(true);

    assertThat(probe.receiveSeveralMessages(4_096, LIMIT).stream().map(StatusReply::getValue))
        .isEqualTo(LongStream.rangeClosed(1, 4_096).boxed().toList());
    assertThat(probe.receiveSeveralMessages(5_000, LIMIT))
        .allSatisfy(reply ->
            assertThat(reply.getError())
                .isInstanceOf(EntityUnavailableException.class)
                .hasMessageContaining("too many"));
    assertThat(total(0, "busy")).isEqualTo(4_096);
  }

  @Test
  void aRefusalFailsAnAskAndIsPublishedForATell() {
    TestProbe<CommandFailed> failures = cluster.kit.createTestProbe();
    cluster
        .kit
        .system()
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(failures.ref()), CommandFailed.class);
    ReplicatedEntityRef<Command> meter =
        ReplicatedEventSourcing.entityRefFor(
            cluster.kit.system(), cluster.node(0).entities(), Meter.TYPE, "refusing");

    assertThatThrownBy(() -> join(meter.<Done>ask(Forbidden::new, LIMIT)))
        .cause()
        .isInstanceOf(CommandRefusedException.class)
        .hasMessage("forbidden");
    assertThatThrownBy(() -> add(0, "refusing", 0))
        .cause()
        .isInstanceOf(StatusReply.ErrorMessage.class);
    meter.tell(new Unhandled());
    CommandFailed failed = failures.receiveMessage();
    assertThat(failed.persistenceId().id()).isEqualTo("meter|refusing");
    assertThat(failed.command()).isEqualTo(new Unhandled());
    assertThat(failed.cause()).isInstanceOf(CommandRefusedException.class);
  }

  @Test
  void anAskWithoutAReplyTimesOut() {
    assertThatThrownBy(
            () -> join(meter(0, "silent").ask(replyTo -> new Reset(1), Duration.ofMillis(50))))
        .cause()
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining("meter|silent did not reply");
  }

  @Test
  void aFailingSideEffectDoesNotKeepACommittedCommandFromReplying() {
    assertThat(add(0, "throwing", 99)).isEqualTo(99);
  }

  private static HttpResponse<String> post(String id, JsonNode command) {
    return join(
        cluster
            .nodes
            .clients()
            .get(0)
            .send("POST", "/v1/entities/meter/" + id, command, BodyHandlers.ofString()));
  }

  private static ObjectNode adding(long by) {
    return Json.object().put("command", "add").put("by", by);
  }

  @Test
  void actorsHttpClientsDevicesAndIndexesShareOneEntity(@TempDir Path directory) throws Exception {
    add(0, "shared", 1_000);
    assertThat(post("shared", adding(200)).statusCode()).isEqualTo(200);
    HttpResponse<String> refused = post("shared", adding(0));
    assertThat(refused.statusCode()).isEqualTo(422);
    assertThat(refused.body()).contains("not positive");
    assertThat(post("shared", adding(1).put("replyTo", 0)).statusCode()).isEqualTo(400);
    EdgeConfig config =
        EdgeConfig.in(directory.toFile())
            .type(HostedType.of(Meter.TYPE))
            .gateway(cluster.nodes.urls().get(0).toString());
    try (EdgeClient device = EdgeClient.open(config)) {
      EdgeEntity meter = device.entity("meter", "shared");
      meter.write(adding(30));
      eventually(() -> meter.view().value().path("total").asLong(), 1_230L);
    }

    eventually(() -> total(1, "shared"), 1_230L);
    assertThat(Meter.effectsOf("shared")).containsExactly("added 1000", "added 200", "added 30");
    IndexQuery query = IndexQuery.by("by-total").equal(1_230);
    eventually(
        () ->
            join(
                cluster
                    .node(1)
                    .indexes()
                    .find(Meter.TYPE, query)
                    .thenApply(page -> page.hits().stream().map(IndexPage.Hit::id).toList())
                    .exceptionally(building -> List.of())),
        List.of("shared"));
  }

  @Test
  void aTimersCommandRunsItsSideEffect() throws Exception {
    meter(0, "alarm").tell(new Arm(Instant.now()));

    eventually(() -> Meter.effectsOf("alarm").contains("rang"), true);
  }

  @Test
  void theTestKitRunsNoSideEffectsAndShowsAnErrorReplyAsARefusal() {
    var kit = EntityTestKit.of(Meter.TYPE, "a");
    kit.at("a").run(new Add(2, noReply()));

    assertThat(kit.at("a").run(new Add(0, noReply())).refusal()).contains("not positive");
    assertThat(kit.at("a").state().total()).isEqualTo(2);
    assertThat(Meter.effectsOf("example")).isEmpty();
  }

  @Test
  void anActorRefCannotBePartOfAState() {
    var type = ReplicatedEventSourcing.entityType("leaky", Leaky::new).withStates();
    assertThatThrownBy(() -> ClusterTestKit.start(1, type).close())
        .hasMessageContaining("An ActorRef cannot be stored");
  }

  private static final class Leaky extends ReplicatedEventSourcedBehavior<Reset, Reset, Read> {
    Leaky(PersistenceId id) {
      super(id);
    }

    @Override
    public Read emptyState() {
      return new Read(noReply());
    }

    @Override
    public CommandHandler<Reset, Reset, Read> commandHandler() {
      return newCommandHandlerBuilder().build();
    }

    @Override
    public EventHandler<Read, Reset> eventHandler() {
      return newEventHandlerBuilder().build();
    }
  }
}
