package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.node.entity.TextType;
import dev.converge.node.json.Json;

/** A text that several people edit, also offline. Positions count code points. */
public final class EdgeText extends EdgeEntity {
  private static final TextType TYPE = new TextType();

  EdgeText(EdgeClient client, EntityName name, Handling handling) {
    super(client, name, handling);
  }

  /** Returns the text with the device's own edits. */
  public String text() {
    return view().value().path("text").asText();
  }

  /**
   * Replaces {@code delete} code points from {@code index} on. Throws {@link
   * IllegalArgumentException} beyond the end.
   */
  public Written splice(int index, int delete, String insert) {
    JsonNode splice =
        Json.object()
            .put("index", index)
            .put("delete", delete)
            .put("text", insert)
            .put("author", client.author());
    return writeFrom(shown -> TYPE.byIds(shown, splice));
  }
}
