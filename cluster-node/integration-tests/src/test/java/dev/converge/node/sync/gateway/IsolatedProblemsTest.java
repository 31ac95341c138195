package dev.converge.node.sync.gateway;

import static dev.converge.node.sync.gateway.Caller.item;
import static dev.converge.node.sync.gateway.Caller.user;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Is;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Role;
import dev.converge.pekko.EntityUnavailableException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A problem with one entity or write affects only that one. */
class IsolatedProblemsTest {
  private static final Filter ALL = Filter.all("tags", "");

  private final SimulatedGateway server = new SimulatedGateway();
  private final Caller phone = new Caller(() -> server.gateway);

  private static List<String> items(Frame.Changes changes) {
    return changes.items().stream()
        .map(item -> item.id() + (item.problem() == null ? "" : " " + item.problem().code()))
        .toList();
  }

  @Test
  void aHelloIsGrantedTheAllowedPartAndToldTheRest() {
    List.of("north/a", "south/a").forEach(server::write);
    phone.who = user("ada", Role.WRITE, "tags:north/").withSubject(true);
    Frame.Welcome welcome = (Frame.Welcome) phone.hello(ALL, Filter.of("tags", "north/b", "x"));
    assertThat(welcome.user()).isEqualTo("ada");
    assertThat(welcome.want())
        .containsExactly(Filter.all("tags", "north/"), Filter.of("tags", "north/b"));
    assertThat(welcome.denied()).containsExactly(ALL, Filter.of("tags", "x"));
    assertThat(items(phone.changes(null, ALL, Filter.of("tags", "south/a"))))
        .containsExactly("south/a not-allowed", "north/a");
  }

  @Test
  void aReaderSyncsWhatIsAllowedAndGetsNothingElse() {
    List.of("north/a", "south/a").forEach(server::write);
    phone.can = Set.of();
    phone.who = user("ada", Role.WRITE, "tags:north/");
    phone.hello(ALL, Filter.of("tags", "south/a"));
    assertThat(phone.send(new Frame.Got(1, null, List.of(ALL, Filter.of("tags", "south/a")), 0)))
        .isCompletedWithValueMatching(answer ->
            answer.size() == 1 && items((Frame.Changes) answer.get(0)).equals(List.of("north/a")));
  }

  @Test
  void whatWasDeniedComesWhenTheScopeIsWidened() {
    List.of("north/a", "south/a").forEach(server::write);
    phone.who = user("ada", Role.WRITE, "tags:north/");
    phone.hello(ALL);
    String from = phone.changes(null).from();
    assertThat(phone.changes(from).items()).isEmpty();

    phone.who = user("ada", Role.WRITE, "tags");
    phone.hello(ALL);
    Frame.Changes again = phone.changes(from);
    assertThat(items(again)).contains("south/a");
    assertThat(phone.changes(again.from()).items()).isEmpty();
  }

  @Test
  void aForeignRoomOrReadDoesNotEndTheSession() {
    phone.who = user("ada", Role.WRITE, "tags:north/");
    phone.hello();
    List<Frame> answer =
        phone
            .send(
                new Frame.Presence("tags", "south/a", Json.text("here")),
                new Frame.Presence("tags", "north/" + "x".repeat(5_000), Json.text("here")),
                new Frame.Read(1, "tags", "south/a", false, null),
                new Frame.Got(2, null, List.of(), 0))
            .join();
    assertThat(answer.get(0)).isEqualTo(new Frame.Peers("tags", "south/a", List.of(), true));
    assertThat(answer.get(2).toString()).contains("not-allowed");
    assertThat(answer.get(3)).isInstanceOf(Frame.Changes.class);
  }

  @Test
  void aWriteThatWasAppliedIsNotCalledRefusedAfterTheScopeIsNarrowed() {
    phone.who = user("ada", Role.WRITE, "tags");
    phone.hello();
    Verdict first = phone.write(item(1, "south/a", "", 0)).get(0);

    phone.who = user("ada", Role.WRITE, "tags:north/");
    phone.hello();
    List<Verdict> verdicts =
        phone.write(
            item(1, "south/a", "", 1), item(2, "south/a", "", 1, 1), item(3, "north/a", "", 0));
    assertThat(verdicts.get(0)).isEqualTo(first);
    assertThat(verdicts)
        .extracting(Verdict::is)
        .containsExactly(Is.APPLIED, Is.REFUSED, Is.APPLIED);
    assertThat(verdicts.get(1).rule()).isEqualTo("not-allowed");
    assertThat(server.node.journal()).hasSize(2);
  }

  @Test
  void aVerdictDoesNotConfirmAGuessOfACommandOutsideTheScopes() {
    phone.who = user("ada", Role.WRITE, "tags");
    phone.hello();
    phone.write(item(1, "south/a", "", 0));
    WriteItem right = item(1, "south/a", "", 1);
    WriteItem wrong = right.withCommand(Json.object().put("command", "add").put("tag", "other"));

    Caller other = new Caller(() -> server.gateway);
    other.who = user("ben", Role.WRITE, "tags:north/");
    other.hello();
    assertThat(other.write(wrong)).isEqualTo(other.write(right));
    assertThat(other.write(right).get(0).place()).as("the place of another's write").isNull();

    phone.who = user("ada", Role.READ, "tags");
    phone.session = null;
    phone.hello();
    assertThat(phone.write(wrong).get(0).is()).isEqualTo(Is.RENAMED);
  }

  @Test
  void aReaderGetsStatesAndItsWritesAreRefused() {
    server.write("a");
    phone.who = user("ada", Role.READ, "tags");
    phone.hello(ALL);
    assertThat(phone.write(item(1, "a", "", 0)).get(0).rule()).isEqualTo("not-allowed");
    assertThat(items(phone.changes(null))).containsExactly("a");
    assertThat(server.node.journal()).hasSize(1);
  }

  @Test
  void entitiesThatCannotBeLoadedOrHaveNoTypeAreNamedAndTheOthersCome() {
    List.of("a", "b", "c").forEach(server::write);
    Deque<CompletableFuture<Void>> reads =
        new ArrayDeque<>(
            List.of(
                CompletableFuture.failedFuture(new EntityUnavailableException("too large", null)),
                CompletableFuture.failedFuture(new IllegalStateException("cannot be encoded")),
                CompletableFuture.allOf()));
    server.node.readGate = reads::remove;
    phone.hello(ALL, Filter.of("boat", "x"));
    assertThat(items(phone.changes(null, Filter.of("boat", "x"))))
        .containsExactly("x unknown-type", "a unavailable", "b unavailable", "c");
  }

  @Test
  void aGatewayThatCanReadNothingSendsTheDeviceElsewhere() {
    IntStream.range(0, 10).forEach(i -> server.write("e" + i));
    server.node.readGate =
        () -> CompletableFuture.failedFuture(new EntityUnavailableException("no database", null));
    phone.hello(ALL);
    assertThat(phone.ask(new Frame.Got(1, null, List.of(), 0))).isInstanceOf(Frame.Problem.class);
  }

  @Test
  void aWriteRunsOnTheLastEarlierOneThatCameToSomething() {
    phone.hello();
    List<Verdict> verdicts =
        phone.write(
            item(1, "a", "", 0),
            item(2, "a", "", 0, 1).withCommand(Json.object().put("command", "nothing")),
            item(3, "a", "", 0, 2).withCommand(Json.object().put("command", "add")),
            item(4, "a", "", 0, 3));
    assertThat(verdicts)
        .extracting(Verdict::rule)
        .containsExactly(null, "no-effect", "command", null);
    List<SimulatedNode.Row> rows = server.node.journal();
    assertThat(rows.get(1).event().context().contains(rows.get(0).event().dot())).isTrue();
  }

  @Test
  void aNewHelloKeepsTheSessionAndEndsItsWaitingPoll() {
    phone.hello(Filter.of("tags", "a"));
    String session = phone.session;
    CompletableFuture<List<Frame>> poll = phone.send(new Frame.Got(1, null, List.of(), 50_000));
    assertThat(poll).isNotDone();
    phone.hello(Filter.of("tags", "a", "b"));
    assertThat(phone.session).isEqualTo(session);
    assertThat(poll).isCompleted();
    server.write("b");
    assertThat(phone.changes(null).items()).extracting(EntityState::id).containsExactly("b");
  }

  @Test
  void theAnswerToALateBatchTellsTheClustersTime() {
    phone.hello();
    List<Frame> answer = phone.send(new Frame.Write(1, 5, List.of(item(1, "a", "", 0)))).join();
    assertThat(((Frame.Mark) answer.get(0)).now()).isEqualTo(server.node.now());
    assertThat(((Frame.Verdicts) answer.get(1)).items().get(0).rule()).isEqualTo("late-batch");
  }
}
