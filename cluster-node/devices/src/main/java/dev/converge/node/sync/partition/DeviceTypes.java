package dev.converge.node.sync.partition;

import dev.converge.edge.protocol.Frame;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.types.DeltaEntity;
import dev.converge.node.entity.HostedType;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.logging.Loggers;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The entity types that devices may have and write. Thread-safe. */
public final class DeviceTypes {
  private static final Logger LOG = Loggers.of(DeviceTypes.class);

  private final Map<String, HostedType<?, ?, ?>> types = new HashMap<>();
  private final Map<String, Integer> versions = new ConcurrentHashMap<>();

  private final Map<String, Boolean> mayLose = new ConcurrentHashMap<>();

  public DeviceTypes(Collection<HostedType<?, ?, ?>> types) {
    types.forEach(type -> this.types.put(type.type().name(), GuardedType.of(type)));
  }

  public @Nullable HostedType<?, ?, ?> find(String name) {
    return types.get(name);
  }

  /** Returns the versions of those that a device knows or wants, as far as they are here. */
  public Map<String, Frame.Versions> versions(Frame.Hello hello) {
    Map<String, Frame.Versions> found = new HashMap<>();
    Set<String> names = new TreeSet<>(hello.types().keySet());
    hello.want().forEach(filter -> names.add(filter.type()));
    for (String name : names) {
      HostedType<?, ?, ?> type = find(name);
      if (type != null) {
        found.put(name, new Frame.Versions(1, version(type)));
      }
    }
    return found;
  }

  /** Finds a type whose writes the device holds back, because this node could not read them. */
  public Optional<Frame.Problem> newerOnDevice(Frame.Hello hello) {
    return versions(hello).entrySet().stream()
        .filter(type -> hello.types().getOrDefault(type.getKey(), 1) > type.getValue().present())
        .findFirst()
        .map(type ->
            Frame.Problem.of(
                Frame.Problem.SCHEMA,
                "the device has a newer version of '" + type.getKey() + "' than this node"));
  }

  /** Returns the shortest deduplication window of any type, in milliseconds. */
  public long remember() {
    return types.values().stream()
        .map(type -> probe(type, ReplicatedEntity::rememberRequestsMillis))
        .filter(Objects::nonNull)
        .mapToLong(Long::longValue)
        .min()
        .orElse(0);
  }

  /** Returns whether a concurrent event can take the effect of an accepted one. */
  boolean mayLoseEvents(HostedType<?, ?, ?> type) {
    return mayLose.computeIfAbsent(
        type.type().name(),
        _ ->
            !type.type().isLinearizable()
                && !Boolean.TRUE.equals(
                    probe(type, it -> it.commutes() || it instanceof DeltaEntity)));
  }

  /** Returns the version that a type writes. */
  public int version(HostedType<?, ?, ?> type) {
    Integer version =
        versions.computeIfAbsent(
            type.type().name(), _ -> probe(type, ReplicatedEntity::schemaVersion));
    return version == null ? 1 : version;
  }

  /**
   * Reads a property of a type from an entity with an arbitrary id. Returns null if the type's code
   * fails, which must not keep devices from using the other types.
   */
  private static <T> @Nullable T probe(
      HostedType<?, ?, ?> type, Function<ReplicatedEntity<?, ?, ?>, T> property) {
    try {
      return property.apply(type.type().factory().apply("any"));
    } catch (Throwable e) {
      String factory = "the factory of type '" + type.type().name() + "'";
      LOG.warn("{}", UserCode.failure(factory, e).getMessage());
      return null;
    }
  }
}
