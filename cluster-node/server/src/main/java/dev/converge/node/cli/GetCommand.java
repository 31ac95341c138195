package dev.converge.node.cli;

import dev.converge.node.cli.common.CommandFailedException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints one entity. */
@Command(
    name = "get",
    description = {
      "Print the state of an entity.",
      "Also prints its version, and its ETag for the --if-match option of converge run. An"
          + " unused id has the type's empty state."
    },
    mixinStandardHelpOptions = true)
final class GetCommand extends DataCommand {
  enum Level {
    LOCAL,
    MAJORITY,
    LINEARIZABLE;

    /** The HTTP API and shell completion use this spelling. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Mixin private EntityArgument entity = new EntityArgument();

  @Option(
      names = "--read",
      paramLabel = "LEVEL",
      description =
          "Consistency level: local, majority or linearizable. Default: the type's configured level.")
  private @Nullable Level level;

  @Override
  public Integer call() throws CommandFailedException {
    printEntity(connect().read(new RequestPath(entity.path()).with("read", level)));
    return 0;
  }
}
