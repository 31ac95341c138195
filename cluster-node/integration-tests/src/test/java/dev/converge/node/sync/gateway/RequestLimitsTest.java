package dev.converge.node.sync.gateway;

import static dev.converge.node.sync.gateway.Caller.item;
import static dev.converge.node.sync.gateway.Caller.user;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Role;
import dev.converge.replica.memory.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Messages within the limit on their size that would cause unbounded work. */
class RequestLimitsTest {
  private final SimulatedGateway server = new SimulatedGateway(new MemoryBudget(8_000_000));
  private final Caller phone = new Caller(() -> server.gateway);

  private static String problem(List<Frame> answer) {
    return ((Frame.Problem) answer.get(answer.size() - 1)).code();
  }

  private static Frame[] reads(int count) {
    return Collections.nCopies(count, new Frame.Read(1, "tags", "a", false, null))
        .toArray(Frame[]::new);
  }

  @Test
  void framesAndTheBytesOfTheirAnswerAreBounded() {
    phone.hello();
    phone.write(
        item(1, "a", "", 0)
            .withCommand(Json.object().put("command", "add").put("tag", "x".repeat(500_000))));
    assertThat(phone.send(reads(Gateway.MOST_FRAMES + 1)).join()).hasSize(1);
    byte[] answer =
        server
            .gateway
            .respond(
                Optional.ofNullable(phone.session),
                phone.who,
                FrameCodec.write(List.of(reads(Gateway.MOST_FRAMES))))
            .toCompletableFuture()
            .join();
    assertThat(answer.length).isLessThan(5 << 20);
    assertThat(Json.read(answer).findValuesAsText("code")).containsExactly("too-large");
  }

  @Test
  void onlyAsManyMessagesWithSeveralReadsWaitAsFitTheMemory() {
    phone.hello();
    CompletableFuture<Void> slowEntity = new CompletableFuture<>();
    server.node.readGate = () -> slowEntity;

    var sent = IntStream.range(0, 1_000).mapToObj(i -> phone.send(reads(31))).toList();
    var single = phone.send(reads(1));

    assertThat(sent.stream().filter(answer -> !answer.isDone()).count()).isBetween(1L, 100L);
    assertThat(sent.get(999).join())
        .hasSize(31)
        .extracting(answer -> requireNonNull(((Frame.Answer) answer).problem()).code())
        .containsOnly(Frame.Problem.OVERLOADED);
    slowEntity.complete(null);
    assertThat(((Frame.Answer) single.join().get(0)).problem()).isNull();
  }

  @Test
  void statesThatAreTooLargeToReadTogetherAllArrive() {
    phone.hello(Filter.all("tags", ""));
    List<String> ids = IntStream.range(10, 30).mapToObj(i -> "n" + i).toList();
    for (int i = 0; i < ids.size(); i++) {
      String tag = "x".repeat(i < 10 ? 1 : 400_000);
      phone.write(
          item(i + 1, ids.get(i), "", 0)
              .withCommand(Json.object().put("command", "add").put("tag", tag)));
    }
    List<String> received = new ArrayList<>();
    Frame.Changes page = null;
    do {
      page = phone.changes(page == null ? null : page.from());
      page.items().forEach(state -> received.add(state.id()));
    } while (page.more());
    assertThat(received).isEqualTo(ids);
  }

  @Test
  void aSessionKeepsOnlyItsNewestPolls() {
    phone.hello(Filter.of("tags", "a"));
    String from = phone.changes(null).from();
    var polls =
        IntStream.range(0, 10)
            .mapToObj(ask -> phone.send(new Frame.Got(ask, from, List.of(), 50_000)))
            .toList();
    assertThat(polls.subList(0, 6)).allMatch(CompletableFuture::isDone);
    assertThat(polls.subList(6, 10)).noneMatch(CompletableFuture::isDone);
    server.gateway.close();
  }

  @Test
  void prefixesAreBounded() {
    Filter[] many =
        IntStream.rangeClosed(0, Gateway.MOST_PREFIXES)
            .mapToObj(i -> Filter.all("tags", "p" + i))
            .toArray(Filter[]::new);
    assertThat(problem(phone.send(phone.helloFrame(many)).join())).isEqualTo("too-large");
  }

  @Test
  void aWriteOnTopOfTooManyRunsIsRefusedAlone() {
    phone.hello();
    WriteItem plain = item(1, "a", "", 0);
    List<WriteName> runs =
        LongStream.range(0, 10_000).mapToObj(run -> new WriteName("r" + run, 1)).toList();
    WriteItem heavy =
        new WriteItem(
            plain.name(), "tags", "a", plain.command(), "", runs, 0, plain.how(), 1, 0, "");
    assertThat(phone.write(heavy, item(2, "b", "", 0)))
        .extracting(Verdict::rule)
        .containsExactly("too-large", null);
  }

  @Test
  void writesThatNameEachOtherInACycleAreDecided() {
    SimulatedGateway impatient = new SimulatedGateway(server.node);
    Caller caller = new Caller(() -> impatient.gateway);
    caller.hello();
    List<Verdict> verdicts =
        assertTimeoutPreemptively(
            Duration.ofSeconds(10),
            () ->
                caller.write(
                    invalid(1, 9, 2), invalid(2, 2, 3), invalid(3, 3, 1), item(4, "a", "", 0, 2)));
    assertThat(verdicts)
        .extracting(Verdict::rule)
        .containsExactly("command", "command", "command", "own");
  }

  /** Returns an invalid write on top of one that is never sent and one of its own run. */
  private static WriteItem invalid(long number, long neverSent, long other) {
    WriteItem plain = item(number, "a", "", 0);
    List<WriteName> own = List.of(new WriteName("x", neverSent), new WriteName("r", other));
    JsonNode command = Json.object().put("command", "add");
    return new WriteItem(plain.name(), "tags", "a", command, "", own, 0, plain.how(), 1, 0, "");
  }

  @Test
  void aCallerCannotUseUpTheQuotaOfAnotherCallersDevice() {
    SimulatedGateway limited =
        new SimulatedGateway(new EdgeConfig(true, 500, 256 << 10, 10, 1, 0, List.of()));
    Caller reader = new Caller(() -> limited.gateway);
    reader.who = user("ben", Role.READ, "tags");
    reader.hello();
    assertThat(reader.write(item(1, "a", "", 0), item(2, "b", "", 0)))
        .extracting(Verdict::rule)
        .containsExactly("not-allowed", "too-many");

    Caller owner = new Caller(() -> limited.gateway);
    owner.who = user("ada", Role.WRITE, "tags");
    owner.hello();
    assertThat(owner.write(item(1, "a", "", 0), item(2, "b", "", 0)))
        .extracting(Verdict::rule)
        .containsExactly(null, "too-many");
  }

  @Test
  void aPresenceStateThatOthersCouldNotReadIsRefused() {
    phone.hello();
    JsonNode state = Json.array();
    for (int depth = 1; depth <= Frame.Presence.MAX_DEPTH; depth++) {
      state = Json.array().add(state);
    }
    assertThat(problem(phone.send(new Frame.Presence("tags", "a", state)).join()))
        .isEqualTo("too-large");
  }

  @Test
  void oneCallersSessionsDoNotKeepOthersOutOrEndTheirs() {
    phone.who = user("ada", Role.WRITE, "tags");
    phone.hello();
    Caller greedy = new Caller(() -> server.gateway);
    greedy.who = user("ben", Role.WRITE, "tags");
    do {
      greedy.session = null;
    } while (greedy.hello() instanceof Frame.Welcome);

    assertThat(phone.changes(null).items()).isEmpty();
    Caller late = new Caller(() -> server.gateway);
    late.who = user("cleo", Role.WRITE, "tags");
    assertThat(late.hello()).isInstanceOf(Frame.Welcome.class);
  }
}
