package dev.converge.multinode.bank;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Draws the transfers, and knows the balances that they must leave. Thread-safe. */
final class Books {
  static final int ACCOUNTS = 100;
  private static final long DEPOSIT = 1_000;
  static final long TOTAL = ACCOUNTS * DEPOSIT;

  /** Takes part in every second transfer, so that batches meet. */
  static final String BUSY = account(0);

  /** Accounts that may share a batch: all, or with several partitions those of one branch. */
  private static final int GROUP =
      Integer.getInteger("converge.partitions.count", 1) > 1 ? ACCOUNTS / 4 : ACCOUNTS;

  private final Random random;
  private final Map<String, Long> balances = new TreeMap<>();
  private int count;
  private int rushUntil;

  Books(Random random) {
    this.random = random;
  }

  private static String account(int number) {
    return "branch-" + number / (ACCOUNTS / 4) + "/" + number;
  }

  static long sum(Map<String, Long> balances) {
    return balances.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Reads a node's balances. They are of one moment only while nothing is written. */
  static Map<String, Long> read(JsonHttp node) {
    Map<String, Long> balances = new TreeMap<>();
    String list = "/v1/entities/counter?states=true&limit=" + 2 * ACCOUNTS;
    for (String path = list; path != null; ) {
      JsonNode page = node.get(path).expectSuccess().body();
      page.path("entities")
          .forEach(it -> balances.put(it.path("id").asText(), it.at("/state/value").asLong()));
      JsonNode next = page.path("next");
      path = next.isTextual() ? list + "&after=" + URLEncoder.encode(next.asText(), UTF_8) : null;
    }
    return balances;
  }

  /** Reports the differences, which tell the transfer by its amount. */
  static void assertEqual(String where, Map<String, Long> found, Map<String, Long> expected) {
    Map<String, Long> surplus = new TreeMap<>(found);
    expected.forEach((account, balance) -> surplus.merge(account, -balance, Long::sum));
    surplus.values().removeIf(amount -> amount == 0);
    assertThat(surplus).as("the surplus at %s, %d in all", where, sum(surplus)).isEmpty();
  }

  /** Returns the batches that open the accounts. */
  synchronized List<Transfer> deposits() {
    List<Transfer> deposits = new ArrayList<>();
    for (int first = 0; first < ACCOUNTS; first += GROUP) {
      Map<String, Long> changes = new TreeMap<>();
      IntStream.range(first, first + GROUP).forEach(it -> changes.put(account(it), DEPOSIT));
      deposits.add(booked(new Transfer(-1 - first, changes)));
    }
    return deposits;
  }

  /** Returns a transfer from one account to up to three others. The caller must see it through. */
  synchronized Transfer next() {
    boolean isBusy = count < rushUntil || count % 2 == 0;
    int first = isBusy ? 0 : GROUP * random.nextInt(ACCOUNTS / GROUP);
    List<String> accounts = new ArrayList<>(isBusy ? List.of(BUSY) : List.of());
    for (int size = 2 + random.nextInt(3); accounts.size() < size; ) {
      String account = account(first + random.nextInt(GROUP));
      if (!accounts.contains(account)) {
        accounts.add(account);
      }
    }
    Collections.shuffle(accounts, random);
    Map<String, Long> changes = new LinkedHashMap<>();
    long rest = Transfer.debitOf(count);
    changes.put(accounts.get(0), -rest);
    for (int left = accounts.size() - 1; left > 0; left--) {
      changes.put(accounts.get(left), rest / left);
      rest -= rest / left;
    }
    return booked(new Transfer(count++, changes));
  }

  /** Makes the busy account take part in all of the next transfers. */
  synchronized void rush(int transfers) {
    rushUntil = count + transfers;
  }

  private Transfer booked(Transfer transfer) {
    transfer.changes().forEach((account, change) -> balances.merge(account, change, Long::sum));
    return transfer;
  }

  synchronized int count() {
    return count;
  }

  synchronized Map<String, Long> balances() {
    return new TreeMap<>(balances);
  }
}
