package dev.converge.node.http.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.http.Requests;
import dev.converge.node.http.Requests.Answer;
import dev.converge.node.http.Router;
import dev.converge.node.store.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes that a node has alone until another one comes. */
@Tag("integration")
class LateWritesTest {
  private static final String INCREMENT = "{'type':'gcounter','op':'increment'}";
  private static final String BATCH =
      "{'operations':[{'key':'b','type':'gcounter','op':'increment'},{'key':'b'}]}";
  private static final String SOON = "?write=all&timeout=50ms";
  private static final String LONGER = "?write=all&timeout=20s";

  private final Router router = new Router();

  @Test
  void aWriteThatMissedItsLevelStandsAndItsRepetitionWaitsForTheLevelAgain() throws Exception {
    try (Node one = new Node("n1", 2);
        Requests requests = new Requests(router)) {
      one.join(one);
      new StoreRoutes(one.store, new RequestMemory(System::nanoTime)).addTo(router);
      requests.call("POST", "/v1/data/gone", INCREMENT);

      for (int i = 0; i < 2; i++) {
        Answer late = call(requests, "POST", "/v1/data/k" + SOON, INCREMENT, "one");
        assertThat(late.status()).isEqualTo(503);
        assertThat(late.text())
            .contains("\"type\":\"/problems/level-not-reached\"", "\"stands\":true")
            .contains("the write is committed locally and will be replicated");
        assertThat(late.headers()).containsKey("Converge-Context").doesNotContainKey("Retry-After");
        Answer deletion = call(requests, "DELETE", "/v1/data/gone" + SOON, "", "two");
        assertThat(deletion.text()).contains("\"stands\":true");
        Answer batch = call(requests, "POST", "/v1/data" + SOON, BATCH, "three");
        assertThat(batch.status()).isEqualTo(200);
        assertThat(batch.body().at("/results/0/stands").booleanValue()).isTrue();
      }
      Answer accepted =
          call(requests, "POST", "/v1/data/k" + SOON + "&late=accept", INCREMENT, "one");
      assertThat(accepted.status()).isEqualTo(202);
      assertThat(accepted.text()).contains("\"value\":1,\"late\":true");
      assertThat(requests.call("POST", "/v1/data/k?late=no", INCREMENT).status()).isEqualTo(400);

      try (Node two = new Node("n2", 2).join(one)) {
        Answer reached = call(requests, "POST", "/v1/data/k" + LONGER, INCREMENT, "one");
        assertThat(reached.status()).isEqualTo(200);
        assertThat(reached.text()).endsWith("\"value\":1}");
        assertThat(call(requests, "DELETE", "/v1/data/gone" + LONGER, "", "two").status())
            .isEqualTo(204);
        Answer batch = call(requests, "POST", "/v1/data" + LONGER, BATCH, "three");
        assertThat(batch.body().at("/results/0/value").intValue()).isEqualTo(1);
        assertThat(batch.body().at("/results/1/status").intValue()).isEqualTo(400);
        assertThat(two.store.keys("", "", 10)).extracting(e -> e.key()).containsExactly("b", "k");
      }
      assertThat(requests.call("GET", "/v1/data/k", "").text()).contains("\"value\":1}");
      assertThat(call(requests, "POST", "/v1/data/k" + SOON, INCREMENT, "one").status())
          .as("that it was reached once is enough")
          .isEqualTo(200);
    }
  }

  private static Answer call(Requests requests, String method, String uri, String body, String key)
      throws Exception {
    return requests.call(method, uri, body, "Idempotency-Key", key, "Converge-Run", "this");
  }
}
