package dev.converge.node.cli;

import dev.converge.node.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The bounds of an index query, and the conversion of its values to JSON. */
final class IndexConditions {
  private static final Pattern LITERAL =
      Pattern.compile("true|false|null|-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?");

  @Option(names = "--from", paramLabel = "VALUE", description = "Inclusive lower bound.")
  private @Nullable String from;

  @Option(names = "--above", paramLabel = "VALUE", description = "Exclusive lower bound.")
  private @Nullable String above;

  @Option(names = "--to", paramLabel = "VALUE", description = "Inclusive upper bound.")
  private @Nullable String to;

  @Option(names = "--below", paramLabel = "VALUE", description = "Exclusive upper bound.")
  private @Nullable String below;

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
        .with("below", bound(below));
  }

  boolean hasBounds() {
    return bounds().findAny().isPresent();
  }

  /** Returns a likely reason for an empty result. */
  Optional<String> hint(List<String> values) {
    return Stream.concat(values.stream(), bounds())
        .filter(value -> LITERAL.matcher(value).matches())
        .findFirst()
        .map(value -> "Nothing matches. If " + value + " is a string, pass '\"" + value + "\"'.");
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
