package dev.converge.node.extension;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.replicator.Keys;
import dev.converge.node.store.Consistency;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Stock;
import dev.converge.node.testing.Waits;
import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node in an application's actor system. */
@Tag("integration")
@Tag("blocked-common-pool")
class GuestNodeTest {
  private static final String APPLICATION_CONF =
      """
      pekko {
        extensions = ["org.apache.pekko.cluster.pubsub.DistributedPubSub"]
        actor { provider = cluster, default-dispatcher.throughput = 77, allow-java-serialization = on }
      }
      """;

  @TempDir private Path folder;
  private final Peer self = Loopback.peer("a");
  private final List<ActorSystem<?>> systems = new ArrayList<>();

  private String nodeSettings() {
    return Loopback.settings(self, folder.resolve("data"));
  }

  private ActorSystem<Void> system(String settings) {
    Config config = ConfigFactory.parseString("pekko.actor.provider = local\n" + settings);
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "app", config);
    systems.add(system);
    return system;
  }

  private static <T> T result(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private <T> T withApplicationConf(Callable<T> action) throws Exception {
    Files.writeString(folder.resolve("application.conf"), APPLICATION_CONF);
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()}, before)) {
      Thread.currentThread().setContextClassLoader(loader);
      return action.call();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  private ConvergeNode embedded() throws Exception {
    return ConvergeNode.builder(ConfigLoader.load(ConfigFactory.parseString(nodeSettings())))
        .start();
  }

  @AfterEach
  void stop() throws Exception {
    for (ActorSystem<?> system : systems) {
      system.terminate();
      result(system.getWhenTerminated());
    }
  }

  @Test
  void typesFromCodeAreServedAlsoAfterARestart() throws Exception {
    var system = system(nodeSettings());
    Converge converge = Converge.start(system, node -> node.serve(Stock.TYPE));
    var early = EntitiesExtension.get(system).entities();
    ConvergeNode first = result(converge.started());
    assertThat(result(early)).isSameAs(first.entities());
    assertThat(result(EntitiesExtension.get(first.system()).entities())).isSameAs(first.entities());
    assertThatThrownBy(() -> Converge.start(system, node -> {})).hasMessageContaining("already");

    var next = first.terminated().thenCompose(ended -> EntitiesExtension.get(system).entities());
    first.over().toCompletableFuture().complete(null);

    assertThat(result(next))
        .isNotSameAs(first.entities())
        .isSameAs(result(converge.started()).entities());
    assertThat(result(converge.started()).types()).anyMatch(type -> type.type() == Stock.TYPE);
  }

  @Test
  void duringARestartTheStageOfTheNewNodeIsReturnedAtOnce() throws Exception {
    Converge converge = Converge.start(system(nodeSettings()), node -> {});
    ConvergeNode first = result(converge.started());

    var during = first.terminated().thenApply(ended -> converge.started().toCompletableFuture());
    first.over().toCompletableFuture().complete(null);

    assertThat(result(result(during))).isNotSameAs(first).isSameAs(result(converge.started()));
  }

  @Test
  void theNodeTakesOnlyTheApplicationsSettingsForStoredData() throws Exception {
    var system = system(nodeSettings());
    ConvergeNode node = withApplicationConf(() -> result(Converge.get(system).started()));
    Config settings = node.system().settings().config();
    assertThat(settings.getInt("pekko.actor.default-dispatcher.throughput")).isNotEqualTo(77);
    assertThat(settings.getBoolean("pekko.actor.allow-java-serialization")).isTrue();
  }

  @Test
  void anEmbeddedNodeDoesNotStartTheExtensionsOfAClusteredApplication() throws Exception {
    try (ConvergeNode node = withApplicationConf(this::embedded)) {
      Config settings = node.system().settings().config();
      assertThat(settings.getInt("pekko.actor.default-dispatcher.throughput")).isEqualTo(77);
    }
  }

  @Test
  void aNodeStartsOnDemandAndStopsAfterTheLastActor() throws Exception {
    var system = system(nodeSettings());
    result(EntitiesExtension.get(system).entities());
    ConvergeNode node = result(Converge.get(system).started());
    await("the node is ready").until(node::isReady);
    var written = new CompletableFuture<Boolean>();
    system.systemActorOf(
        Behaviors.receive(String.class)
            .onSignal(
                PostStop.class,
                stop -> {
                  result(
                      node.store()
                          .update(
                              Keys.ewFlag("stopped"),
                              (flag, writer) -> flag.enable(writer.replica()),
                              Consistency.LOCAL));
                  written.complete(node.isReady());
                  return Behaviors.same();
                })
            .build(),
        "writer",
        Props.empty());

    stop();

    assertThat(written).isCompletedWithValue(true);
    assertThat(node.terminated()).isCompleted();
  }

  @Test
  void aSystemWithoutANodeSaysSoUntilOneIsAttached() throws Exception {
    var system = system("");
    var extension = EntitiesExtension.get(system);
    assertThatThrownBy(() -> result(extension.entities())).hasMessageContaining("node.attach");
    try (ConvergeNode node = embedded()) {
      node.attach(system);
      assertThat(result(extension.entities())).isSameAs(node.entities());
    }
    assertThatThrownBy(() -> result(extension.entities())).hasMessageContaining("has stopped");
  }

  @Test
  void aStartThatCannotSucceedFails() {
    var alone = system(nodeSettings() + "converge.first-nodes = 3");
    assertThatThrownBy(() -> result(Converge.get(alone).started()))
        .hasMessageContaining("pekko.actor.provider");

    var careless = system(nodeSettings());
    Converge.start(
        careless,
        node -> {
          throw new ExceptionInInitializerError("bad type");
        });
    assertThatThrownBy(() -> result(EntitiesExtension.get(careless).entities()))
        .hasMessageContaining("bad type");
  }
}
