package dev.converge.examples.readmodel;

import dev.converge.client.CartClient;
import dev.converge.client.ConvergeClient;
import dev.converge.examples.onlineretail.Basket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes real baskets to carts through all nodes. Every third cart is filled by two nodes
 * concurrently. Some items are then removed, or set to a new quantity on another node, and some
 * carts are checked out.
 */
final class Sales {
  private final List<ConvergeClient> nodes;
  private final String prefix;

  /** Creates a workload whose cart ids start with {@code prefix}. */
  Sales(List<ConvergeClient> nodes, String prefix) {
    this.nodes = List.copyOf(nodes);
    this.prefix = prefix;
  }

  String cart(Basket basket) {
    return prefix + basket.line();
  }

  /** Sends all commands for a basket, and runs {@code done} after each. */
  CompletableFuture<?> write(Basket basket, Runnable done) {
    int home = basket.line() % nodes.size();
    List<String> items = new ArrayList<>(new LinkedHashSet<>(basket.codes()));
    boolean isShared = basket.line() % 3 == 0;
    List<CompletableFuture<?>> sides = new ArrayList<>();
    for (int side = 0; side < 2; side++) {
      CompletableFuture<?> all = CompletableFuture.completedFuture(null);
      for (int i = side; i < items.size(); i += 2) {
        String item = items.get(i);
        int at = isShared ? home + side : home;
        all =
            all.thenCompose(before -> on(at, basket).add(item, 1 + item.length() % 3))
                .thenRun(done);
      }
      sides.add(all);
    }
    CompletableFuture<?> all = CompletableFuture.allOf(sides.toArray(CompletableFuture<?>[]::new));
    if (basket.line() % 4 == 0) {
      all = all.thenCompose(before -> on(home, basket).remove(items.get(0))).thenRun(done);
    }
    if (basket.line() % 5 == 0) {
      String last = items.get(items.size() - 1);
      all = all.thenCompose(before -> on(home + 1, basket).setQuantity(last, 7)).thenRun(done);
    } else if (!isShared && basket.line() % 2 == 0) {
      all = all.thenCompose(before -> on(home, basket).checkout()).thenRun(done);
    }
    return all;
  }

  private CartClient on(int node, Basket basket) {
    return nodes.get(node % nodes.size()).cart(cart(basket));
  }
}
