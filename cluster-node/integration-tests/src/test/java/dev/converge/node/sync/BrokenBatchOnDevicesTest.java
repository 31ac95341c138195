package dev.converge.node.sync;

import static dev.converge.node.sync.TestDevice.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.RuledNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.sync.TestDevices.Language;
import dev.converge.node.testing.NodeFixture;
import dev.converge.node.testing.Requests.Response;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real clients, while the application's code fails for one part of a batch. */
@Tag("integration")
class BrokenBatchOnDevicesTest {
  private static final int UNPRINTABLE = 13;

  record Add(int amount) {}

  record Balance(int amount) {
    @Override
    public int amount() {
      if (amount == UNPRINTABLE) {
        throw new IllegalStateException("cannot print the balance");
      }
      return amount;
    }
  }

  private static final class Account extends ReplicatedEntity<Add, Add, Balance> {
    @Override
    public Balance emptyState() {
      return new Balance(0);
    }

    @Override
    public Effect<Add> onCommand(Balance state, Add add) {
      return Effect.persist(add);
    }

    @Override
    public Balance onEvent(Balance state, Add add, EventContext context) {
      return new Balance(state.amount + add.amount());
    }
  }

  private static final EntityType<Add, Add, Balance> ACCOUNT =
      EntityType.of("account", Account::new).withStates();

  @RegisterExtension
  static final NodeFixture NODE = new NodeFixture().building(node -> node.serve(ACCOUNT));

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    NODE.start(folder);
  }

  private static void transfer(String from, String to, int amount) {
    send(from, to, amount).expect(200);
  }

  private static Response send(String from, String to, int amount) {
    String part = "{'type':'account','id':'%s','body':{'command':'add','amount':%s}}";
    String parts = part.formatted(from, -amount) + "," + part.formatted(to, amount);
    return NODE.post("/v1/batch", json("{'commands':[" + parts + "]}"));
  }

  private static void awaitBalances(TestDevice device, String bank, Integer... expected) {
    await()
        .pollInSameThread()
        .atMost(RuledNode.LIMIT)
        .untilAsserted(() -> {
          device.trySync();
          assertThat(
                  Stream.of("a", "b", "x", "y")
                      .map(id -> device.view("account", bank + id).path("amount").asInt()))
              .containsExactly(expected);
        });
  }

  @ParameterizedTest
  @EnumSource
  void theBatchWaitsForTheRepairAndOthersDoNot(Language language, @TempDir Path folder) {
    String bank = language + "/";
    try (TestDevices devices = new TestDevices(folder, NODE.url());
        TestDevice device =
            language == Language.JAVA
                ? new JavaDevice(
                    devices.config("unchecked", List.of()).type(HostedType.of(ACCOUNT)))
                : devices.open(language, "unchecked", List.of("account"))) {
      transfer(bank + "a", bank + "b", 10);
      transfer(bank + "x", bank + "y", 1);
      device.want("account", bank);
      awaitBalances(device, bank, -10, 10, -1, 1);

      Response failed = send(bank + "a", bank + "b", UNPRINTABLE - 10);
      assertThat(failed.body().path("stands").asBoolean()).isTrue();
      transfer(bank + "x", bank + "y", 1);
      awaitBalances(device, bank, -10, 10, -2, 2);

      device.restart();
      device.want("account", bank);
      transfer(bank + "x", bank + "y", 1);
      awaitBalances(device, bank, -10, 10, -3, 3);

      transfer(bank + "a", bank + "b", 1);
      awaitBalances(device, bank, -14, 14, -3, 3);
    }
  }
}
