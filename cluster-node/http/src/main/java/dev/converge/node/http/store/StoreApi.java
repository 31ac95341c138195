package dev.converge.node.http.store;

import dev.converge.node.http.Router;
import dev.converge.node.http.server.RouteContext;
import dev.converge.node.http.server.RouteGroup;
import dev.converge.node.store.DistributedData;

/** The routes of the store. */
public final class StoreApi implements RouteGroup {
  private final DistributedData store;

  public StoreApi(DistributedData store) {
    this.store = store;
  }

  @Override
  public void addTo(Router router, RouteContext context) {
    new StoreRoutes(store, new RequestMemory(System::nanoTime)).addTo(router);
  }
}
