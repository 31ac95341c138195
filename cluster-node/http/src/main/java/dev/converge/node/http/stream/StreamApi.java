package dev.converge.node.http.stream;

import dev.converge.node.http.Router;
import dev.converge.node.http.entity.EntityHost;
import dev.converge.node.http.listener.HttpListener;
import dev.converge.node.http.server.RouteContext;
import dev.converge.node.http.server.RouteGroup;
import dev.converge.node.store.DistributedData;
import dev.converge.pekko.Entities;

/** The route that subscribes to entities and store keys. */
public final class StreamApi implements RouteGroup {
  private final Entities entities;
  private final DistributedData store;

  public StreamApi(Entities entities, DistributedData store) {
    this.entities = entities;
    this.store = store;
  }

  @Override
  public void addTo(Router router, RouteContext context) {

    EntityHost host = EntityHost.of(entities);
    new StreamRoutes(
            store,
            host,
            context.types(),
            context.rules(),
            context.connections(),
            HttpListener.materializer(context.system().classicSystem()).executionContext())
        .addTo(router);
  }
}
