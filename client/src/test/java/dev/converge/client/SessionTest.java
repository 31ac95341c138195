package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a session has seen, with a node that merges it, and takes no more of it, as nodes do. */
class SessionTest {
  private static final int LONGEST_LINE = 8_192;
  private static final int MOST_TOKENS = 256;
  private static final int AT_ONCE = 150;

  /** As long as those of a client that has seen many keys. */
  private static final String TAIL = "-".repeat(300);

  private final FakeNode node = new FakeNode(this::merges);

  /** The first attempts wait for each other; one that timed out would never see its answer. */
  private final ConvergeClient client =
      ConvergeClient.builder()
          .nodes(List.of(node.url()))
          .attemptTimeout(Duration.ofSeconds(30))
          .build();

  private final AtomicInteger answers = new AtomicInteger();
  private final CountDownLatch allAreHere = new CountDownLatch(AT_ONCE);

  /** {token → the answers that it stands for}. */
  private final Map<String, Set<Integer>> meaning = new ConcurrentHashMap<>();

  private volatile Set<Integer> lastSeen = Set.of();

  SessionTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  /** Of the first requests none has seen another's answer. */
  private void merges(FakeNode at, HttpExchange exchange) throws Exception {
    allAreHere.countDown();
    allAreHere.await();
    List<String> lines = exchange.getRequestHeaders().getOrDefault("Converge-Context", List.of());
    Set<Integer> seen = new TreeSet<>();
    for (String token : String.join(",", lines).split(",", MOST_TOKENS)) {
      if (!token.isEmpty() && !meaning.containsKey(token)) {
        FakeNode.says(400, "{\"status\":400}").answer(at, exchange);
        return;
      }
      seen.addAll(meaning.getOrDefault(token, Set.of()));
    }
    if (lines.stream().anyMatch(line -> line.length() > LONGEST_LINE)) {
      FakeNode.says(431, "{\"status\":431}").answer(at, exchange);
      return;
    }
    lastSeen = Set.copyOf(seen);
    int answer = answers.incrementAndGet();
    seen.add(answer);
    // One part is about entities, the other about the store.
    meaning.put("e" + answer + TAIL, Set.copyOf(seen));
    meaning.put("s" + answer + TAIL, Set.of());
    FakeNode.says(
            200,
            "{\"state\":{\"value\":1}}",
            "Converge-Session",
            "e" + answer + TAIL + ",s" + answer + TAIL)
        .answer(at, exchange);
  }

  @Test
  void allThatWasSeenByCallsThatOvertookEachOtherIsSaidToTheNextNode() {
    List<CompletionStage<BigInteger>> calls = new ArrayList<>();
    for (int i = 0; i < AT_ONCE; i++) {
      calls.add(client.counter("c").increment(1));
    }
    calls.forEach(SessionTest::join);
    join(client.entities("counter").get("c", Read.SESSION));
    assertThat(lastSeen).containsAll(IntStream.rangeClosed(1, AT_ONCE).boxed().toList());
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
