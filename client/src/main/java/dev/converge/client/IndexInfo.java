package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * A secondary index on the responding node. The numbers are 0 for a token whose scope covers only a
 * part of the type.
 *
 * @param name the name for {@link Find#by}
 * @param paths the path of each column in the JSON of the state
 * @param isReady whether the index serves queries; false while it is being built, or while a
 *     partition is closed
 * @param scanned the number of entities that the running or last build has read
 * @param lag the number of journal rows that the index has not processed yet
 * @param unreadable the number of entities that the index omits; see {@link EntityPage#unreadable}
 * @param failure the reason why the index currently makes no progress, if any
 */
public record IndexInfo(
    String name,
    List<String> paths,
    boolean isReady,
    long scanned,
    long lag,
    long unreadable,
    Optional<String> failure) {
  public IndexInfo {
    paths = List.copyOf(paths);
  }

  static IndexInfo of(JsonNode index) {
    return new IndexInfo(
        index.path("name").asText(),
        index.path("paths").valueStream().map(JsonNode::asText).toList(),
        index.path("ready").asBoolean(),
        index.path("scanned").asLong(),
        index.path("lag").asLong(),
        index.path("unreadable").asLong(),
        Optional.ofNullable(index.path("failure").textValue()));
  }
}
