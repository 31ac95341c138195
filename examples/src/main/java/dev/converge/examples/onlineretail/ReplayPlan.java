package dev.converge.examples.onlineretail;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Assigns commands to nodes and computes the expected final state, without side effects.
 *
 * @param nodes the number of nodes
 * @param run the 1-based number of this replay on the cluster; each run uses separate carts
 */
record ReplayPlan(int nodes, int run) {
  /** One cart in this many is written on two nodes concurrently. */
  static final int SPLIT_EVERY = 10;

  /** A command that adds a quantity of one item. */
  record Add(String item, int quantity) {}

  /** The commands for one cart on one node, in order. */
  record Write(String cart, int node, List<Add> adds) {}

  /** Returns the id of a basket's cart. */
  String cart(Basket basket) {
    return "invoice-" + basket.line() + (run == 1 ? "" : "-run-" + run);
  }

  /**
   * Returns the writes for a basket. Most baskets have one write, assigned to the nodes
   * round-robin. Every tenth basket is split into two concurrent writes: one node adds the items at
   * odd positions and another those at even positions, so the quantities of an item that both add
   * must be summed.
   */
  List<Write> writes(Basket basket) {
    int home = (basket.line() - 1) % nodes;
    String cart = cart(basket);
    if (basket.line() % SPLIT_EVERY != 0 || nodes == 1) {
      return List.of(new Write(cart, home, adds(basket.codes())));
    }
    List<String> odd = new ArrayList<>();
    List<String> even = new ArrayList<>();
    for (int i = 0; i < basket.codes().size(); i++) {
      (i % 2 == 0 ? odd : even).add(basket.codes().get(i));
    }
    List<Write> writes = new ArrayList<>(List.of(new Write(cart, home, adds(odd))));
    if (!even.isEmpty()) {
      writes.add(new Write(cart, (home + 1) % nodes, adds(even)));
    }
    return writes;
  }

  /** Returns one command for each code, in the order of their first occurrence. */
  private static List<Add> adds(List<String> codes) {
    Map<String, Integer> quantities = new LinkedHashMap<>();
    codes.forEach(code -> quantities.merge(code, 1, Integer::sum));
    return quantities.entrySet().stream().map(e -> new Add(e.getKey(), e.getValue())).toList();
  }

  /**
   * Returns the expected contents of the cart: the number of occurrences of each code. This is
   * computed from the invoice, independently of {@link #writes}.
   */
  static Map<String, Integer> expected(Basket basket) {
    Map<String, Integer> expected = new TreeMap<>();
    for (String code : basket.codes()) {
      expected.merge(code, 1, Integer::sum);
    }
    return expected;
  }
}
