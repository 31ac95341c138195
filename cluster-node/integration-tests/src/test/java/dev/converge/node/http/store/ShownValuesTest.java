package dev.converge.node.http.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.ThreadMXBean;
import dev.converge.node.http.DocumentId;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Requests.Answer;
import dev.converge.node.http.Router;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What writes to large values answer, and what that takes. */
@Tag("integration")
class ShownValuesTest {
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final Router router = new Router();
  private final Requests requests = new Requests(router);
  private final ReplicatedStore store =
      new ReplicatedStore(
          "n1", () -> 1, new NodeClock(() -> 1_000), 3, StoreLimits.DEFAULT, Runnable::run);

  @BeforeEach
  void routes() {
    new StoreRoutes(store, new RequestMemory(System::nanoTime)).addTo(router);
  }

  @AfterEach
  void close() {
    requests.close();
  }

  /** Makes a set of {@code size} short strings, as a program in the node's own JVM does. */
  private void set(String key, int size) {
    for (int from = 0; from < size; from += 5_000) {
      List<Element> some =
          IntStream.range(from, Math.min(size, from + 5_000))
              .mapToObj(i -> Element.of(String.format(Locale.ROOT, "member-%06d", i)))
              .toList();
      store
          .update(
              Key.of(key, StoreType.ORSET),
              (set, writer) -> set.addAll(writer.replica(), some),
              Consistency.LOCAL)
          .toCompletableFuture()
          .join();
    }
  }

  private static String adds(String key, int count) {
    StringBuilder body = new StringBuilder("{'operations':[");
    for (int i = 0; i < count; i++) {
      body.append(i == 0 ? "" : ",").append("{'key':'").append(key);
      body.append("','type':'orset','op':'add','element':'new-").append(i).append("'}");
    }
    return body.append("]}").toString();
  }

  private long allocated() {
    return threads.getCurrentThreadAllocatedBytes();
  }

  @ParameterizedTest
  @ValueSource(ints = {10_000, 100_000})
  void aThousandAddsToALargeSetTakeMemoryForTheAddsAndNotForTheSet(int size) throws Exception {
    set("s", size);
    String body = adds("s", 1_000);
    long before = allocated();
    Answer answer = requests.call("POST", "/v1/data", body);
    long bytes = allocated() - before;
    assertThat(answer.text().length()).isLessThan(1_200_000);
    assertThat(bytes).as("what a set of %s took", size).isLessThan(150L << 20);
    JsonNode results = answer.body().get("results");
    assertThat(results).hasSize(1_000);
    assertThat(results.get(0).toString())
        .isEqualTo("{\"key\":\"s\",\"type\":\"orset\",\"valueOmitted\":true}");
    JsonNode last = results.get(999);
    if (size == 10_000) {
      assertThat(last.get("value")).hasSize(11_000);
    } else {
      assertThat(last.has("value")).isFalse();
    }
  }

  @Test
  void whoWantsNoBodyCostsNoValue() throws Exception {
    set("s", 50_000);
    String body = "{'type':'orset','op':'add','element':'x'}";
    requests.call("POST", "/v1/data/s", body, "Prefer", "return=minimal");
    long before = allocated();
    Answer answer = requests.call("POST", "/v1/data/s", body, "Prefer", "return=minimal");
    assertThat(allocated() - before).isLessThan(200_000);
    assertThat(answer.status()).isEqualTo(204);
    Answer withProblem =
        requests.call(
            "POST",
            "/v1/data",
            adds("s", 1).replace("]}", ",{'key':'s'}]}"),
            "Prefer",
            "return=minimal");
    assertThat(withProblem.body().at("/results/0").toString())
        .isEqualTo("{\"key\":\"s\",\"type\":\"orset\"}");
  }

  @Test
  void aSingleWriteAnswersWithAValueUpToTheLimitOfAnAnswer() throws Exception {
    set("short", 50_000);
    set("long", 70_000);
    String body = "{'type':'orset','op':'add','element':'x'}";
    assertThat(requests.call("POST", "/v1/data/short", body).body().get("value")).hasSize(50_001);
    assertThat(requests.call("POST", "/v1/data/long", body).text())
        .isEqualTo("{\"key\":\"long\",\"type\":\"orset\",\"valueOmitted\":true}");
    assertThat(requests.call("GET", "/v1/data/long", "").body().get("value")).hasSize(70_001);
  }

  @Test
  void whoFollowsALargeValueGetsItWhole() throws Exception {
    set("long", 70_000);
    SinkQueueWithCancel<ByteString> events = requests.events("/v1/data/long/changes");
    StringBuilder event = new StringBuilder();
    while (event.indexOf("\n\n") < 0) {
      event.append(Requests.next(events));
    }
    events.cancel();
    String document = requests.text("/v1/data/long");
    assertThat(event.toString().endsWith("\ndata: " + document + "\n\n")).isTrue();
    assertThat(event.indexOf("id: " + DocumentId.of(document.getBytes(UTF_8)))).isZero();
  }

  @Test
  void ofSeveralKeysEachShowsItsLastValueUnlessItIsGone() throws Exception {
    set("a", 20_000);
    set("b", 20_000);
    set("c", 20_000);
    String all = adds("a", 3) + adds("b", 3) + adds("c", 3);
    String body =
        all.replace("]}{'operations':[", ",").replace("]}", ",{'key':'b','delete':true}]}");
    JsonNode results = requests.call("POST", "/v1/data", body).body().get("results");
    assertThat(IntStream.range(0, 10).filter(i -> results.get(i).has("value")).boxed())
        .containsExactly(2, 8);
    assertThat(results.get(2).get("value")).hasSize(20_003);
    assertThat(results.get(9).get("deleted").booleanValue()).isTrue();
  }

  @Test
  void operationsOfABatchThatWaitForNoOtherNodeAreSavedTogether() throws Exception {
    CompletableFuture<Void> saved = new CompletableFuture<>();
    AtomicInteger updates = new AtomicInteger();
    DistributedData slow =
        (DistributedData)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DistributedData.class},
                (proxy, method, arguments) -> {
                  Object result = method.invoke(store, arguments);
                  if (!method.getName().equals("update")) {
                    return result;
                  }
                  if (updates.incrementAndGet() == 3) {
                    saved.complete(null);
                  }
                  return ((CompletionStage<?>) result).thenCombine(saved, (value, none) -> value);
                });
    Router others = new Router();
    new StoreRoutes(slow, new RequestMemory(System::nanoTime)).addTo(others);
    try (Requests toSlow = new Requests(others)) {
      JsonNode results = toSlow.call("POST", "/v1/data", adds("s", 3)).body().get("results");
      assertThat(IntStream.range(0, 3).map(i -> results.get(i).get("value").size()).boxed())
          .as("in their order")
          .containsExactly(1, 2, 3);
    }
  }

  @Test
  void eachResultOfAShortTextShowsItAsItWasThen() throws Exception {
    String insert = "{'key':'t','type':'text','op':'insert','index':0,'text':'x'}";
    assertThat(
            requests
                .call("POST", "/v1/data", "{'operations':[" + insert + "," + insert + "]}")
                .body()
                .findValuesAsText("value"))
        .containsExactly("x", "xx");
  }
}
