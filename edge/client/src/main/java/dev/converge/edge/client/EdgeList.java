package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.node.entity.ListType;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;

/** A list of JSON values that several people edit, also offline. */
public final class EdgeList extends EdgeEntity {
  private static final ListType TYPE = new ListType();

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
   * beyond the end.
   */
  public Written splice(int index, int delete, List<?> insert) {
    JsonNode splice =
        Json.object()
            .put("index", index)
            .put("delete", delete)
            .put("author", client.author())
            .set("elements", Json.tree(insert));
    return writeFrom(shown -> TYPE.byIds(shown, splice));
  }
}
