package dev.converge.multinode.bank;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** Follows the feed in small pages, each of which must consist of whole batches. */
final class Auditor {
  private final Random random;
  private final Set<String> batches = new HashSet<>();
  private final Map<String, Long> balances = new TreeMap<>();

  /** The replica whose execution of a transfer counts, by the transfer's debit. */
  private final Map<Long, String> origins = new HashMap<>();

  private final List<String> wrongPages = new ArrayList<>();
  private String cursor = "start";
  private int duplicates;
  private int pages;

  Auditor(Random random) {
    this.random = random;
  }

  /** Reads what is final at a node, and compares the balances unless a page was wrong. */
  void follow(JsonHttp node, Map<String, Long> expected) {
    for (boolean isAtEnd = false; !isAtEnd && wrongPages.isEmpty(); ) {
      JsonNode page = nextPage(node);
      try {
        audit(page);
      } catch (AssertionError e) {
        wrongPages.add(String.valueOf(e.getMessage())); // it must not count as "not yet"
      }
      isAtEnd = page.path("end").asBoolean();
    }
    if (wrongPages.isEmpty()) {
      Books.assertEqual("the feed", balances, expected);
    }
  }

  void assertNoWrongPage() {
    assertThat(wrongPages).isEmpty();
  }

  private void audit(JsonNode page) {
    Map<String, List<JsonNode>> byBatch = new HashMap<>();
    for (JsonNode entry : page.path("events")) {
      assertThat(entry.has("batch")).as("%s is in a batch", entry).isTrue();
      byBatch.computeIfAbsent(entry.path("batch").asText(), it -> new ArrayList<>()).add(entry);
    }
    byBatch.forEach(this::book);
    cursor = page.path("next").asText();
    pages++;
  }

  private JsonNode nextPage(JsonHttp node) {
    String query =
        "?limit=" + (1 + random.nextInt(40)) + "&from=" + URLEncoder.encode(cursor, UTF_8);
    return node.get("/v1/feed" + query).expectSuccess().body();
  }

  private void book(String batch, List<JsonNode> parts) {
    assertThat(batches.add(batch)).as("%s is on one page", batch).isTrue();
    boolean counts = parts.get(0).path("hasEffect").asBoolean();
    assertThat(parts)
        .allMatch(it -> it.path("hasEffect").asBoolean() == counts, "all or none count");
    long debit = -parts.stream().mapToLong(Auditor::change).min().orElseThrow();
    boolean isDeposit = Books.sum(balances) < Books.TOTAL;
    if (!isDeposit) {
      assertThat(parts.stream().mapToLong(Auditor::change).sum())
          .as("the sum of %s", parts)
          .isZero();
    }
    if (!counts) {
      duplicates++;
      return;
    }
    parts.forEach(it -> balances.merge(it.path("id").asText(), change(it), Long::sum));
    if (!isDeposit) {
      String earlier = origins.put(debit, batch.substring(batch.indexOf('@') + 1));
      assertThat(earlier).as("an earlier execution of %s", parts).isNull();
    }
  }

  private static long change(JsonNode entry) {
    long by = entry.at("/event/by").asLong();
    return entry.at("/event/event").asText().equals("decremented") ? -by : by;
  }

  /** Returns the number of transfers that count. */
  int transfers() {
    return origins.size();
  }

  String originOf(Transfer transfer) {
    return Objects.requireNonNull(origins.get(Transfer.debitOf(transfer.number())));
  }

  /** Returns the replicas that have written so far. */
  Set<String> replicas() {
    return Set.copyOf(origins.values());
  }

  int duplicates() {
    return duplicates;
  }

  int pages() {
    return pages;
  }
}
