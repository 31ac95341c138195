package dev.converge.examples.onlineretail;

import dev.converge.client.CartClient;
import dev.converge.client.ConvergeClient;
import dev.converge.examples.ExampleCluster;
import dev.converge.examples.onlineretail.ReplayPlan.Add;
import dev.converge.examples.onlineretail.ReplayPlan.Write;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Accesses a cluster's carts over HTTP. Thread-safe. */
final class Shop {
  private final List<URI> urls;
  private final List<ConvergeClient> nodes;

  Shop(ExampleCluster cluster) {
    this.urls = cluster.urls();
    this.nodes = cluster.clients();
  }

  int nodes() {
    return nodes.size();
  }

  /** Sends a write's commands to its node sequentially, and runs {@code done} after each. */
  CompletableFuture<?> write(Write write, Runnable done) {
    CartClient cart = nodes.get(write.node()).cart(write.cart());
    CompletableFuture<?> all = CompletableFuture.completedFuture(null);
    for (Add add : write.adds()) {
      all = all.thenCompose(before -> cart.add(add.item(), add.quantity())).thenRun(done);
    }
    return all;
  }

  /** Returns the differences between a cart on one node and its expected contents. */
  CompletableFuture<List<Difference>> differences(
      int node, String cart, Map<String, Integer> expected) {
    String url = urls.get(node).toString();
    return nodes
        .get(node)
        .cart(cart)
        .get()
        .thenApply(found -> Difference.between(cart, url, expected, items(found)))
        .toCompletableFuture();
  }

  private static Map<String, Integer> items(CartClient.Cart cart) {
    Map<String, Integer> items = new TreeMap<>();
    cart.items().forEach((item, quantity) -> items.put(item, quantity.intValue()));
    return items;
  }

  /** Returns whether the cart has no events on any node. */
  boolean isUnused(String cart) {
    return nodes.stream()
        .map(node -> node.entities("cart").get(cart).toCompletableFuture().join())
        .allMatch(entity -> entity.version().isEmpty());
  }
}
