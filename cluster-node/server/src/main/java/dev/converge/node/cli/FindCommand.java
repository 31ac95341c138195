package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Queries a secondary index, or lists the indexes of a type. */
@Command(
    name = "find",
    description = {
      "Find entities by a secondary index.",
      "Each VALUE must equal one leading field of the index, and the bounds apply to the next"
          + " field. A JSON number, true, false or null is used as such, and any other value as a"
          + " string. To search for digits as a string, pass the double quotes too: '\"10115\"'.",
      "Exits with code 1 if the index is being built, or omits entities that it cannot index."
    },
    mixinStandardHelpOptions = true)
final class FindCommand extends ListingCommand {

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "INDEX",
      description = "Index name. Without it, the type's indexes are listed.")
  private @Nullable String index;

  @Parameters(
      index = "2..*",
      paramLabel = "VALUE",
      description = "Value of a leading field. Put -- before a value that starts with a dash.")
  private List<String> values = new ArrayList<>();

  @Mixin private FindOptions find = new FindOptions();

  @Option(names = "--count", description = "Print only the number of matching index entries.")
  private boolean count;

  @Override
  public Integer call() throws CommandFailedException {
    if (index == null) {
      return printIndexes();
    }
    if (count && (find.hasOrder() || hasPageOptions())) {
      throw invalid("--count cannot be combined with --states, --limit, --sort or --descending");
    }
    RequestPath query = find.addTo(selection(), index, values, this::invalid);
    Listed listed = count ? printCount(query) : printPages(query);
    if (listed.entities() == 0) {
      find.hint(values).ifPresent(this::notice);
    }
    return listed.exitCode();
  }

  private Listed printCount(RequestPath query) throws CommandFailedException {
    JsonNode result = connect().read(query.flag("count", true)).body();
    long entries = result.path("count").asLong();
    long unreadable = result.path("unreadable").asLong();
    Output out = output();
    out.line(render(Json.object().put("count", entries), _ -> Long.toString(entries)));
    out.flush();
    reportUnreadable(unreadable);
    return new Listed(entries, unreadable == 0);
  }

  private int printIndexes() throws CommandFailedException {
    if (count || hasPrefix() || hasPageOptions() || find.needsIndex()) {
      throw invalid("Specify the INDEX to search; without options, the command lists the indexes");
    }
    RequestPath path = new RequestPath("/v1/types/" + EntityArgument.encoded(type()) + "/indexes");
    JsonNode indexes = connect().read(path).body().path("indexes");
    Output out = output();
    if (indexes.isEmpty()) {
      notice("The type " + type() + " has no indexes; declare them in converge.indexes.");
    } else if (isJson()) {
      indexes.forEach(one -> out.line(TerminalText.json(one)));
    } else {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("INDEX", "FIELDS", "STATUS"));
      indexes.forEach(one -> rows.add(row(one)));
      Columns.lines(rows).forEach(out::line);
    }
    out.flush();
    return 0;
  }

  private static List<String> row(JsonNode info) {
    List<String> fields = new ArrayList<>();
    info.path("paths").forEach(path -> fields.add(TerminalText.name(path.asText())));
    String status = info.path("ready").asBoolean() ? "ready" : "building";
    return List.of(
        TerminalText.name(info.path("name").asText()),
        String.join(", ", fields),
        info.hasNonNull("failure")
            ? "failing: " + TerminalText.escape(info.path("failure").asText())
            : status);
  }
}
