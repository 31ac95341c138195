package dev.converge.replica.merge;

import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.TypesStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Combines the statuses of partitions into that of their node. */
public final class MergedStatus {
  private MergedStatus() {}

  public static EntitiesStatus entities(List<EntitiesStatus> all) {
    return new EntitiesStatus(
        all.stream().mapToInt(EntitiesStatus::live).sum(),
        // The partitions share one limit.
        all.stream().mapToInt(EntitiesStatus::maxLive).max().orElse(0),
        all.stream().mapToInt(EntitiesStatus::notSettled).sum(),
        union(all, EntitiesStatus::damaged),
        union(all, EntitiesStatus::parked),
        union(all, EntitiesStatus::differing),
        union(all, EntitiesStatus::cameTooLate),
        all.stream().mapToLong(EntitiesStatus::hooksWaiting).sum(),
        union(all, EntitiesStatus::hookFailures));
  }

  /** Lists a difference once, although every partition finds it. */
  public static TypesStatus types(List<TypesStatus> all) {
    return new TypesStatus(
        all.stream().flatMap(one -> one.differences().stream()).distinct().toList(),
        union(all, TypesStatus::incompatible));
  }

  private static <T, V> Map<String, V> union(List<T> all, Function<T, Map<String, V>> byEntity) {
    Map<String, V> union = new HashMap<>();
    all.forEach(one -> union.putAll(byEntity.apply(one)));
    return union;
  }
}
