package dev.converge.node;

import dev.converge.node.config.IndexSettings;
import dev.converge.node.config.TimerSettings;
import dev.converge.node.index.IndexDefinition;
import dev.converge.node.index.IndexService;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.timer.TimerIndexes;
import dev.converge.node.timer.Timers;
import dev.converge.pekko.Entities;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The entities of all partitions, with their indexes and timers. */
final class EntityWiring {
  private final NodeBase node;
  private final List<IndexDefinition> definitions;
  private final TimerIndexes timers;
  private final Optional<Entities> routed;

  /** Starts what must exist before the first partition opens. */
  EntityWiring(NodeBase node) throws StartupException {
    this.node = node;
    definitions =
        new ArrayList<>(
            IndexDefinition.declared(
                IndexSettings.from(node.setup().raw(), node.config()),
                node.types(),
                node.hosted()));
    timers = new TimerIndexes(node.types());
    definitions.addAll(timers.definitions());
    routed = routed(node);
    routed.ifPresent(all -> node.shared().entities().routeBy(all::get, node.partitions().layout()));
    routed.ifPresent(
        all -> node.parts().add("entity routing", () -> StartedParts.await(all.stop())));
  }

  private static Optional<Entities> routed(NodeBase node) throws StartupException {
    if (node.partitions().region().isEmpty()) {
      return node.partitions().layout().isPartitioned()
          ? Optional.of(Entities.across(node.partitions(), node.types()))
          : Optional.empty();
    }
    try {
      return Optional.of(
          Entities.ofRegion(
              node.partitions(),
              node.types(),
              node.config().entities().askTimeout(),
              node.setup().wallMillis(),
              node.system().executionContext()));
    } catch (IllegalArgumentException e) {
      throw new StartupException(node.config().name() + " cannot start: " + e.getMessage(), e);
    }
  }

  /** Returns the entities. Except on a worker, the partitions must have started. */
  Entities entities() {
    return routed.isPresent() ? routed.get() : node.partitions().get(0).entities();
  }

  /** Starts the indexes, and the timers that are stored in them. */
  IndexService startIndexes() {
    IndexService indexes =
        new IndexService(
            definitions,
            node.partitions(),
            id -> NodeStorage.localDir(node.config(), id),
            node.shared().budget(),
            node.ended());
    node.parts().add("indexes", indexes::close);
    node.metrics().addIndexes(indexes);
    if (!timers.isEmpty()) {
      Timers firing =
          new Timers(
              timers,
              indexes,
              TimerSettings.from(node.setup().raw()),
              node.metrics().registerTimers(),
              node.setup().wallMillis(),
              node.ended());
      node.parts().add("timers", firing::close);
      firing.start(node.partitions());
    }
    return indexes;
  }
}
