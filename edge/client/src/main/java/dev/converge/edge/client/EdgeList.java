package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.internal.view.Splice;
import java.util.ArrayList;
import java.util.List;

/** A list of JSON values that several users can edit concurrently, online or offline. */
public final class EdgeList extends EdgeEntity {
  EdgeList(EdgeClient client, EntityName name, Handling handling) {
    super(client, name, handling);
  }

  /** Returns the elements, including this device's pending edits. */
  public List<JsonNode> elements() {
    List<JsonNode> elements = new ArrayList<>();
    view().value().path("elements").forEach(elements::add);
    return elements;
  }

  /**
   * Replaces {@code delete} elements, starting at {@code index}, with {@code insert}. An edit that
   * exceeds the write size limit is split into several writes, and the last one is returned. Throws
   * {@link IllegalArgumentException} if the range extends beyond the end of the list.
   */
  public Written splice(int index, int delete, List<?> insert) {
    JsonNode elements = Commands.checked(Commands.tree(insert));
    return client.writes.splice(name, handling, new Splice(index, delete, elements));
  }
}
