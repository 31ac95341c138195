package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.internal.view.Splice;

/**
 * A text that several users can edit concurrently, online or offline. Positions are counted in
 * Unicode code points.
 */
public final class EdgeText extends EdgeEntity {
  EdgeText(EdgeClient client, EntityName name, Handling handling) {
    super(client, name, handling);
  }

  /** Returns the text, including this device's pending edits. */
  public String text() {
    return view().value().path("text").asText();
  }

  /**
   * Replaces {@code delete} code points, starting at {@code index}, with {@code insert}. An edit
   * that exceeds the write size limit is split into several writes, and the last one is returned.
   * Throws {@link IllegalArgumentException} if the range extends beyond the end of the text.
   */
  public Written splice(int index, int delete, String insert) {
    return client.writes.splice(name, handling, new Splice(index, delete, Commands.tree(insert)));
  }
}
