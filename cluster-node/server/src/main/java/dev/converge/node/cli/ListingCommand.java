package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of the commands that print the pages of {@code GET /v1/entities/TYPE}. */
abstract class ListingCommand extends DataCommand {
  @Parameters(
      index = "0",
      paramLabel = "TYPE",
      converter = EntityArgument.Segment.class,
      description = "Entity type, such as cart.")
  private String type = "";

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Include only the ids that start with this string.")
  private @Nullable String prefix;

  @Option(names = "--states", description = "Print each entity's state after its id.")
  private boolean states;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Print at most this many entities. Default: no limit.")
  private @Nullable Long limit;

  /**
   * The result of a listing.
   *
   * @param entities the number of entities that were printed or counted
   * @param isComplete false if some entities could not be read
   */
  record Listed(long entities, boolean isComplete) {
    int exitCode() {
      return isComplete ? 0 : 1;
    }
  }

  final String type() {
    return type;
  }

  final boolean hasPrefix() {
    return prefix != null;
  }

  final boolean hasPageOptions() {
    return states || limit != null;
  }

  /** Returns the path that selects the type and the prefix. */
  final RequestPath selection() {
    return RequestPath.ofType(type).with("prefix", prefix);
  }

  /** Prints the entities that {@code query} selects. A page is written before the next is read. */
  final Listed printPages(RequestPath query) throws CommandFailedException {
    long wanted = limit == null ? Long.MAX_VALUE : limit;
    if (wanted < 1) {
      throw invalid("--limit must be at least 1, not " + wanted);
    }
    DataClient client = connect();
    Output out = output();
    long printed = 0;
    long unreadable = 0;
    boolean hasProblems = false;
    String after = null;
    do {
      long size = Math.min(PAGE, wanted - printed);
      JsonNode page =
          client.read(query.flag("states", states).with("limit", size).with("after", after)).body();
      for (JsonNode entry : page.path(states ? "entities" : "ids")) {
        JsonNode entity = states ? entry : Json.object().put("id", entry.asText());
        out.line(render(entity, EntityText::listed));
        printed++;
      }
      if (!out.flush()) {
        return new Listed(printed, !hasProblems);
      }
      for (JsonNode failure : page.path("problems")) {
        hasProblems = true;
        notice(
            "Cannot read "
                + TerminalText.name(failure.path("id").asText())
                + ": "
                + failure.path("problem").path("detail").asText());
      }
      // Every page of a query repeats the count for the entire type.
      unreadable = Math.max(unreadable, page.path("unreadable").asLong());
      after = page.path("next").textValue();
    } while (after != null && printed < wanted);
    reportUnreadable(unreadable);
    return new Listed(printed, !hasProblems && unreadable == 0);
  }

  final void reportUnreadable(long entities) {
    if (entities > 0) {
      notice(omitted(entities));
    }
  }

  static String omitted(long entities) {
    return "The result may be incomplete. Entities that are missing from the index, because they"
        + " cannot be read or exceed its limits: "
        + entities
        + ". The node's log names them with the cause; search it for 'is omitted from'.";
  }
}
