package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Sales of one unit each at all nodes, from an escrow that has enough. */
final class SalesLoad {
  private static final String PATH = "/v1/entities/escrow/tea?timeout=2s";

  private final Callers callers;
  private final AtomicInteger numbers = new AtomicInteger();
  private final AtomicInteger acknowledged = new AtomicInteger();

  /** The node of each sale whose outcome is unknown, by idempotency key. */
  private final Map<String, String> unknown = new ConcurrentHashMap<>();

  SalesLoad(Callers callers) {
    this.callers = callers;
    JsonHttp first = callers.http(callers.group.names().getFirst());
    Map<String, Object> add = Map.of("command", "add", "amount", 100_000);
    callers.group.await(
        "the stock", AccountLoad.LIMIT, () -> first.postOnce(PATH, add, "stock").status() == 200);
    callers.write(300, (node, _) -> sell(node, "sale-" + numbers.incrementAndGet()));
  }

  private void sell(String node, String key) {
    boolean isFirst = unknown.put(key, node) == null;
    JsonHttp.Answer response =
        callers.http(node).postOnce(PATH, Map.of("command", "take", "amount", 1), key);
    if (response.status() == 200) {
      acknowledged.incrementAndGet();
      unknown.remove(key);
    } else if (isFirst && response.body().path("writeOutcome").asText().equals("not-done")) {
      unknown.remove(key);
    }
  }

  int sales() {
    return acknowledged.get();
  }

  /** Settles the unknown outcomes, so that none can stand in for a missing sale, and counts. */
  void check() {
    System.out.printf("%s sales, %s with an unknown outcome%n", sales(), unknown.size());
    callers.group.await(
        "the outcomes of all sales",
        AccountLoad.LIMIT,
        () -> {
          Map.copyOf(unknown).forEach((key, node) -> sell(node, key));
          return unknown.isEmpty();
        });
    for (String node : callers.group.names()) {
      JsonHttp http = callers.http(node);
      callers.group.await(
          sales() + " sales at " + node,
          AccountLoad.LIMIT,
          () -> http.get(PATH).body().at("/state/sold").asInt() >= sales());
      JsonNode state = http.get(PATH).expectSuccess().body().path("state");
      assertThat(state.path("sold").asInt()).as("%s at %s", state, node).isEqualTo(sales());
      assertThat(state.path("oversold").asInt()).as("%s at %s", state, node).isZero();
    }
  }
}
