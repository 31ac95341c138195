package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.SessionStatistics;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.memory.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A gateway whose entities answer when the test says so, with 1 MB for sessions. */
class OverloadedGatewayTest {
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Principal ANYBODY = Principal.anybody(Role.WRITE);

  private long now = 1_000_000;
  private final SimulatedGateway simulated =
      new SimulatedGateway(
          () -> now,
          new MemoryBudget(8_000_000),
          new ResponseLimits(Duration.ZERO, ResponseLimits.DEFAULT.size(), 1_000, SHORT, SHORT));

  private Principal caller = ANYBODY;

  private CompletableFuture<Frame> ask(@Nullable String session, Frame frame) {
    return simulated
        .gateway
        .respond(Optional.ofNullable(session), caller, FrameCodec.write(List.of(frame)))
        .thenApply(answer -> FrameCodec.read(answer, Limits.DEFAULT).get(0))
        .toCompletableFuture()
        .orTimeout(30, TimeUnit.SECONDS);
  }

  private Frame hello(String device, Filter want) {
    return ask(
            null,
            new Frame.Hello(
                1,
                1,
                device,
                "r",
                "test",
                Map.of("tags", 1),
                List.of(want),
                new TreeSet<>(),
                0,
                0,
                0,
                0))
        .join();
  }

  private String session(String device, Filter want) {
    return ((Frame.Welcome) hello(device, want)).sync();
  }

  private CompletableFuture<Frame> got(String session, @Nullable String from) {
    return ask(session, new Frame.Got(1, from, List.of(), 0));
  }

  private static Filter ids(String prefix, int count) {
    return Filter.of(
        "tags", IntStream.range(0, count).mapToObj(i -> prefix + i).toArray(String[]::new));
  }

  /** Has devices ask for more entities than the gateway reads at once. */
  private List<CompletableFuture<Frame>> flood() {
    List<CompletableFuture<Frame>> answers = new ArrayList<>();
    for (int device = 0; device < 125; device++) {
      String prefix = "flood-" + device + "-";
      IntStream.range(0, 8).forEach(i -> simulated.write(prefix + i));
    }
    for (int device = 0; device < 125; device++) {
      // On a slow machine, one caller's pages would be deferred before they fill the gateway.
      caller = new Principal("user-" + device, Role.WRITE, Scopes.ALL, Optional.empty());
      answers.add(got(session("d" + device, Filter.all("tags", "flood-" + device + "-")), null));
    }
    caller = ANYBODY;
    return answers;
  }

  @Test
  void aBusyGatewayAnswersWithoutStatesAndTheDeviceLosesNone() {
    List.of("a", "b", "c").forEach(id -> simulated.write("mine-" + id));
    String session = session("phone", Filter.all("tags", "mine-"));
    CompletableFuture<Void> entities = new CompletableFuture<>();
    AtomicInteger reads = new AtomicInteger();
    simulated.node.readGate =
        () -> {
          reads.incrementAndGet();
          return entities;
        };
    List<CompletableFuture<Frame>> others = flood();
    assertThat(reads).hasValueLessThan(125 * 8);

    Frame.Changes deferred = (Frame.Changes) got(session, null).join();
    assertThat(deferred.items()).isEmpty();
    assertThat(deferred.more()).isTrue();
    assertThat(others.get(others.size() - 1).join()).isInstanceOf(Frame.Changes.class);

    entities.complete(null);
    List<String> received = new ArrayList<>();
    for (Frame.Changes page = deferred; page.more(); ) {
      page = (Frame.Changes) got(session, page.from()).join();
      page.items().stream().map(EntityState::id).forEach(received::add);
    }
    assertThat(received).containsExactly("mine-a", "mine-b", "mine-c");
  }

  private CompletableFuture<Frame> write(String session, int batch, String id, int bytes) {
    JsonNode command = Json.object().put("command", "add").put("tag", "x".repeat(bytes));
    WriteItem item =
        new WriteItem(
            new WriteName("r", 1),
            "tags",
            id,
            command,
            "",
            List.of(),
            now,
            WriteItem.Corrected.STEADY,
            1,
            0,
            "");
    return ask(session, new Frame.Write(batch, now + 15_000, List.of(item)));
  }

  @Test
  void writesThatDoNotFitTheMemoryStayOnTheDeviceUntilThereIsRoom() {
    simulated.node.writeGate = new CompletableFuture<>();
    CompletableFuture<Frame> first = write(session("first", ids("a", 1)), 1, "a0", 100_000);
    String second = session("second", ids("b", 1));
    assertThat(write(second, 1, "b0", 100_000).join()).isInstanceOf(Frame.Slow.class);

    simulated.node.writeGate.complete(null);
    assertThat(first.join()).isInstanceOf(Frame.Verdicts.class);
    assertThat(simulated.node.journal()).hasSize(1);
    assertThat(write(second, 2, "b0", 100_000).join()).isInstanceOf(Frame.Verdicts.class);
    assertThat(simulated.node.journal()).hasSize(2);
  }

  @Test
  void aConfirmationThatMayHaveOvertakenItsVerdictIsRepeatedOnce() {
    String session = session("phone", ids("unchanged", 1));
    CompletableFuture<Frame> poll = ask(session, new Frame.Got(1, null, List.of(), 50_000));
    assertThat(write(session, 1, "other", 1).join()).isInstanceOf(Frame.Verdicts.class);
    Frame safe = new Frame.Verdicts(0, List.of(), List.of(new WriteName("r", 1)));
    assertThat(poll.join()).isEqualTo(safe);

    assertThat(got(session, null).join()).isEqualTo(safe);
    assertThat(got(session, null).join()).isInstanceOf(Frame.Changes.class);
  }

  @Test
  void aGatewayThatCannotReadAlthoughItIsIdleSendsTheDeviceElsewhere() {
    simulated.write("a");
    simulated.node.readGate =
        () -> CompletableFuture.failedFuture(new EntityUnavailableException("no database", null));
    assertThat(got(session("phone", Filter.all("tags", "")), null).join())
        .isInstanceOf(Frame.Problem.class);
  }

  @Test
  void sessionsAreBoundedInBytesAndOnlyThoseOfOfflineDevicesMakeRoom() {
    String first = session("first", ids("a", 2_500));
    Frame.Problem refusal = (Frame.Problem) hello("second", ids("b", 2_500));
    assertThat(refusal.code()).isEqualTo(Frame.Problem.OVERLOADED);
    assertThat(refusal.after()).isPositive();
    assertThat(hello("small", ids("c", 10))).isInstanceOf(Frame.Welcome.class);

    now += SessionStatistics.ONLINE_FOR + 1;
    assertThat(hello("second", ids("b", 2_500))).isInstanceOf(Frame.Welcome.class);
    assertThat(got(first, null).join()).isEqualTo(Sessions.UNKNOWN);
  }

  @Test
  void theLargestSessionEndsWhenSessionsOutgrowTheirMemory() {
    String small = session("small", ids("a", 1));
    String growing = session("growing", ids("b", 1));
    Sessions sessions = simulated.gateway.sessions();
    String place = SessionToken.EMPTY.text();
    sessions.all().stream()
        .filter(open -> open.id().equals(growing))
        .forEach(open ->
            open.state()
                .decided(
                    IntStream.rangeClosed(1, 5_000)
                        .mapToObj(n -> Verdict.applied(new WriteName("r", n), place))
                        .toList()));

    sessions.expire(now);
    assertThat(sessions.all()).extracting(OpenSession::id).containsExactly(small);
  }
}
