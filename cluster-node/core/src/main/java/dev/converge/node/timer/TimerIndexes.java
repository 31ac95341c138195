package dev.converge.node.timer;

import dev.converge.node.index.IndexDefinition;
import dev.converge.pekko.EntityType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The timers that a node's entity types declare, each with its index. Immutable. */
public final class TimerIndexes {
  private final List<Firing<?, ?, ?>> firings = new ArrayList<>();

  public TimerIndexes(Collection<? extends EntityType<?, ?, ?>> types) {
    for (EntityType<?, ?, ?> type : types) {
      firings.addAll(Firing.of(type));
    }
  }

  /** Returns the indexes that the node has to maintain for its timers. */
  public List<IndexDefinition> definitions() {
    return firings.stream().map(firing -> firing.index()).toList();
  }

  public boolean isEmpty() {
    return firings.isEmpty();
  }

  List<Firing<?, ?, ?>> all() {
    return List.copyOf(firings);
  }

  Firing<?, ?, ?> of(DueTimer due) {
    for (Firing<?, ?, ?> firing : firings) {
      if (firing.type().name().equals(due.type()) && firing.timer().name().equals(due.timer())) {
        return firing;
      }
    }
    throw new IllegalArgumentException("no timer is declared for " + due);
  }
}
