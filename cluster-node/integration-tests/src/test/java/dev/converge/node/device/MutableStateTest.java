package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.settle;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.HostedType;
import dev.converge.node.testing.NodeFixture;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StateCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A mutable state with a private field, over HTTP and on a Java device. */
class MutableStateTest {
  record Add(int items) {}

  static final class Stock {
    public int shown;
    private int count;
  }

  private static class Shelf extends ReplicatedEntity<Add, Add, Stock> {
    @Override
    public Stock emptyState() {
      return new Stock();
    }

    @Override
    public Effect<Add> onCommand(Stock state, Add add) {
      state.count = -1;
      return Effect.persist(add);
    }

    @Override
    public Stock onEvent(Stock state, Add add, EventContext context) {
      state.count += add.items();
      state.shown = state.count;
      return state;
    }
  }

  private static final class Lottery extends Shelf {
    @Override
    public Stock onEvent(Stock state, Add add, EventContext context) {
      state.count = new Random().nextInt();
      return state;
    }
  }

  /** Its only data is in an object that cannot be copied, and so it needs a codec of its own. */
  record Tally(LongSummaryStatistics all) {}

  private static final class Tallying extends ReplicatedEntity<Add, Add, Tally>
      implements StateCodec<Tally> {
    @Override
    public Tally emptyState() {
      return new Tally(new LongSummaryStatistics());
    }

    @Override
    public Effect<Add> onCommand(Tally state, Add add) {
      return Effect.persist(add);
    }

    @Override
    public Tally onEvent(Tally state, Add add, EventContext context) {
      state.all().accept(add.items());
      if (add.items() < 0) {
        throw new IllegalStateException("after the state was modified");
      }
      return state;
    }

    @Override
    public byte[] encode(Tally state) {
      return ByteBuffer.allocate(8).putLong(state.all().getCount()).array();
    }

    @Override
    public Tally decode(byte[] bytes) {
      long count = ByteBuffer.wrap(bytes).getLong();
      return new Tally(new LongSummaryStatistics(count, 2, 2, 2 * count));
    }
  }

  private static final EntityType<Add, Add, Tally> TALLY =
      EntityType.of("tally", Tallying::new).withStates(new Tallying());

  private static final EntityType<Add, Add, Stock> SHELF =
      EntityType.of("shelf", Shelf::new).withStates();
  private static final JsonNode ADD = json("{'command':'add','items':2}");

  @RegisterExtension
  static final NodeFixture NODE =
      new NodeFixture()
          .building(
              node -> node.serve(SHELF).serve(TALLY).serve(EntityType.of("lottery", Lottery::new)));

  @TempDir static Path folder;

  @BeforeAll
  static void start() throws Exception {
    NODE.start(folder.resolve("node"));
  }

  @Test
  void anOfflineDeviceContinuesFromThePrivateFieldOfTheNode() {
    NODE.post("/v1/entities/shelf/a", ADD).expect(200);
    EdgeConfig config = EdgeConfig.in(folder.resolve("phone").toFile()).gateway(NODE.url());
    try (EdgeClient phone = EdgeClient.open(config.type(HostedType.of(SHELF)))) {
      EdgeEntity shelf = phone.entity("shelf", "a");
      shelf.write(ADD);
      settle(phone);
      phone.pause();
      shelf.write(ADD);
      assertThat(shelf.view().value()).hasToString("{\"shown\":6}");
      settle(phone);
    }
    assertThat(NODE.get("/v1/entities/shelf/a").body().at("/state/shown").asInt()).isEqualTo(6);
  }

  @Test
  void aDeviceAppliesEachWriteOnceToAStateThatCannotBeCopied() {
    NODE.post("/v1/entities/tally/a", ADD).expect(200);
    EdgeConfig config = EdgeConfig.in(folder.resolve("tablet").toFile()).gateway(NODE.url());
    try (EdgeClient tablet = EdgeClient.open(config.type(HostedType.of(TALLY)))) {
      EdgeEntity tally = tablet.entity("tally", "a");
      tally.write(ADD);
      settle(tablet);
      tablet.pause();
      for (int count = 3; count <= 300; count++) {
        tally.write(ADD);
        assertThat(tally.view().value().at("/all/count").asInt()).isEqualTo(count);
        if (count % 100 == 0) {
          assertThatThrownBy(() -> tally.write(json("{'command':'add','items':-1}")))
              .hasMessageContaining("after the state was modified");
        }
      }
      settle(tablet);
      assertThat(tally.view().value().at("/all/sum").asInt()).isEqualTo(600);
    }
    assertThat(NODE.get("/v1/entities/tally/a").body().at("/state/all/sum").asInt()).isEqualTo(600);
    assertThat(NODE.get("/v1/status").body().path("warnings"))
        .filteredOn(it -> it.asText().contains("'tally'"))
        .singleElement()
        .asString()
        .contains("Tally.all", "LongSummaryStatistics");
    assertThat(NODE.log()).filteredOn(line -> line.contains("Tally.all")).hasSize(1);
  }

  @Test
  void theStatusAndTheLogNameAFieldThatIsNotDeterministic() {
    NODE.post("/v1/entities/lottery/a", ADD).expect(200);
    assertThat(NODE.get("/v1/status").body().path("alarms"))
        .singleElement()
        .asString()
        .contains("differing", "lottery", "Stock.count");
    assertThat(NODE.log())
        .anyMatch(line -> line.matches("ERROR entity type 'lottery'.*Stock.count.*"));
  }
}
