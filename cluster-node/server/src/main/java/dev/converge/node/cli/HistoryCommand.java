package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.CommandFailedException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the events of one entity. */
@Command(
    name = "history",
    description = {
      "Print the events of an entity, oldest first.",
      "Each line has the time, the dot, the decision and the event. Events that are not final can"
          + " still change their position and decision."
    },
    mixinStandardHelpOptions = true)
final class HistoryCommand extends DataCommand {
  /** Each page of old events costs the node a refold. It also limits a page's bytes. */
  private static final int HISTORY_PAGE = 5_000;

  @Mixin private EntityArgument entity = new EntityArgument();

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "Print only the newest N events. Default: all events.")
  private @Nullable Integer last;

  @Option(names = "--states", description = "Also print the state after each event.")
  private boolean withStates;

  @Override
  public Integer call() throws CommandFailedException {
    int wanted = last == null ? Integer.MAX_VALUE : last;
    if (wanted < 1) {
      throw invalid("--last must be at least 1, not " + wanted);
    }
    DataClient client = connect();
    Output out = output();
    // The end is fixed first, so that the command also finishes for a busy entity.
    long end = page(client, -1, 1, false).path("total").asLong();
    long from = Math.max(0, end - wanted);
    while (from < end) {
      JsonNode page = page(client, from, Math.min(HISTORY_PAGE, end - from), withStates);
      long first = page.path("from").asLong();
      if (first > from) {
        notice("Compaction has removed the events before position " + first + ".");
      }
      long position = first;
      for (JsonNode event : page.path("events")) {
        if (position < end) {
          out.line(render(event, EntityText::event));
        }
        position++;
      }
      if (!out.flush()) {
        return 0;
      }
      if (position <= from) {
        throw new CommandFailedException(
            "The history is incomplete: the responding node has only "
                + page.path("total").asLong()
                + " of "
                + end
                + " events. Repeat the command.");
      }
      from = position;
    }
    return 0;
  }

  private JsonNode page(DataClient client, long from, long limit, boolean states)
      throws CommandFailedException {
    RequestPath path = new RequestPath(entity.path("history"));
    return client.read(path.with("from", from).with("limit", limit).flag("states", states)).body();
  }
}
