package dev.converge.node.types;

import dev.converge.entity.internal.EntityLifetime;
import dev.converge.entity.internal.builtin.BuiltInLifetimes;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.AccessSettings;
import dev.converge.node.config.internal.LifetimeSettings;
import dev.converge.node.entity.CartType;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Combines the lifetimes that types declare with those of the configuration. */
public final class Lifetimes {
  private Lifetimes() {}

  /**
   * Returns the lifetimes by type name.
   *
   * @param hosted those of {@code all} that HTTP clients may use
   * @throws IllegalArgumentException if a type cannot have its lifetime
   */
  public static Map<String, EntityLifetime<?, ?>> of(
      NodeConfig node,
      List<EntityType<?, ?, ?>> all,
      List<HostedType<?, ?, ?>> hosted,
      Consumer<String> warnings) {
    Map<String, LifetimeSettings> configured = new TreeMap<>(node.lifetimes());
    Map<String, EntityLifetime<?, ?>> lifetimes = new TreeMap<>();
    for (EntityType<?, ?, ?> type : all) {
      LifetimeSettings settings = configured.remove(type.name());
      EntityLifetime<?, ?> lifetime = type.options().lifetime();
      if (settings != null && settings.removesEntities()) {
        lifetime = builtIn(type, hosted, settings);
      } else if (settings != null && lifetime == null) {
        lifetime = EntityLifetime.compacted();
      }
      if (lifetime == null) {
        continue;
      }
      requireCompactable(type);
      if (lifetime.removesEntities()) {
        requireNoHeirs(type.name(), lifetime.expiry() != null, node);
      }
      lifetimes.put(type.name(), lifetime);
    }
    for (String name : configured.keySet()) {
      warnings.accept(
          "converge.lifetimes.%s is ignored because this node hosts no entity type of that name"
              .formatted(name));
    }
    return lifetimes;
  }

  private static EntityLifetime<?, ?> builtIn(
      EntityType<?, ?, ?> type, List<HostedType<?, ?, ?>> hosted, LifetimeSettings settings) {
    HostedType<?, ?, ?> served =
        hosted.stream().filter(it -> it.type() == type).findFirst().orElse(null);
    if (served instanceof DocumentType) {
      return BuiltInLifetimes.ofDocuments(
          settings.expireAfter(), settings.expireAt(), settings.purgeAfter());
    }
    if (served instanceof CartType) {
      return BuiltInLifetimes.ofCarts(settings.expireAfter(), settings.purgeAfter());
    }
    throw new IllegalArgumentException(
        ("converge.lifetimes.%s sets an expiry or a purge, which only documents and carts take from"
                + " the configuration; remove it, and in a custom type call EntityType.expireAfter"
                + " or purgeAfter")
            .formatted(type.name()));
  }

  private static void requireCompactable(EntityType<?, ?, ?> type) {
    if (type.states() == null) {
      throw new IllegalArgumentException(
          "entity type '%s' has a lifetime, but cannot be compacted because it stores no snapshots; add withStates()"
              .formatted(type.name()));
    }
  }

  /**
   * A write to an heir does not keep an entity alive, and the deletion of children needs its
   * parent.
   */
  private static void requireNoHeirs(String type, boolean expires, NodeConfig node) {
    node.rules()
        .access()
        .rules()
        .forEach((heir, rules) -> {
          boolean isChild = !rules.containsKey(AccessSettings.LIKE);
          if (AccessSettings.parentsOf(rules).contains(type) && (expires || isChild)) {
            throw new IllegalArgumentException(
                "entity type '%s' cannot %s, because converge.access.%s takes its permissions from it; remove that from its lifetime"
                    .formatted(type, expires ? "expire" : "be purged", heir));
          }
        });
  }
}
