package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.JsonNode;

/**
 * The event of a text or a list: inserted runs with their neighbours, and deleted ranges, by the
 * ids of elements.
 *
 * @param runs {@code {"ada:1":{"after":ID,"before":ID,"text":"hi"}}}; of a list with {@code
 *     elements}
 * @param deletions {@code {"bob:4":2}}: first id and length
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonTypeName("spliced")
public record SequenceDelta(
    @JsonProperty("runs") JsonNode runs, @JsonProperty("deletions") JsonNode deletions) {
  /** Brings numbers into one form, so that an event equals what is read back. */
  public SequenceDelta {
    runs = JsonValues.canonical(runs);
    deletions = JsonValues.canonical(deletions);
  }
}
