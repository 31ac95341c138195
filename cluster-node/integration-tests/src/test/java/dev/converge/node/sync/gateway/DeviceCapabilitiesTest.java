package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Filter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which clients a gateway admits, by the capabilities in their {@code hello}. */
class DeviceCapabilitiesTest {
  private static final Filter ALL = Filter.all("tags", "");

  private final SimulatedGateway server = new SimulatedGateway();
  private final Caller phone = new Caller(() -> server.gateway);

  private List<Frame> helloAndWrite(String can) {
    phone.can = can.isEmpty() ? Set.of() : Set.of(can.split(" "));
    return phone.send(phone.helloFrame(ALL), phone.batch(Caller.item(1, "a", "", 0))).join();
  }

  /** The lists are those of 0.2.0, 0.3.0 and 0.4.0. */
  @ParameterizedTest
  @CsvSource({
    "gzip patch, 'batches, groups, held, history, problems'",
    "delta groups gzip history patch problems, 'batches, held'",
    "batches delta groups gzip history patch problems, held"
  })
  void anOutdatedDeviceMustUpgradeAndNoneOfItsWritesRuns(String can, String missing) {
    List<Frame> response = helloAndWrite(can);

    assertThat(response).noneMatch(Frame.Verdicts.class::isInstance);
    assertThat(response.getFirst())
        .isInstanceOfSatisfying(
            Frame.Problem.class,
            problem -> {
              assertThat(problem.code()).isEqualTo(Frame.Problem.UPGRADE_REQUIRED);
              assertThat(problem.detail())
                  .isEqualTo(
                      "This application is too old for its servers: it does not support "
                          + missing
                          + ". Install the latest version; your changes are kept.");
            });
    Caller current = new Caller(() -> server.gateway);
    current.hello(ALL);
    assertThat(current.changes(null).items()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "gzip",
        "groups",
        "delta groups gzip push",
        "batches groups held history problems",
        "batches delta groups gzip held history patch problems push"
      })
  void readersAndCompleteDevicesAreServed(String can) {
    List<Frame> response = helloAndWrite(can);

    assertThat(response.getFirst()).isInstanceOf(Frame.Welcome.class);
    assertThat(((Frame.Verdicts) response.getLast()).items())
        .extracting(Verdict::is)
        .containsExactly(Verdict.Is.APPLIED);
    assertThat(response.stream().anyMatch(Frame.Mark.class::isInstance))
        .isEqualTo(can.contains("history"));
  }
}
