package dev.converge.node.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The bounds and conditions of an index query, and the conversion of its values to JSON. */
final class IndexConditions {
  private static final Pattern LITERAL =
      Pattern.compile("true|false|null|-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?");

  private static final Pattern CONDITION = Pattern.compile("(?s)([^=!<>]+)(!=|<=|>=|=|<|>)(.*)");

  /** One of the values between commas. A string in double quotes may have commas. */
  private static final Pattern ALTERNATIVE =
      Pattern.compile("\\G(?:^|,)(\\s*\"(?:[^\"\\\\]|\\\\.)*+\"\\s*(?=,|$)|[^,]*)");

  @Option(names = "--from", paramLabel = "VALUE", description = "Inclusive lower bound.")
  private @Nullable String from;

  @Option(names = "--above", paramLabel = "VALUE", description = "Exclusive lower bound.")
  private @Nullable String above;

  @Option(names = "--to", paramLabel = "VALUE", description = "Inclusive upper bound.")
  private @Nullable String to;

  @Option(names = "--below", paramLabel = "VALUE", description = "Exclusive upper bound.")
  private @Nullable String below;

  @Option(
      names = "--where",
      paramLabel = "CONDITION",
      description =
          "Condition on any field of the index, with =, !=, <, <=, > or >=, such as"
              + " 'fields.total>=100'. After = and !=, commas separate alternatives. Repeatable.")
  private List<String> where = new ArrayList<>();

  private record Condition(String column, String operator, List<String> values) {}

  /** Adds the query parameters; {@code invalid} makes the exception for contradicting bounds. */
  RequestPath addTo(
      RequestPath path, List<String> values, Function<String, ParameterException> invalid) {
    if ((from != null && above != null) || (to != null && below != null)) {
      throw invalid.apply("Specify at most one of --from and --above, and one of --to and --below");
    }
    String equal = values.stream().map(IndexConditions::scalar).collect(Collectors.joining(","));
    return path.with("equal", values.isEmpty() ? null : equal)
        .with("from", bound(from))
        .with("above", bound(above))
        .with("to", bound(to))
        .with("below", bound(below))
        .with("where", where.isEmpty() ? null : whereParameter(invalid));
  }

  private ObjectNode whereParameter(Function<String, ParameterException> invalid) {
    ObjectNode columns = Json.object();
    for (String argument : where) {
      Condition condition =
          parse(argument)
              .orElseThrow(() ->
                  invalid.apply(
                      "--where needs a field, an operator and a value, not '%s'; put it in quotes, as in 'fields.total>=100'"
                          .formatted(argument)));
      ObjectNode operators = columns.withObjectProperty(condition.column());
      if (operators.has(condition.operator())) {
        throw invalid.apply(
            "--where has two conditions '%s%s'; separate several values with commas"
                .formatted(condition.column(), condition.operator()));
      }
      String values =
          condition.values().stream()
              .flatMap(it -> readings(it, condition.operator()))
              .collect(Collectors.joining(","));
      operators.putRawValue(condition.operator(), new RawValue("[" + values + "]"));
    }
    return columns;
  }

  /** A bare 7 can be an amount or a code, and a list of codes must not lose some in silence. */
  private static Stream<String> readings(String value, String operator) {
    boolean isNumber = LITERAL.matcher(value).matches() && !Character.isLetter(value.charAt(0));
    return isNumber && !operator.matches("[<>].*")
        ? Stream.of(value, Json.text(value).toString())
        : Stream.of(scalar(value));
  }

  private static Optional<Condition> parse(String argument) {
    Matcher parts = CONDITION.matcher(argument);
    if (!parts.matches()) {
      return Optional.empty();
    }
    List<String> values =
        ALTERNATIVE.matcher(parts.group(3)).results().map(it -> it.group(1).strip()).toList();
    return values.contains("") || parts.group(3).startsWith("=")
        ? Optional.empty()
        : Optional.of(new Condition(parts.group(1).strip(), parts.group(2), values));
  }

  boolean hasConditions() {
    return hasBounds() || !where.isEmpty();
  }

  boolean hasBounds() {
    return bounds().findAny().isPresent();
  }

  /** Returns a likely reason for an empty result. */
  Optional<String> hint(List<String> values) {
    return Stream.of(
            values.stream(),
            bounds(),
            where.stream()
                .flatMap(it -> parse(it).stream())
                .filter(it -> it.operator().matches("[<>].*"))
                .flatMap(it -> it.values().stream()))
        .flatMap(Function.identity())
        .filter(value -> LITERAL.matcher(value).matches())
        .findFirst()
        .map(value -> "Nothing matches. If " + value + " is a string, pass '\"" + value + "\"'.")
        .or(() ->
            values.stream()
                .filter(it -> it.contains(","))
                .findFirst()
                .map(it ->
                    "Nothing matches. "
                        + it
                        + " is one value; for several, use --where FIELD=A,B."));
  }

  /** Returns an argument as JSON. The node validates a string that the user has quoted. */
  static String scalar(String argument) {
    boolean isQuoted =
        argument.length() >= 2 && argument.startsWith("\"") && argument.endsWith("\"");
    return isQuoted || LITERAL.matcher(argument).matches()
        ? argument
        : Json.text(argument).toString();
  }

  private static @Nullable String bound(@Nullable String argument) {
    return argument == null ? null : scalar(argument);
  }

  private Stream<String> bounds() {
    return Stream.of(
            Optional.ofNullable(from),
            Optional.ofNullable(above),
            Optional.ofNullable(to),
            Optional.ofNullable(below))
        .flatMap(Optional::stream);
  }
}
