package dev.converge.examples.onlineretail;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** An item whose quantity in a cart on one node is not as expected. 0 means absent. */
record Difference(String cart, String node, String item, int expected, int actual) {
  /** Returns all differences between two carts. */
  static List<Difference> between(
      String cart, String node, Map<String, Integer> expected, Map<String, Integer> actual) {
    Set<String> items = new TreeSet<>(expected.keySet());
    items.addAll(actual.keySet());
    List<Difference> differences = new ArrayList<>();
    for (String item : items) {
      int wanted = expected.getOrDefault(item, 0);
      int found = actual.getOrDefault(item, 0);
      if (wanted != found) {
        differences.add(new Difference(cart, node, item, wanted, found));
      }
    }
    return differences;
  }

  @Override
  public String toString() {
    return String.format(
        "%s on %s: %s has quantity %s, expected %s", cart, node, item, actual, expected);
  }
}
