package dev.converge.client;

import java.math.BigInteger;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** A client for one shopping cart. Thread-safe. */
public final class CartClient {
  private final EntityClient entities;
  private final String id;

  /**
   * The contents of a cart.
   *
   * @param items the quantity of each item
   * @param checkedOut whether the cart has been checked out
   */
  public record Cart(Map<String, BigInteger> items, boolean checkedOut) {
    public Cart {
      items = Map.copyOf(items);
    }
  }

  CartClient(EntityClient entities, String id) {
    this.entities = entities;
    this.id = id;
  }

  private static Cart cart(Entity entity) {
    Map<String, BigInteger> items = new TreeMap<>();
    entity
        .state()
        .path("items")
        .properties()
        .forEach(e -> items.put(e.getKey(), e.getValue().bigIntegerValue()));
    return new Cart(items, entity.state().path("checkedOut").asBoolean());
  }

  private CompletionStage<Cart> run(Command command) {
    return Later.map(entities.run(id, command), CartClient::cart);
  }

  /** Returns the cart, including every change that this session has observed. */
  public CompletionStage<Cart> get() {
    return Later.map(entities.get(id), CartClient::cart);
  }

  /** Adds the given quantity of an item. */
  public CompletionStage<Cart> add(String item, long quantity) {
    return run(Command.of("add").with("item", item).with("quantity", quantity));
  }

  /** Removes the observed quantity of an item. Concurrent additions are kept. */
  public CompletionStage<Cart> remove(String item) {
    return run(Command.of("remove").with("item", item));
  }

  /** Sets the quantity of an item. A quantity of 0 removes the item. */
  public CompletionStage<Cart> setQuantity(String item, long quantity) {
    return run(Command.of("setQuantity").with("item", item).with("quantity", quantity));
  }

  /** Checks out the cart. Later commands are rejected with status 422. */
  public CompletionStage<Cart> checkout() {
    return run(Command.of("checkout"));
  }
}
