package dev.converge.node.cli;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that select and sort entities by an index, which find and export share. */
final class FindOptions {
  @Mixin private IndexConditions conditions = new IndexConditions();

  @Option(
      names = "--search",
      paramLabel = "TEXT",
      description = "Words to find in a text index. The best matches come first.")
  private @Nullable String search;

  @Option(
      names = "--match",
      paramLabel = "MODE",
      description = "How --search compares: words (default), prefix or phrase.")
  private @Nullable String match;

  @Option(names = "--descending", description = "Put the highest values first.")
  private boolean descending;

  @Option(
      names = "--sort",
      paramLabel = "FIELD",
      description = "Field of the index to sort by. Default: the order of the index.")
  private @Nullable String sort;

  boolean hasOrder() {
    return descending || sort != null;
  }

  /** Returns whether an option was given that needs an index. */
  boolean needsIndex() {
    return hasOrder() || conditions.hasConditions() || search != null || match != null;
  }

  /** Adds the query parameters; {@code invalid} makes the exception for a wrong option. */
  RequestPath addTo(
      RequestPath path,
      @Nullable String index,
      List<String> values,
      Function<String, ParameterException> invalid) {
    return conditions
        .addTo(path, values, invalid)
        .with("index", index)
        .with("search", search)
        .with("match", match)
        .with("sort", sort)
        .with("order", descending ? "desc" : null);
  }

  /** Returns a likely reason for an empty result. */
  Optional<String> hint(List<String> values) {
    return conditions.hint(values);
  }
}
