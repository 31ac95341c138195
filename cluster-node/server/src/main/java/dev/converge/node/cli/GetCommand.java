package dev.converge.node.cli;

import dev.converge.node.cli.common.CommandFailedException;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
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

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "Print the state at a past time, such as 2026-03-10T12:00:00Z.")
  private @Nullable String time;

  @Option(
      names = "--after",
      paramLabel = "EVENT",
      description = "Print the state after an event of the history, such as node-1:3.")
  private @Nullable String event;

  @Override
  public Integer call() throws CommandFailedException {
    if (Stream.of(level, time, event).filter(Objects::nonNull).count() > 1) {
      throw invalid("--read, --at and --after exclude each other; give only one of them");
    }
    if (time == null && event == null) {
      printEntity(connect().read(new RequestPath(entity.path()).with("read", level)));
    } else {
      RequestPath past = new RequestPath(entity.path("past")).with("at", time).with("after", event);
      // The tag of a past state is of no use as a precondition.
      Output out = output();
      out.line(render(connect().read(past).body(), EntityText::details));
      out.flush();
    }
    return 0;
  }
}
