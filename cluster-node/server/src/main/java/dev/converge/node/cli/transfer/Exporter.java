package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Terminal.number;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.Endpoint.Response;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.SessionToken;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Exports the states of one type, page by page. An instance is for one export. */
public final class Exporter {
  private static final Set<String> ARRAYS = Set.of("ids", "entities", "problems");

  private final Endpoint endpoint;
  private final String prefix;
  private final Optional<ByIndex> selection;
  private final @Nullable BuiltInType builtIn;
  private final List<String> omittedFields;
  private @Nullable String next;
  private long exported;
  private long unreadable;
  private long unindexed;

  /**
   * The entities that an index selects.
   *
   * @param query the parameters of the list, from its question mark on
   * @param hint a likely reason if there are none
   */
  public record ByIndex(String query, Optional<String> hint) {}

  /** Creates an export of the entities whose id starts with {@code prefix}. */
  public Exporter(Endpoint endpoint, String prefix, Optional<ByIndex> selection) {
    this.selection = selection;
    this.endpoint = endpoint;
    this.prefix = prefix;
    JsonNode description = endpoint.description();
    this.builtIn = BuiltInType.of(endpoint.type(), description);
    this.omittedFields = description.path("omits").valueStream().map(JsonNode::asText).toList();
  }

  /**
   * Writes all states that the node can read.
   *
   * @param hasBom whether a CSV file starts with a byte order mark
   * @throws TransferException if the node does not return all pages
   */
  public void writeTo(Writer out, FileFormat format, boolean hasBom) throws IOException {
    checkAccess();
    if (format == FileFormat.JSONL) {
      readAll((id, state) -> {
        ObjectNode line = Json.object().put("id", id);
        line.set("state", state);
        out.write(ExactJson.show(line));
        out.write('\n');
      });
      return;
    }
    try (CsvExport csv = new CsvExport(builtIn)) {
      readAll(csv);
      out.write(hasBom ? CsvRecords.BYTE_ORDER_MARK : "");
      csv.finish(out);
    }
  }

  /**
   * Writes the states as CSV for the user of a spreadsheet.
   *
   * @param columns the paths of the fields; empty for the id and all fields
   */
  public void writePlain(Writer out, List<String> columns, PlainCells cells) throws IOException {
    checkAccess();
    try (PlainCsv csv = new PlainCsv(builtIn == BuiltInType.DOCUMENT, columns, cells)) {
      readAll(csv);
      csv.finish(out);
      if (exported > 0 && !csv.absent().isEmpty()) {
        endpoint
            .terminal()
            .notice(
                "Warning: the columns "
                    + csv.absent()
                    + " are empty, because no exported entity has such a field; check their names.");
      }
    }
  }

  /** Prints the summary, and returns whether the export has all entities. */
  public boolean report() {
    String omitted = unreadable == 0 ? "" : ", unreadable and omitted: " + number(unreadable);
    endpoint.terminal().notice("Exported entities: " + number(exported) + omitted + ".");
    if (exported == 0) {
      selection.flatMap(ByIndex::hint).ifPresent(endpoint.terminal()::notice);
    }
    if (unindexed > 0) {
      endpoint
          .terminal()
          .notice(
              "The export may be incomplete. Entities that are missing from the index: "
                  + number(unindexed)
                  + ". Search the node's log for 'is omitted from'.");
    }
    // This is no failure, because the fields may be caches.
    if (!omittedFields.isEmpty()) {
      endpoint
          .terminal()
          .notice(
              "Warning: the export omits the fields "
                  + omittedFields
                  + ", which have no getter. Annotate them with @JsonProperty, or use a backup."
                  + " If they are only caches, mark them transient.");
    }
    return unreadable == 0 && unindexed == 0;
  }

  /** A list omits what its caller may not read, so the export would look complete without it. */
  private void checkAccess() throws IOException {
    JsonNode caller = endpoint.caller();
    if (!caller.has("role")) {
      endpoint
          .terminal()
          .notice("Cannot read /v1/session, so the export may be limited by the token's access.");
    }
    if (caller.has("groups")) {
      endpoint.terminal().notice("Access rules limit the export to what this user may read.");
    }
    if (caller.has("types")) {
      List<String> types = caller.path("types").valueStream().map(JsonNode::asText).toList();
      List<String> ids = new Scopes(List.of(), types).idsWithin(endpoint.type(), prefix);
      if (ids.isEmpty()) {
        throw new TransferException(
            "Cannot export '%s:%s', because the token has only the scopes %s; use another token."
                .formatted(endpoint.type(), prefix, types));
      }
      if (!ids.contains(prefix)) {
        endpoint.terminal().notice("The token limits the export to the id prefixes " + ids + ".");
      }
    }
  }

  private void readAll(StateWriter writer) throws IOException {
    if (selection.isEmpty()) {
      readPages("?states=true", Map.of(), counting(writer));
      return;
    }
    // Only a session read waits for an index that lags, rather than omitting entities.
    Map<String, String> session = Map.of(Endpoint.CONTEXT_HEADER, SessionToken.EMPTY.text());
    // An index has an entity once for each element of an array, and again if it moves.
    try (SeenIds seen = new SeenIds()) {
      StateWriter counted = counting(writer);
      readPages(
          selection.get().query() + "&states=true&limit=1000&read=session",
          session,
          (id, state) -> {
            if (seen.add(id)) {
              counted.write(id, state);
            }
          });
    }
  }

  private StateWriter counting(StateWriter writer) {
    return (id, state) -> {
      writer.write(id, state);
      endpoint.terminal().count("Exported entities:", ++exported);
    };
  }

  private void readPages(String list, Map<String, String> headers, StateWriter writer)
      throws IOException {
    String query = list + (prefix.isEmpty() ? "" : "&prefix=" + Endpoint.encoded(prefix));
    readPage(query, headers, writer);
    for (String after = next; after != null; after = next) {
      readPage(query + "&after=" + Endpoint.encoded(after), headers, writer);
    }
  }

  private void readPage(String query, Map<String, String> headers, StateWriter writer)
      throws IOException {
    next = null;
    try (Response response = endpoint.send(query, headers, null)) {
      if (!response.isSuccess()) {
        throw endpoint.failure(response);
      }
      ExactJson.stream(
          response.body().input(), ARRAYS, (field, value) -> accept(field, value, writer));
    }
  }

  private void accept(String field, JsonNode value, StateWriter writer) throws IOException {
    if (field.equals("entities")) {
      JsonNode state = value.path("state");
      if (builtIn != null && state instanceof ObjectNode object) {
        builtIn.removeMetadata(object);
      }
      writer.write(value.path("id").asText(), state);
    } else if (field.equals("unreadable")) {
      unindexed = Math.max(unindexed, value.asLong());
    } else if (field.equals("problems")) {
      unreadable++;
      String detail = value.path("problem").path("detail").asText();
      endpoint.terminal().notice("Cannot export '" + value.path("id").asText() + "': " + detail);
    } else if (field.equals("next") && value.isTextual()) {
      next = value.asText();
    }
  }
}
