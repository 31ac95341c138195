package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.Endpoint.Response;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Stops an import whose rows already exist under the ids that version 0.4.0 gave them. It looks up
 * only a sample, because each row costs two requests.
 *
 * @param rows the number of rows in the file
 */
record FormerIds(Endpoint endpoint, TargetType type, long rows) {
  /** So many rows are taken from the start, from the end, and spread over the file. */
  private static final int SAMPLE = 50;

  private static final String REMEDY =
      " Pass --read-as 0.4.0 to keep the former ids, or --read-as 0.5.0 to use the new ones.";

  /** Compares two readings of one file. */
  void requireUnused(RowSource present, RowSource former) throws IOException {
    Map<Long, String> formerIds = sample(former);
    String finding = null;
    for (Map.Entry<Long, String> row : sample(present).entrySet()) {
      String id = row.getValue();
      String formerId = formerIds.getOrDefault(row.getKey(), id);
      if (id.equals(formerId)) {
        continue;
      }
      if (exists(id)) {
        return; // the new ids are in use already
      }
      if (finding == null && exists(formerId)) {
        finding =
            "Row %s would create %s, but version 0.4.0 gave it the id %s, which exists."
                .formatted(row.getKey(), quoted(id), quoted(formerId));
      }
    }
    if (finding != null) {
      throw new TransferException(finding + REMEDY);
    }
  }

  /** Returns ids by their line. */
  private SortedMap<Long, String> sample(RowSource source) throws IOException {
    SortedMap<Long, String> ids = new TreeMap<>();
    try {
      Step.readAll(
          source,
          type,
          step -> {
            long n = step.number();
            if (step.problem() == null
                && (n < SAMPLE || n >= rows - SAMPLE || n % (1 + rows / SAMPLE) == 0)) {
              ids.put(step.origin().line(), step.id());
            }
          });
    } catch (TransferException ambiguous) {
      // Only the former reading can still stop, and that is no reason to refuse the present one.
    }
    return ids;
  }

  private boolean exists(String id) throws IOException {
    ObjectNode entity = Json.object();
    try (Response response = endpoint.send("/" + Endpoint.encoded(id), Map.of(), null)) {
      // An id that is invalid or closed to this token is none that its imports have written.
      if (response.isSuccess()) {
        ExactJson.stream(response.body().input(), Set.of(), entity::set);
      }
    }
    return !entity.path("version").isEmpty()
        && !(type.isDocument() && entity.path("state").path("deleted").asBoolean());
  }
}
