package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.converge.client.StoreClient.Operation;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls against nodes that do one thing wrong each. */
class CallsTest {
  private static final String NOT_DONE =
      "{\"status\":503,\"type\":\"/problems/unavailable\",\"writeOutcome\":\"not-done\"}";

  private final FakeNode first = new FakeNode(FakeNode.shows(1));
  private final FakeNode second = new FakeNode(FakeNode.shows(2));
  private final ConvergeClient client = client(Duration.ofSeconds(20), Duration.ofSeconds(5));

  CallsTest() throws IOException {
    first.isLive = true;
    second.isLive = true;
  }

  private ConvergeClient client(Duration limit, Duration attempt) {
    return ConvergeClient.builder()
        .nodes(List.of(first.url(), second.url()))
        .timeout(limit)
        .attemptTimeout(attempt)
        .build();
  }

  @AfterEach
  void close() {
    client.close();
    first.close();
    second.close();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  private static @Nullable Throwable failure(CompletionStage<?> stage) {
    return catchThrowable(() -> join(stage)).getCause();
  }

  private static long writes(FakeNode node) {
    return node.asked.stream().filter(it -> it.startsWith("POST")).count();
  }

  @Test
  void anOperationWhoseAnswerIsLostStaysWithItsNodeWhileOtherCallsMoveOn() {
    join(client.store().get("k"));
    CountDownLatch moved = new CountDownLatch(1);
    AtomicInteger operations = new AtomicInteger();
    first.script =
        (node, exchange) -> {
          if (exchange.getRequestMethod().equals("POST") && operations.incrementAndGet() > 1) {
            FakeNode.shows(1).answer(node, exchange);
          } else if (exchange.getRequestMethod().equals("POST")) {
            moved.await();
          }
        };
    CompletionStage<BigInteger> lost = client.store().increment("k", 1);
    assertThat(join(client.store().get("k")).orElseThrow().value().asInt()).isEqualTo(2);
    moved.countDown();
    assertThat(join(lost)).isEqualTo(BigInteger.ONE);
    assertThat(writes(first)).isEqualTo(2);
    assertThat(writes(second)).isZero();
  }

  @Test
  void anOperationThatANodeMayHaveDoneBeforeItStartedAgainIsNotDoneOnceMore() {
    join(client.store().get("k"));
    first.script =
        (node, exchange) -> {
          node.run = "run-2";
          node.script = FakeNode.shows(1);
        };
    assertThat(failure(client.store().increment("k", 1)))
        .isInstanceOf(OutcomeUnknownException.class)
        .isInstanceOf(NoAnswerException.class)
        .hasMessageContaining("the outcome is unknown");
    assertThat(writes(second)).isZero();
  }

  @Test
  void anOperationWithoutARunHasOnlyAKeyThatItsCallerGave() {
    first.run = "";
    List<String> keys = new CopyOnWriteArrayList<>();
    first.script =
        (node, exchange) -> {
          if (exchange.getRequestMethod().equals("POST")) {
            keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
          }
          FakeNode.shows(1).answer(node, exchange);
        };
    StoreClient store = client(Duration.ofSeconds(20), Duration.ofSeconds(20)).store();
    join(store.increment("k", 1));
    join(
        store.update("k", StoreClient.Operation.of("gcounter", "increment"), Write.LOCAL.key("a")));
    assertThat(keys).containsExactly(null, "a");
  }

  /** A node that does not name its run cannot be asked again. */
  @Test
  void aFirstOperationThatCouldNotBeRepeatedHasAllTheTimeForItsAnswer() {
    first.run = "";
    CountDownLatch overdue = new CountDownLatch(1);
    first.script =
        (node, exchange) -> {
          overdue.await();
          FakeNode.shows(1).answer(node, exchange);
        };
    ConvergeClient hasty = client(Duration.ofSeconds(20), Duration.ofMillis(300));
    CompletionStage<BigInteger> operation = hasty.store().increment("k", 1);
    assertThat(join(hasty.store().get("k")).orElseThrow().value().asInt()).isEqualTo(2);
    overdue.countDown();
    assertThat(join(operation)).isEqualTo(BigInteger.ONE);
    assertThat(writes(first)).isEqualTo(1);
  }

  @Test
  void anOperationToANodeThatIsGoneForGoodEndsAsUnknown() {
    // Only the call that must fail has the short limit.
    ConvergeClient hasty = client.within(Duration.ofSeconds(1));
    join(client.store().get("k"));
    first.script = (node, exchange) -> node.close();
    assertThat(failure(hasty.store().increment("k", 1)))
        .isInstanceOf(OutcomeUnknownException.class);
    assertThat(writes(second)).isZero();
    assertThat(join(client.store().increment("k", 1))).isEqualTo(BigInteger.TWO);
  }

  @Test
  void aCommandWhoseAnswerIsLostIsSentToAnotherNodeUnderItsKey() {
    List<String> keys = new ArrayList<>();
    first.script =
        (node, exchange) -> keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
    second.script =
        (node, exchange) -> {
          keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
          FakeNode.shows(2).answer(node, exchange);
        };
    assertThat(join(client.counter("c").increment(1))).isEqualTo(BigInteger.TWO);
    assertThat(keys).hasSize(2).allMatch(keys.get(0)::equals);
  }

  @Test
  void aNodeThatHangsIsLeftForAnotherAndNotAskedFirstAgain() {
    first.script = FakeNode.HANGS;
    ConvergeClient hasty = client(Duration.ofSeconds(20), Duration.ofMillis(300));
    assertThat(join(hasty.store().get("k"))).isPresent();
    assertThat(join(hasty.counter("c").increment(1))).isEqualTo(BigInteger.TWO);
    assertThat(first.asked).hasSize(1);
  }

  @Test
  void aNodeThatHangsWithinItsAnswerIsLeftToo() {
    first.script =
        (node, exchange) -> {
          exchange.sendResponseHeaders(200, 100);
          exchange.getResponseBody().flush();
          FakeNode.HANGS.answer(node, exchange);
        };
    ConvergeClient hasty = client(Duration.ofSeconds(20), Duration.ofMillis(300));
    assertThat(join(hasty.store().get("k")).orElseThrow().value().asInt()).isEqualTo(2);
  }

  @Test
  void callsThatFailOverTogetherMeetAtTheNodeThatAnswers() {
    first.script = FakeNode.LOSES;
    List<CompletionStage<?>> calls = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      calls.add(client.store().get("k"));
    }
    calls.forEach(CallsTest::join);
    int before = first.asked.size();
    join(client.store().get("k"));
    assertThat(first.asked).hasSize(before);
  }

  @Test
  void aNodeThatWantsToBeLeftAloneIs() {
    FakeNode.Script busy = FakeNode.says(429, "{\"status\":429}", "Retry-After", "1");
    first.script = busy;
    second.script =
        (node, exchange) -> {
          busy.answer(node, exchange);
          node.script = FakeNode.shows(2);
          first.script = FakeNode.shows(1);
        };
    join(client.store().increment("k", 1));
    assertThat(first.asked.size() + second.asked.size()).isEqualTo(3);
  }

  @Test
  void callsThatGetNoAnswerShareABudgetOfRepetitions() {
    first.script = FakeNode.says(503, "{\"status\":503}");
    second.script = first.script;
    Duration limit = Duration.ofSeconds(3);
    ConvergeClient hasty = client(limit, Duration.ofSeconds(5));
    long begin = System.nanoTime();
    List<CompletionStage<?>> calls = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      calls.add(hasty.store().get("k"));
    }
    calls.forEach(CallsTest::failure);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin) + 1;
    assertThat(first.asked.size() + second.asked.size())
        .isLessThanOrEqualTo((int) (400 + 1_000 + 100 * seconds));
  }

  @Test
  void whatASessionReadsOfTheStoreCanBeAllThatAnyNodeHas() {
    join(client.store().get("k", Read.ALL));
    assertThat(first.asked).containsExactly("GET /v1/data/k?read=all");
  }

  @Test
  void aSessionWhoseWritesWereLostFailsOnceAndThenStartsAgain() {
    FakeNode.Script shows =
        FakeNode.says(200, "{\"state\":{\"value\":1}}", "Converge-Context", "seen");
    FakeNode.Script gone = FakeNode.says(410, "{\"status\":410,\"type\":\"/problems/gone\"}");
    first.script =
        (node, exchange) ->
            (exchange.getRequestHeaders().containsKey("Converge-Context") ? gone : shows)
                .answer(node, exchange);
    join(client.counter("c").increment(1));

    assertThat(failure(client.counter("c").increment(1)))
        .isInstanceOfSatisfying(
            ProblemException.class, it -> assertThat(it.status()).isEqualTo(410));
    join(client.counter("c").increment(1));
    assertThat(first.asked).hasSize(3);
  }

  @Test
  void aBatchOfCommandsMovesOnAndSaysOfEachWhatItHasComeTo() {
    first.script = FakeNode.LOSES;
    second.script =
        FakeNode.says(
            200,
            "{\"results\":[{\"id\":\"a\",\"type\":\"cart\",\"state\":{},\"context\":\"t\"},"
                + "{\"type\":\"/problems/refused\",\"status\":422,\"detail\":\"closed\"}]}");
    List<BatchResult> results =
        join(
            client
                .entities("cart")
                .batch(
                    List.of(
                        new Queued("a", Command.of("checkout")),
                        new Queued("b", Command.of("checkout"), "mine"))));
    assertThat(results).hasSize(2);
    assertThat(results.get(0).entity().orElseThrow().context()).isEqualTo("t");
    assertThat(results.get(1).problem().orElseThrow().status()).isEqualTo(422);
  }

  /**
   * As a node does that lacks what the session has seen, until the time is over that it is given.
   */
  @Test
  void aCommandThatNoNodeCanTakeYetHasNoUnknownOutcome() {
    FakeNode.Script shows =
        FakeNode.says(200, "{\"state\":{\"value\":1}}", "Converge-Context", "seen");
    FakeNode.Script waits =
        (node, exchange) -> {
          Matcher time =
              Pattern.compile("timeout=(\\d+)ms").matcher(exchange.getRequestURI().getQuery());
          Thread.sleep(time.find() ? Long.parseLong(time.group(1)) : 5_000);
          FakeNode.says(503, NOT_DONE).answer(node, exchange);
        };
    first.script = shows;
    try (ConvergeClient patient = client(Duration.ofSeconds(3), Duration.ofSeconds(1))) {
      join(patient.counter("c").increment(1));
      first.script = waits;
      second.script = waits;
      assertThat(failure(patient.counter("c").increment(1))).isInstanceOf(ProblemException.class);
    }
  }

  @Test
  void aReadWhoseLastAttemptIsCutShortReportsTheEarlierProblem() {
    first.script = FakeNode.says(503, "{\"status\":503}");
    second.script = FakeNode.HANGS;
    try (ConvergeClient hasty = client(Duration.ofSeconds(2), Duration.ofSeconds(10))) {
      assertThat(failure(hasty.counter("c").get())).isInstanceOf(ProblemException.class);
    }
  }

  @Test
  void whoeverCancelsACallEndsItsAttempts() throws InterruptedException {
    first.script = FakeNode.says(503, "{\"status\":503}");
    second.script = first.script;
    CompletionStage<BigInteger> call = client.counter("c").increment(1);
    second.awaitAsked();
    call.toCompletableFuture().cancel(true);
    CompletionStage<BigInteger> control = client.within(Duration.ofSeconds(2)).counter("d").get();
    assertThat(failure(control)).isInstanceOf(ProblemException.class);
    long of = second.asked.stream().filter(it -> it.startsWith("POST")).count();
    assertThat(of).isLessThanOrEqualTo(2);
  }

  @Test
  void closingEndsCallsAndSaysWhatIsUnknown() throws InterruptedException {
    first.script = FakeNode.HANGS;
    CompletionStage<BigInteger> call = client.store().increment("k", 1);
    first.awaitAsked();
    client.close();
    assertThat(failure(call)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(failure(client.store().increment("k", 1)))
        .isExactlyInstanceOf(NoAnswerException.class);
  }

  @Test
  void aProblemSaysItsTypeAndWhetherTheWriteStands() {
    first.script =
        FakeNode.says(
            503, "{\"status\":503,\"type\":\"/problems/level-not-reached\",\"stands\":true}");
    assertThat(failure(client.store().increment("k", 1)))
        .isInstanceOfSatisfying(
            ProblemException.class,
            problem -> {
              assertThat(problem.type()).isEqualTo("/problems/level-not-reached");
              assertThat(problem.stands()).isTrue();
            });
    assertThat(first.asked).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          503 | {"status":503,"type":"/problems/no-answer","writeOutcome":"unknown"}
          503 | {"status":503,"type":"/problems/unavailable"}
          500 | {"status":500,"type":"/problems/internal"}
          500 | <html>a proxy's page</html>
          200 | {"state":
          """)
  void aResponseThatProvesNothingLeavesTheOutcomeUnknownWhateverFollows(int status, String body) {
    List<String> keys = new CopyOnWriteArrayList<>();
    first.script =
        (node, exchange) -> {
          keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
          node.script = second.script;
          FakeNode.says(status, body).answer(node, exchange);
        };
    second.script = FakeNode.says(401, "{\"status\":401}");
    assertThat(failure(client.counter("c").increment(1)))
        .isInstanceOfSatisfying(
            OutcomeUnknownException.class,
            it -> assertThat(keys).containsExactly(it.idempotencyKey()));
  }

  @Test
  void aFinalRefusalSettlesAnAttemptThatHasEndedButNotOneWithoutAResponse() {
    FakeNode.Script refuses = FakeNode.says(422, "{\"status\":422,\"final\":true}");
    first.script = FakeNode.says(503, "{\"status\":503,\"type\":\"/problems/no-answer\"}");
    second.script = refuses;
    assertThat(failure(client.counter("c").increment(1))).isInstanceOf(ProblemException.class);
    first.script = FakeNode.LOSES;
    try (ConvergeClient other = client(Duration.ofSeconds(20), Duration.ofSeconds(5))) {
      assertThat(failure(other.counter("c").increment(1)))
          .isInstanceOf(OutcomeUnknownException.class);
    }
  }

  @Test
  void theRetryOfAStoreWriteGoesOnlyToTheProcessThatMayHaveExecutedIt() {
    first.script = FakeNode.LOSES;
    Operation add = Operation.of("gcounter", "increment");
    ConvergeClient hasty = client.within(Duration.ofSeconds(1));
    var unknown = (OutcomeUnknownException) failure(hasty.store().update("k", add, Write.LOCAL));
    Write again = Write.LOCAL.key(unknown.idempotencyKey());
    first.script = FakeNode.shows(1);
    first.run = "run-2";
    assertThat(failure(client.store().update("k", add, again)))
        .isInstanceOf(OutcomeUnknownException.class);
    first.run = "run-1";
    assertThat(join(client.store().update("k", add, again)).value().asInt()).isEqualTo(1);
    assertThat(writes(second)).isZero();
  }

  @Test
  void aCommandThatFailsInABulkRetryMayHaveRunInTheLostAttempt() {
    first.script = FakeNode.LOSES;
    second.script = FakeNode.says(200, "{\"results\":[" + NOT_DONE + "]}");
    List<Queued> commands = List.of(new Queued("c", Command.of("increment"), null));
    ProblemException problem =
        join(client.entities("counter").batch(commands, Write.LOCAL.key("b")))
            .get(0)
            .problem()
            .orElseThrow();
    assertThat(problem.isOutcomeUnknown()).isTrue();
    assertThat(problem.type()).isEqualTo("/problems/no-answer");
    assertThat(problem.idempotencyKey()).contains("b/0");
  }

  @Test
  void aLongAttemptAsksForNoLongerTimeoutThanNodesAccept() {
    try (ConvergeClient patient = client(Duration.ofMinutes(5), Duration.ofMinutes(2))) {
      join(patient.newSession().counter("c").increment(1));
    }
    assertThat(first.asked).singleElement().asString().endsWith("?timeout=60000ms");
  }

  @Test
  void idsThatMeanAnotherPathAreRefusedAtOnce() {
    assertThatThrownBy(() -> client.store().get(".."))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'..'");
  }

  @Test
  void nobodyThereIsNoUnknownOutcome() {
    ConvergeClient nobody =
        ConvergeClient.builder()
            .nodes(List.of(URI.create("http://127.0.0.1:1")))
            .timeout(Duration.ofMillis(300))
            .build();
    assertThat(failure(nobody.store().increment("k", 1)))
        .isExactlyInstanceOf(NoAnswerException.class);
  }
}
