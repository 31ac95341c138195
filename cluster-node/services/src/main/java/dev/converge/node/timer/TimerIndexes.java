package dev.converge.node.timer;

import dev.converge.entity.internal.EntityLifetime;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.pekko.EntityType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The timers that a node's entity types declare, each with its index. Immutable. */
public final class TimerIndexes {
  private final List<DueWork> firings = new ArrayList<>();

  public TimerIndexes(Collection<? extends EntityType<?, ?, ?>> types) {
    for (EntityType<?, ?, ?> type : types) {
      firings.addAll(Firing.of(type));
    }
  }

  /** Returns the expiries and purges of those types that have a lifetime. */
  public static TimerIndexes ofLifetimes(
      Collection<? extends EntityType<?, ?, ?>> types,
      Map<String, EntityLifetime<?, ?>> lifetimes,
      Duration offlineHorizon) {
    TimerIndexes stages = new TimerIndexes(List.of());
    for (EntityType<?, ?, ?> type : types) {
      EntityLifetime<?, ?> lifetime = lifetimes.get(type.name());
      if (lifetime != null) {
        stages.firings.addAll(StageFiring.of(type, lifetime, offlineHorizon));
      }
    }
    return stages;
  }

  /** Returns the indexes that the node has to maintain for its timers. */
  public List<IndexDefinition> definitions() {
    return firings.stream().map(firing -> firing.index()).toList();
  }

  public boolean isEmpty() {
    return firings.isEmpty();
  }

  /** Returns whether these are expiries and purges, which need proof of the time. */
  boolean deletes() {
    return firings.stream().anyMatch(StageFiring.class::isInstance);
  }

  List<DueWork> all() {
    return List.copyOf(firings);
  }

  DueWork of(DueTimer due) {
    for (DueWork firing : firings) {
      if (firing.type().name().equals(due.type()) && firing.name().equals(due.timer())) {
        return firing;
      }
    }
    throw new IllegalArgumentException("no timer is declared for " + due);
  }
}
