package dev.converge.edge.client;

import dev.converge.edge.client.core.DeviceState;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Queries over the entities on a device, once or live. Thread-safe. */
final class Queries {
  private final Loop loop;
  private final DeviceTypes types;
  private final Reads reads;
  private final Listeners listeners;

  Queries(Loop loop, DeviceTypes types, Reads reads, Listeners listeners) {
    this.loop = loop;
    this.types = types;
    this.reads = reads;
    this.listeners = listeners;
  }

  List<Query.Row> query(Query query) {
    types.get(query.area().type());
    DeviceState state = loop.state();
    List<EntityName> names = new ArrayList<>();
    state
        .entities()
        .forEach(
            (name, known) -> {
              if (query.area().has(name) && state.exists(name)) {
                names.add(name);
              }
            });
    return query.run(names, reads::view);
  }

  Runnable watchQuery(Query query, Consumer<List<Query.Row>> watcher) {
    types.get(query.area().type());
    loop.requireOpen();
    return listeners.watch(
        news -> news instanceof News.Changed changed && query.area().has(changed.entity()),
        () -> watcher.accept(query(query)));
  }
}
