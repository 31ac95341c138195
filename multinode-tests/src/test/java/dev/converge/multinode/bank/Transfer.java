package dev.converge.multinode.bank;

import java.util.List;
import java.util.Map;

/**
 * A batch of changes to counters.
 *
 * @param number identifies the transfer: no other debits the same amount
 * @param changes by account
 */
record Transfer(int number, Map<String, Long> changes) {
  /** Leaves room for a credit of at least 1 to each of three accounts. */
  private static final int LEAST_DEBIT = 3;

  static long debitOf(int number) {
    return (long) number + LEAST_DEBIT;
  }

  String key() {
    return "transfer-" + number;
  }

  static Map<String, Object> command(long change) {
    return Map.of("command", change < 0 ? "decrement" : "increment", "by", Math.abs(change));
  }

  /** Returns the body of {@code POST /v1/batch}. */
  Map<String, List<Map<String, Object>>> request() {
    return Map.of(
        "commands",
        changes.entrySet().stream()
            .map(it ->
                Map.<String, Object>of(
                    "type", "counter", "id", it.getKey(), "body", command(it.getValue())))
            .toList());
  }
}
