package dev.converge.node.http;

import dev.converge.entity.internal.DefaultLevels;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.config.EntitiesConfig.Levels;
import dev.converge.node.entity.HostedType;
import dev.converge.node.store.StoreType;
import dev.converge.node.types.GuardedType;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The entity types that are served over HTTP, by name. */
public final class HostedTypes {
  private final SortedMap<String, HostedType<?, ?, ?>> types;
  private final Set<String> documents;
  private final Map<String, Levels> levels;

  public HostedTypes(Collection<HostedType<?, ?, ?>> types) {
    this(types, Map.of());
  }

  /**
   * Creates the types with their consistency levels.
   *
   * @param levels the default levels by type, for those that are configured
   * @throws IllegalArgumentException if {@code levels} names an unknown type
   */
  public HostedTypes(Collection<HostedType<?, ?, ?>> types, Map<String, Levels> levels) {
    this.levels = Map.copyOf(levels);
    this.documents =
        types.stream()
            .filter(type -> type instanceof DocumentType)
            .map(type -> type.type().name())
            .collect(Collectors.toUnmodifiableSet());
    SortedMap<String, HostedType<?, ?, ?>> byName = new TreeMap<>();
    types.forEach(type -> byName.put(type.type().name(), GuardedType.of(type)));
    this.types = Collections.unmodifiableSortedMap(byName);
    for (String name : levels.keySet()) {
      if (!byName.containsKey(name)) {
        throw new IllegalArgumentException(
            "converge.entities.levels."
                + name
                + " refers to an unknown entity type; available types: "
                + byName.keySet());
      }
    }
  }

  /** Returns the default consistency levels of a type. */
  public Levels levels(HostedType<?, ?, ?> type) {
    return levels.getOrDefault(type.type().name(), Levels.DEFAULT);
  }

  /**
   * Returns whether a read of one entity waits for all members.
   *
   * @param asked the request's level, which need not be valid; null if it has none
   */
  public boolean readAwaitsAll(String name, @Nullable String asked) {
    HostedType<?, ?, ?> type = types.get(name);
    if (type == null) {
      return false;
    }
    String level = asked == null ? levels(type).read() : asked;
    return level.equals("linearizable") || (type.type().isLinearizable() && !level.equals("local"));
  }

  /** Works like {@link #readAwaitsAll} for a write. */
  public boolean writeAwaitsAll(String name, @Nullable String asked, boolean isConditional) {
    HostedType<?, ?, ?> type = types.get(name);
    if (type == null) {
      return "final".equals(asked);
    }
    String level = asked == null ? levels(type).write() : asked;
    boolean isExclusive =
        isConditional || type.type().states() instanceof DefaultLevels.FinalCommands;
    return level.equals("final")
        || type.type().isLinearizable()
        || (isExclusive && !level.equals("local"));
  }

  public boolean isDocument(HostedType<?, ?, ?> type) {
    return documents.contains(type.type().name());
  }

  /** Returns the type names, sorted. */
  public Set<String> names() {
    return types.keySet();
  }

  public Optional<HostedType<?, ?, ?>> find(String name) {
    return Optional.ofNullable(types.get(name));
  }

  /** Returns the type that the path names. */
  public HostedType<?, ?, ?> of(Call call) {
    return named(call.path().getOrDefault("type", ""));
  }

  /** Returns the type of that name. */
  public HostedType<?, ?, ?> named(String name) {
    return find(name).orElseThrow(() -> notFound(name));
  }

  private Problem notFound(String name) {
    return Problem.notFound(
        ("entity type '" + name + "' not found; available types: " + types.keySet())
            + (StoreType.names().contains(name)
                ? ". For the store's type " + name + ", use /v1/data/{key} or converge data"
                : ". A type that a node only hosts has no HTTP API; add it with NodeBuilder.serve"));
  }
}
