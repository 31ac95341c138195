package dev.converge.examples.readmodel;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Entity;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares the carts in the tables with the entities on a node. */
final class Comparison {
  private Comparison() {}

  /** Returns one line for each cart whose state or event count differs. */
  static List<String> differences(CartTables tables, ConvergeClient node, Collection<String> carts)
      throws SQLException {
    List<String> differences = new ArrayList<>();
    for (String cart : carts) {
      String entity = shown(node.entities("cart").get(cart).toCompletableFuture().join());
      String rows = shown(tables, cart);
      if (!entity.equals(rows)) {
        differences.add(cart + ": the tables have " + rows + ", but the entity has " + entity);
      }
    }
    return differences;
  }

  private static String shown(Entity entity) {
    Map<String, BigDecimal> items = new TreeMap<>();
    for (Map.Entry<String, JsonNode> item : entity.state().path("items").properties()) {
      items.put(item.getKey(), item.getValue().decimalValue());
    }
    long events = entity.version().values().stream().mapToLong(Long::longValue).sum();
    return shown(events, items, entity.state().path("checkedOut").asBoolean());
  }

  private static String shown(CartTables tables, String cart) throws SQLException {
    Map<String, BigDecimal> items = new TreeMap<>();
    for (List<Object> row :
        tables.run("SELECT item, quantity FROM cart_item WHERE cart = ?", cart)) {
      items.put((String) row.get(0), (BigDecimal) row.get(1));
    }
    List<List<Object>> events = tables.run("SELECT events FROM cart WHERE id = ?", cart);
    return shown(
        events.isEmpty() ? 0 : (Long) events.get(0).get(0),
        items,
        !tables.run("SELECT 1 FROM checkout WHERE cart = ?", cart).isEmpty());
  }

  private static String shown(long events, Map<String, BigDecimal> items, boolean isCheckedOut) {
    return events + " events, " + items + (isCheckedOut ? ", checked out" : "");
  }
}
