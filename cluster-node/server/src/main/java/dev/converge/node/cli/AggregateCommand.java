package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the aggregates of a secondary index. */
@Command(
    name = "aggregate",
    description = {
      "Count and add up the last field of a secondary index.",
      "Prints the count, sum, minimum and maximum for each group. Values, bounds and --where select the"
          + " entries as in 'converge find'.",
      "Exits with code 1 if a group mixes numbers with other values and therefore has no sum, or"
          + " if the index omits entities that it cannot index."
    },
    mixinStandardHelpOptions = true)
final class AggregateCommand extends DataCommand {
  @Parameters(
      index = "0",
      paramLabel = "TYPE",
      converter = EntityArgument.Segment.class,
      description = "Entity type, such as order.")
  private String type = "";

  @Parameters(index = "1", paramLabel = "INDEX", description = "Index name.")
  private String index = "";

  @Parameters(
      index = "2..*",
      paramLabel = "VALUE",
      description = "Value of a leading field. Put -- before a value that starts with a dash.")
  private List<String> values = new ArrayList<>();

  @Mixin private IndexConditions conditions = new IndexConditions();

  @Option(
      names = "--group",
      paramLabel = "N",
      description = "Group by the first N fields of the index. Default: 0, for one total.")
  private int group;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Include only the ids that start with this string.")
  private @Nullable String prefix;

  @Override
  public Integer call() throws CommandFailedException {
    RequestPath query =
        conditions
            .addTo(
                new RequestPath("/v1/aggregates/" + EntityArgument.encoded(type)),
                values,
                this::invalid)
            .with("index", index)
            .with("prefix", prefix)
            .with("group", group)
            .with("limit", PAGE);
    if (conditions.hasBounds() && group > values.size()) {
      notice(
          ("The bounds select groups: they apply to field "
                  + (values.size() + 1)
                  + " of the index.")
              + " To bound a later field, use --where.");
    }
    DataClient client = connect();
    Output out = output();
    long mixed = 0;
    long unreadable = 0;
    boolean isEmpty = true;
    boolean hasAnyNumber = false;
    String after = null;
    do {
      JsonNode page = client.read(query.with("after", after)).body();
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("GROUP", "COUNT", "SUM", "MIN", "MAX"));
      for (JsonNode one : page.path("groups")) {
        rows.add(row(one));
        mixed += isMixed(one) ? 1 : 0;
        hasAnyNumber |= hasNumbers(one);
        isEmpty &= one.path("count").asLong() == 0;
      }
      if (isJson()) {
        page.path("groups").forEach(one -> out.line(TerminalText.json(one)));
      } else {
        Columns.lines(rows).stream().skip(after == null ? 0 : 1).forEach(out::line);
      }
      unreadable = Math.max(unreadable, page.path("unreadable").asLong());
      after = out.flush() ? page.path("next").textValue() : null;
    } while (after != null);
    if (isEmpty) {
      conditions.hint(values).ifPresent(this::notice);
    } else if (!hasAnyNumber) {
      notice(
          "The entries are only counted, because the index's last field is no number in any of"
              + " them. For a sum, check the field's path, and store amounts as JSON numbers.");
    }
    if (mixed > 0) {
      notice(
          "Groups that have no sum, because some of their values are not numbers: "
              + mixed
              + ". Store amounts as JSON numbers; --json shows the sum of those that are.");
    }
    if (unreadable > 0) {
      notice(ListingCommand.omitted(unreadable));
    }
    return mixed > 0 || unreadable > 0 ? 1 : 0;
  }

  /** A column without any number, such as a status, is only counted. */
  private static boolean isMixed(JsonNode group) {
    return group.path("nonNumeric").asLong() > 0 && hasNumbers(group);
  }

  private static boolean hasNumbers(JsonNode group) {
    return group.path("count").asLong()
        > group.path("nonNumeric").asLong() + group.path("missing").asLong();
  }

  private static List<String> row(JsonNode group) {
    String key =
        group.path("key").valueStream().map(TerminalText::json).collect(Collectors.joining(","));
    return List.of(
        key.isEmpty() ? "all" : key,
        shown(group.path("count")),
        shown(group.path("sum")),
        shown(group.path("min")),
        shown(group.path("max")));
  }

  private static String shown(JsonNode value) {
    return value.isNull() ? "-" : TerminalText.json(value);
  }
}
