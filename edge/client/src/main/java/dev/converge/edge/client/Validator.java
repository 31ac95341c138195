package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/**
 * Checks a document before a write to it is queued. See {@link EdgeClient#validate}. It can wrap
 * any JSON Schema library.
 */
@FunctionalInterface
public interface Validator {
  /**
   * Returns the errors of a document. Called on the writing thread while the client is locked, so
   * it must not block.
   *
   * @param fields a copy of the document's fields, with sealed fields decrypted
   * @return a message for each invalid value, by its JSON Pointer within the fields, such as {@code
   *     /lines/0/count}; empty if the document is valid
   */
  Map<String, String> errors(JsonNode fields);
}
