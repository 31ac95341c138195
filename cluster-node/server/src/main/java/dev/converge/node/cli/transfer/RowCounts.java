package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;

/** The numbers of rows by their effect. Rejected rows and unknown effects are not among them. */
record RowCounts(long created, long changed, long unchanged, long skipped) {
  static final RowCounts NONE = new RowCounts(0, 0, 0, 0);

  static RowCounts of(JsonNode json) {
    return new RowCounts(
        json.path("created").asLong(),
        json.path("changed").asLong(),
        json.path("unchanged").asLong(),
        json.path("skipped").asLong());
  }

  ObjectNode json() {
    return Json.object()
        .put("created", created)
        .put("changed", changed)
        .put("unchanged", unchanged)
        .put("skipped", skipped);
  }

  RowCounts plus(Outcome outcome) {
    return switch (outcome) {
      case CREATED -> new RowCounts(created + 1, changed, unchanged, skipped);
      case CHANGED -> new RowCounts(created, changed + 1, unchanged, skipped);
      case UNCHANGED -> new RowCounts(created, changed, unchanged + 1, skipped);
      case SKIPPED, SKIPPED_AND_DELETED -> new RowCounts(created, changed, unchanged, skipped + 1);
      case REJECTED, UNKNOWN -> this;
    };
  }

  long total() {
    return created + changed + unchanged + skipped;
  }
}
