package dev.converge.examples.readmodel;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.client.ProblemException;
import java.sql.SQLException;
import java.util.concurrent.CompletionException;

/**
 * Applies final events from the feed to the tables, one page at a time. A cursor is valid on every
 * node, so the client can fail over between pages. Not thread-safe.
 */
final class Projection {
  /** The number of events per transaction. */
  static final int PAGE = 200;

  private static final int GONE = 410;

  private final ConvergeClient client;
  private final CartTables tables;
  private final int pageSize;

  Projection(ConvergeClient client, CartTables tables, int pageSize) {
    this.client = client;
    this.tables = tables;
    this.pageSize = pageSize;
  }

  /**
   * Returns the cursor at the current end of the feed. Events that become final later follow it.
   */
  static String end(ConvergeClient node) {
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
    try {
      return page(client, from, pageSize);
    } catch (CompletionException e) {
      if (e.getCause() instanceof ProblemException problem && problem.status() == GONE) {
        throw new IllegalStateException(
            "events after the cursor are no longer in the journal; start with a new database", e);
      }
      throw e;
    }
  }

  private static JsonNode page(ConvergeClient client, String from, int limit) {
    return client.feedPage("cart", from, limit).toCompletableFuture().join();
  }
}
