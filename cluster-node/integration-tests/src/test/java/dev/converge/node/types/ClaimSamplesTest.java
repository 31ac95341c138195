package dev.converge.node.types;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The claims of docs/linearizable.md, whose excerpts {@code TutorialTest} compares. */
@Tag("integration")
class ClaimSamplesTest {
  private static final EntityType<Named, Named, Names> ACCOUNT =
      EntityType.<Named, Named, Names>of("account", Account::new)
          .onFinal(
              "release",
              Renamed.class,
              (renamed, at) -> {
                Held old = at.state().previous();
                return at.run(ClaimType.TYPE, "name/" + old.name(), ClaimType.release(old.owner()));
              });

  record Held(String name, String owner) {}

  record Names(Held current, Held previous) {}

  sealed interface Named {
    Held held();
  }

  record Opened(Held held) implements Named {}

  record Renamed(Held held) implements Named {}

  static final class Account extends ReplicatedEntity<Named, Named, Names> {
    @Override
    public Names emptyState() {
      return new Names(new Held("", ""), new Held("", ""));
    }

    @Override
    public Effect<Named> onCommand(Names state, Named command) {
      return Effect.persist(command);
    }

    @Override
    public Names onEvent(Names state, Named event, EventContext context) {
      return new Names(event.held(), state.current());
    }
  }

  private static boolean takes(ConvergeNode node, String name, String owner) {
    CompletionStage<Boolean> hasWon =
        node.entities()
            .get(ClaimType.TYPE, "name/" + name)
            .run(ClaimType.take(owner))
            .thenApply(answer -> owner.equals(answer.state().owner()));
    return hasWon.toCompletableFuture().join();
  }

  @Test
  void aRenamedAccountHoldsItsNewNameAndReleasesTheOldOne(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 1, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(new Deployment(Resolver.FIELD_MERGE, it -> it.host(ACCOUNT)), 0);
      ConvergeNode node = cluster.node(0);
      var account = node.entities().get(ACCOUNT, "a");
      assertThat(takes(node, "ada", "a/1")).isTrue();
      account.run(new Opened(new Held("ada", "a/1"))).toCompletableFuture().join();
      assertThat(takes(node, "ada", "b/1")).isFalse();

      assertThat(takes(node, "eve", "a/2")).isTrue();
      account.run(new Renamed(new Held("eve", "a/2"))).toCompletableFuture().join();

      await("the release of the old name").until(() -> takes(node, "ada", "b/2"));
      assertThat(takes(node, "eve", "b/3")).isFalse();
    }
  }
}
