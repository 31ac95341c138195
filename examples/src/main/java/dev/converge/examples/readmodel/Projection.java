package dev.converge.examples.readmodel;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.examples.NodeClient;
import dev.converge.examples.NodeException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * Applies final events from the feed to the tables, one page at a time. A cursor is valid on every
 * node, so a failed request is retried on the next node. Not thread-safe.
 */
final class Projection {
  /** The number of events per transaction. */
  static final int PAGE = 200;

  private static final int GONE = 410;

  private final List<NodeClient> nodes;
  private final CartTables tables;
  private final int pageSize;
  private int node;

  Projection(List<NodeClient> nodes, CartTables tables, int pageSize) {
    this.nodes = List.copyOf(nodes);
    this.tables = tables;
    this.pageSize = pageSize;
  }

  /**
   * Returns the cursor at the current end of the feed. Events that become final later follow it.
   */
  static String end(NodeClient node) {
    return page(node, "end", 1).path("next").asText();
  }

  /**
   * Applies the next page.
   *
   * @return whether more events are available
   * @throws CompletionException if the request fails on every node
   */
  boolean step() throws SQLException {
    String from = tables.cursor();
    JsonNode page = next(from);
    if (!from.equals(page.path("next").asText())) {
      tables.take(from, page);
    }
    return !page.path("end").asBoolean();
  }

  private JsonNode next(String from) {
    for (int tries = 1; ; tries++) {
      try {
        return page(nodes.get(node), from, pageSize);
      } catch (CompletionException e) {
        if (e.getCause() instanceof NodeException no && no.status() == GONE) {
          throw new IllegalStateException(
              "events after the cursor are no longer in the journal; start with a new database", e);
        }
        if (tries == nodes.size()) {
          throw e;
        }
        node = (node + 1) % nodes.size();
      }
    }
  }

  private static JsonNode page(NodeClient node, String from, int limit) {
    return node.get("/v1/feed?type=cart&limit=" + limit + "&from=" + NodeClient.segment(from))
        .join();
  }
}
