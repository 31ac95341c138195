package dev.converge.replica.connection;

import dev.converge.replica.peer.LinkLoad;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The incoming connections of this node, whether from peers or not. A region has an entry for each
 * connection of its workers. Thread-safe.
 */
final class Guests {
  private final Map<String, List<Line>> lines = new HashMap<>();

  synchronized void add(String name, Line line) {
    lines.computeIfAbsent(name, _ -> new ArrayList<>()).add(line);
  }

  synchronized void remove(String name, Line line) {
    List<Line> open = lines.get(name);
    if (open != null && open.remove(line) && open.isEmpty()) {
      lines.remove(name);
    }
  }

  synchronized boolean isConnected(String name) {
    return lines.containsKey(name);
  }

  /**
   * Returns the listening addresses of a node or region, with that of the newest connection last.
   */
  List<String> addressesOf(String name) {
    return linesOf(name).stream().map(Line::address).toList();
  }

  LinkLoad load(String name) {
    return linesOf(name).stream().map(Line::load).reduce(LinkLoad.IDLE, LinkLoad::and);
  }

  /** Returns the connections of a node or region, with the newest last. */
  synchronized List<Line> linesOf(String name) {
    return List.copyOf(lines.getOrDefault(name, List.of()));
  }
}
