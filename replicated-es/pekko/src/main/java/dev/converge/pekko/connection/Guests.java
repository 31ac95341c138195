package dev.converge.pekko.connection;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The listening addresses of the nodes that are connected to this node, whether peers or not. A
 * region has an entry for each connection of its workers. Thread-safe.
 */
final class Guests {
  private final Map<String, List<String>> addresses = new HashMap<>();

  synchronized void add(String name, String address) {
    addresses.computeIfAbsent(name, first -> new ArrayList<>()).add(address);
  }

  synchronized void remove(String name, String address) {
    List<String> open = addresses.get(name);
    if (open != null && open.remove(address) && open.isEmpty()) {
      addresses.remove(name);
    }
  }

  synchronized boolean isConnected(String name) {
    return addresses.containsKey(name);
  }

  /** Returns the addresses of a node or region, with that of the newest connection last. */
  synchronized List<String> addressesOf(String name) {
    return List.copyOf(addresses.getOrDefault(name, List.of()));
  }
}
