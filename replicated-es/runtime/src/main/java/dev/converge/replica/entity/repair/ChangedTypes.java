package dev.converge.replica.entity.repair;

import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.EntityEnvironment;
import dev.converge.replica.entity.repair.TypeExchange.Definitions;
import dev.converge.replica.wire.CborRecords;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Walks once through the entities of each type whose definition has changed, so that their states
 * are compared soon after a deploy. It remembers across restarts which definitions are done.
 * Thread-safe; blocks on the database.
 */
final class ChangedTypes {
  private static final String STATE = "compared-types";

  private final EntityEnvironment parts;
  private final Map<String, EntityType<?, ?, ?>> types;
  private final TypeExchange exchange;

  /** The last key that was returned, by type. */
  private final Map<String, String> cursors = new HashMap<>();

  private @Nullable Map<String, String> done;

  ChangedTypes(
      EntityEnvironment parts, Map<String, EntityType<?, ?, ?>> types, TypeExchange exchange) {
    this.parts = parts;
    this.types = types;
    this.exchange = exchange;
  }

  /** Returns the next keys of a changed type on which all members agree; empty if there is none. */
  synchronized List<String> next(int limit) {
    Map<String, String> before = done != null ? done : stored();
    Map<String, String> after = new TreeMap<>(before);
    List<String> keys = List.of();
    for (Map.Entry<String, String> own : exchange.own().entrySet()) {
      String name = own.getKey();
      EntityType<?, ?, ?> type = types.get(name);
      if (type == null || own.getValue().equals(before.get(name))) {
        continue;
      }
      if (type.states() == null || (!before.containsKey(name) && type.revision() == 1)) {
        after.put(name, own.getValue());
      } else if (keys.isEmpty() && exchange.isAgreed(name)) {
        keys = parts.rows().keys(type.key(""), cursors.getOrDefault(name, ""), limit);
        if (keys.isEmpty()) {
          after.put(name, own.getValue());
        } else {
          cursors.put(name, keys.getLast());
        }
      }
    }
    if (!after.equals(before)) {
      // If this is lost, the entities are compared again.
      parts.log().putState(STATE, CborRecords.write(new Definitions(after)));
    }
    done = after;
    return keys;
  }

  private Map<String, String> stored() {
    return parts
        .log()
        .state(STATE)
        .map(bytes -> CborRecords.read(bytes, Definitions.class).types())
        .orElse(Map.of());
  }
}
