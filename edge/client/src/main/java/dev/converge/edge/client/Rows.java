package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.engine.fold.UserCodeException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entities of a device as queries see them. Thread-safe. */
final class Rows {
  private static final Logger LOG = LoggerFactory.getLogger(EdgeClient.class);

  private final Loop loop;
  private final Reads reads;

  Rows(Loop loop, Reads reads) {
    this.loop = loop;
    this.reads = reads;
  }

  /** Lists the ids of a type with a prefix, in no order. */
  List<String> ids(String type, String prefix) {
    List<String> ids = new ArrayList<>();
    loop.state()
        .entities()
        .forEach((name, known) -> {
          if (name.type().equals(type) && name.id().startsWith(prefix)) {
            ids.add(name.id());
          }
        });
    return ids;
  }

  /** Returns the row of an entity, or null if it is absent, deleted, erased or denied. */
  Query.@Nullable Row row(String type, String id) {
    EntityName name = new EntityName(type, id);
    View view;
    synchronized (loop) {
      DeviceState state = loop.state();
      if (!state.entities().containsKey(name) || !state.exists(name)) {
        return null;
      }
      try {
        view = reads.view(name);
      } catch (UserCodeException e) {
        LOG.warn("queries omit {} because the code of its type failed", name, e);
        return null;
      }
    }
    return view.value().isNull() || view.value().path("deleted").booleanValue()
        ? null
        : new Query.Row(id, view);
  }

  /** Returns the row of an entity if it matches a query, or null. */
  Query.@Nullable Row matching(Query query, String id) {
    Query.Row row = id.startsWith(query.range().prefix()) ? row(query.range().type(), id) : null;
    return row != null && query.matches(row) ? row : null;
  }
}
