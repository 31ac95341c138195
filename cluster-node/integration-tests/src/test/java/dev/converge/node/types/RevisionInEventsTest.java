package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handlers and resolvers see the revision that wrote an event, wherever it is folded. */
@Tag("integration")
class RevisionInEventsTest {
  record Paid(long cents) {}

  record Sum(long cents) {}

  /** From revision 2 on, a payment costs a fee of one cent, and a concurrent one is discarded. */
  static final class Account extends ReplicatedEntity<Paid, Paid, Sum> {
    @Override
    public Sum emptyState() {
      return new Sum(0);
    }

    @Override
    public Effect<Paid> onCommand(Sum state, Paid command) {
      return Effect.persist(command);
    }

    @Override
    public Sum onEvent(Sum state, Paid event, EventContext context) {
      return new Sum(state.cents() + event.cents() - (context.revision() >= 2 ? 1 : 0));
    }

    @Override
    public ConflictResolver<Sum, Paid> conflicts() {
      return Resolvers.custom(
          paid -> Set.of("account"),
          conflict ->
              conflict.revision() >= 2 ? Decision.discard("one at a time") : Decision.apply());
    }
  }

  private static final EntityType<Paid, Paid, Sum> FIRST = EntityType.of("account", Account::new);
  private static final EntityType<Paid, Paid, Sum> SECOND = FIRST.revision(2);

  @Test
  void oldEventsKeepTheirEffectAfterADeploy(@TempDir Path folder) throws Exception {
    NodeConfig config = new NodeGroup(1).config(0).dataDir(folder).build();
    assertThat(payTwiceConcurrently(config, FIRST)).isEqualTo(200);
    assertThat(payTwiceConcurrently(config, SECOND)).isEqualTo(299);
  }

  private static long payTwiceConcurrently(NodeConfig config, EntityType<Paid, Paid, Sum> type)
      throws Exception {
    try (ConvergeNode node = ConvergeNode.builder(config).host(type).start()) {
      var account = node.entities().get(type, "a");
      SessionToken seen = account.get().toCompletableFuture().join().token();
      account.run(new Paid(100)).toCompletableFuture().join();
      return account
          .run(new Paid(100), RunOptions.DEFAULT.withSeen(seen))
          .toCompletableFuture()
          .join()
          .state()
          .cents();
    }
  }

  @Test
  void aDevicePredictsWithTheRevisionOfItsType() {
    var pay = Json.object().put("command", "paid").put("cents", 100);
    assertThat(new EngineView<>(HostedType.of(SECOND)).look("a", null, List.of(pay)).value())
        .hasToString("{\"cents\":99}");
  }

  @Test
  void theTestKitWritesUnderAGivenRevision() {
    var kit = EntityTestKit.of(new Account(), "a");
    kit.at("a").run(new Paid(100));
    kit.at("a").revision(2).run(new Paid(100));
    assertThat(kit.at("a").state()).isEqualTo(new Sum(199));
  }
}
