package dev.converge.node.sync.region;

import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.replica.remote.TypeWire;
import dev.converge.replica.remote.Wire;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Caches the format of each entity type's responses, which is costly to create. Thread-safe. */
final class ResponseWires {
  private final Map<String, Wire<?>> wires = new ConcurrentHashMap<>();

  @SuppressWarnings("unchecked") // a name stands for one type
  <S> Wire<EntityAnswer<S>> of(EntityType<?, ?, S> type) {
    return (Wire<EntityAnswer<S>>)
        wires.computeIfAbsent(type.name(), _ -> TypeWire.of(type).answers());
  }
}
