package dev.converge.multinode.suite;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Knows of each operation how often it may count. The n-th of a counter adds 4^n, so the counter's
 * value says of each, as a digit to the base 4, how often it counted. Thread-safe.
 */
final class CallTally {
  private static final int BASE = 4;
  private static final int DIGITS = 25;
  private static final int MOST = 1_000_000;

  private static final int NEVER = 0;
  private static final int ONCE = 1;
  private static final int AT_MOST_ONCE = 2;

  private final String name;
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicIntegerArray expected = new AtomicIntegerArray(MOST);

  CallTally(String name) {
    this.name = name;
  }

  /** Returns the next operation's number. */
  int next() {
    return count.getAndIncrement();
  }

  String key(int operation) {
    return name + "-" + operation / DIGITS;
  }

  /** Returns the amount that the operation adds to its counter. */
  long amount(int operation) {
    return BigInteger.valueOf(BASE).pow(operation % DIGITS).longValueExact();
  }

  void succeeded(int operation) {
    expect(operation, ONCE);
  }

  void isUnknown(int operation) {
    expect(operation, AT_MOST_ONCE);
  }

  void wasRefused(int operation) {
    expect(operation, NEVER);
  }

  private void expect(int operation, int times) {
    if (operation != CallLoad.UNCOUNTED) {
      expected.set(operation, times);
    }
  }

  /** Returns the keys of all counters. */
  List<String> keys() {
    List<String> keys = new ArrayList<>();
    for (int operation = 0; operation < count.get(); operation += DIGITS) {
      keys.add(key(operation));
    }
    return keys;
  }

  /** Returns the lost or overcounted operations in a counter's value. */
  List<String> problems(String key, JsonNode value) {
    int first = Integer.parseInt(key.substring(name.length() + 1)) * DIGITS;
    BigInteger rest = value.bigIntegerValue();
    List<String> problems = new ArrayList<>();
    for (int operation = first; operation < first + DIGITS; operation++) {
      BigInteger[] parts = rest.divideAndRemainder(BigInteger.valueOf(BASE));
      int times = parts[1].intValue();
      rest = parts[0];
      boolean isRight =
          switch (expected.get(operation)) {
            case ONCE -> times == 1;
            case AT_MOST_ONCE -> times <= 1;
            default -> times == 0;
          };
      if (!isRight) {
        problems.add("operation " + operation + " of " + key + " counted " + times + " times");
      }
    }
    return problems;
  }
}
