package dev.converge.examples.readmodel;

import dev.converge.node.entity.Cart;
import dev.converge.node.entity.CartEvent;
import dev.converge.projection.Change;
import java.sql.Connection;
import java.sql.SQLException;

/** The read model: a row for each item of each cart. */
final class CartTable {
  static final String CREATE = "CREATE TABLE cart_item (cart VARCHAR, item VARCHAR, quantity INT)";

  private CartTable() {}

  /** Every change has the cart's state, so the read model needs no event handler of its own. */
  static void apply(Connection db, Change<CartEvent, Cart.State> change) throws SQLException {
    if (change instanceof Change.FirstState<CartEvent, Cart.State> first) {
      replace(db, first.id(), first.state());
    } else if (change instanceof Change.Event<CartEvent, Cart.State> event) {
      replace(db, event.id(), event.state());
    } else if (change instanceof Change.Erased<CartEvent, Cart.State> erased) {
      update(db, "DELETE FROM cart_item WHERE cart = ?", erased.id());
    }
  }

  private static void replace(Connection db, String id, Cart.State cart) throws SQLException {
    update(db, "DELETE FROM cart_item WHERE cart = ?", id);
    for (var item : cart.quantities().entrySet()) {
      update(db, "INSERT INTO cart_item VALUES (?, ?, ?)", id, item.getKey(), item.getValue());
    }
  }

  static void update(Connection db, String sql, Object... values) throws SQLException {
    try (var statement = db.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.executeUpdate();
    }
  }
}
