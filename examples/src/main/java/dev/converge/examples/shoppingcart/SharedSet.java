package dev.converge.examples.shoppingcart;

import java.util.List;

/** Accesses one {@code orset} key through one node, and partitions that node. Thread-safe. */
interface SharedSet {
  /** Returns the node's name. */
  String name();

  void add(String element);

  void remove(String element);

  /** Returns the sorted elements, or an empty list if the key has not reached the node yet. */
  List<String> elements();

  /** Deletes the key. */
  void forget();

  /** Partitions the node from {@code others}, in both directions. */
  void cutFrom(List<String> others);

  void heal();
}
