package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** A client for one document. Thread-safe. */
public final class DocumentClient {
  private final EntityClient entities;
  private final String id;

  /**
   * The contents of a document.
   *
   * @param fields the field values by name
   * @param deleted whether the document is deleted
   */
  public record Document(Map<String, JsonNode> fields, boolean deleted) {
    public Document {
      fields = Map.copyOf(fields);
    }
  }

  DocumentClient(EntityClient entities, String id) {
    this.entities = entities;
    this.id = id;
  }

  private static Document document(Entity entity) {
    Map<String, JsonNode> fields = new TreeMap<>();
    entity.state().path("fields").properties().forEach(e -> fields.put(e.getKey(), e.getValue()));
    return new Document(fields, entity.state().path("deleted").asBoolean());
  }

  /** Returns the document, including every change that this session has observed. */
  public CompletionStage<Document> get() {
    return Later.map(entities.get(id), DocumentClient::document);
  }

  /** Sets the given fields and leaves all others unchanged. */
  public CompletionStage<Document> patch(Map<String, ?> fields) {
    return Later.map(
        entities.run(id, Command.of("patch").with("fields", fields)), DocumentClient::document);
  }

  /** Replaces all fields of the document with the given ones. */
  public CompletionStage<Document> replace(Map<String, ?> fields) {
    return Later.map(
        entities.run(id, Command.of("replace").with("fields", fields)), DocumentClient::document);
  }

  /** Deletes the document. */
  public CompletionStage<Document> delete() {
    return Later.map(entities.run(id, Command.of("delete")), DocumentClient::document);
  }

  /** Brings a deleted document back with its last fields. */
  public CompletionStage<Document> restore() {
    return Later.map(entities.run(id, Command.of("restore")), DocumentClient::document);
  }
}
