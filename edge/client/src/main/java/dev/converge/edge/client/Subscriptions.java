package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.crypto.Sealing;
import dev.converge.edge.client.internal.core.EntityIds;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.internal.CanonicalJson;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Manages the subscriptions that select the entities which a device syncs. Thread-safe. */
final class Subscriptions {
  /** A gateway rejects a hello with more than 2,000 prefixes, and each type's ids may add one. */
  private static final int MAX_RANGES = 1_900;

  private final Loop loop;
  private final DeviceTypes types;

  Subscriptions(Loop loop, DeviceTypes types) {
    this.loop = loop;
    this.types = types;
  }

  EntityName wanted(String type, String id) {
    types.get(type);
    EntityIds.check(id);
    EntityName name = new EntityName(type, id);
    TrackedEntity known = loop.state().entities().get(name);
    if (known == null || known.isMatch()) {
      loop.subscribe(new Input.Want(Set.of(name)));
    }
    return name;
  }

  void want(String type, String prefix, Map<String, ?> where) {
    types.get(type);
    EntityIds.checkPrefix(prefix);
    where.keySet().forEach(path -> requireReadableByNodes(type, path));
    EntityRange range =
        new EntityRange(
            type,
            prefix,
            where.isEmpty() ? "" : CanonicalJson.text(Commands.checked(Json.tree(where))));
    Set<EntityRange> all = new HashSet<>(Set.of(range));
    loop.state().ranges().forEach((other, isLacking) -> all.add(other));
    if (all.size() > MAX_RANGES) {
      throw new IllegalArgumentException(
          "a device can subscribe to at most "
              + MAX_RANGES
              + " prefixes; use shorter prefixes, or remove some with leaveAll");
    }
    if (all.stream()
            .flatMap(one -> one.filter().where().values().stream())
            .mapToInt(List::size)
            .sum()
        > Filter.MAX_VALUES) {
      throw new IllegalArgumentException(
          "subscription conditions must have at most " + Filter.MAX_VALUES + " values in total");
    }
    loop.subscribe(new Input.WantAll(range));
  }

  /** Refuses a condition that would reveal its values to nodes, and match nothing there. */
  private void requireReadableByNodes(String type, String path) {
    Sealing sealing = types.sealing(type);
    String[] names = path.split("\\.", -1);
    if (sealing != null && names.length > 1 && sealing.fields().contains(names[1])) {
      throw new IllegalArgumentException(
          "nodes cannot filter by the sealed field '" + path + "'; use a query on the device");
    }
  }

  void leaveAll(String type, String prefix) {
    loop.state()
        .ranges()
        .forEach((range, isLacking) -> {
          if (range.type().equals(type) && range.prefix().equals(prefix)) {
            loop.subscribe(new Input.LeaveAll(range));
          }
        });
    loop.subscribe(
        new Input.LeaveAll(new EntityRange(type, prefix))); // also those opened one by one
  }
}
