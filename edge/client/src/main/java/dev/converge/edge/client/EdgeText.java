package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;

/** A text that several people edit, also offline. Positions count code points. */
public final class EdgeText extends EdgeEntity {
  EdgeText(EdgeClient client, EntityName name, Handling handling) {
    super(client, name, handling);
  }

  /** Returns the text with the device's own edits. */
  public String text() {
    return view().value().path("text").asText();
  }

  /**
   * Replaces {@code delete} code points from {@code index} on. Throws {@link
   * IllegalArgumentException} beyond the end. An insertion beyond the size of a write becomes
   * several writes, of which the last is returned.
   */
  public Written splice(int index, int delete, String insert) {
    return client.writes.splice(name, handling, new Splice(index, delete, Commands.tree(insert)));
  }
}
