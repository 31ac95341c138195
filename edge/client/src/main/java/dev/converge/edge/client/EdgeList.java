package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import java.util.ArrayList;
import java.util.List;

/** A list of JSON values that several people edit, also offline. */
public final class EdgeList extends EdgeEntity {
  EdgeList(EdgeClient client, EntityName name, Handling handling) {
    super(client, name, handling);
  }

  /** Returns the elements with the device's own edits. */
  public List<JsonNode> elements() {
    List<JsonNode> elements = new ArrayList<>();
    view().value().path("elements").forEach(elements::add);
    return elements;
  }

  /**
   * Replaces {@code delete} elements from {@code index} on. Throws {@link IllegalArgumentException}
   * beyond the end. An insertion beyond the size of a write becomes several writes, of which the
   * last is returned.
   */
  public Written splice(int index, int delete, List<?> insert) {
    JsonNode elements = Commands.checked(Commands.tree(insert));
    return client.writes.splice(name, handling, new Splice(index, delete, elements));
  }
}
