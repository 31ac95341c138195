package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.DataClient.Response;
import dev.converge.node.cli.DataClient.UnavailableException;
import dev.converge.node.cli.common.CommandFailedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Prints the feed. It follows by polling pages, not with a stream: the cursor file is then written
 * once for each page, and a reader that pauses keeps no request open.
 */
@Command(
    name = "feed",
    description = {
      "Print the final events of all entities, in order.",
      "Each line has the time, the entity, the dot, the decision and the event. With --json, it"
          + " also has the cursor from which to resume after that entry."
    },
    mixinStandardHelpOptions = true)
final class FeedCommand extends DataCommand {
  private static final Duration POLL = Duration.ofMillis(500);

  @Option(
      names = "--from",
      paramLabel = "POSITION",
      description =
          "start, end, a cursor, states for each entity's state followed by the later events, or"
              + " oldest for the events that remain after a compaction. Default: ${DEFAULT-VALUE}.")
  private String from = "start";

  @Option(
      names = "--follow",
      description = "Wait for new events until stopped, and keep retrying during outages.")
  private boolean follow;

  @Option(names = "--type", paramLabel = "TYPE", description = "Include only this entity type.")
  private @Nullable String type;

  @Option(
      names = "--partition",
      paramLabel = "N",
      description = "Read only this partition, which has its own cursors.")
  private @Nullable Integer partition;

  @Option(names = "--states", description = "Print the entity's state after each event.")
  private boolean states;

  @Option(
      names = "--cursor-file",
      paramLabel = "FILE",
      description =
          "Save the position here after each printed page. A saved position overrides --from; keep"
              + " --type and --partition unchanged. After an interruption, the last page may be"
              + " printed again.")
  private @Nullable Path cursorFile;

  /** The delay that was last reported, so that polling does not repeat it. */
  private String reportedDelay = "";

  @Override
  public Integer call() throws CommandFailedException, InterruptedException {
    DataClient client = connect();
    CursorFile file = cursorFile == null ? null : CursorFile.open(cursorFile);
    Optional<String> resumed = file == null ? Optional.empty() : file.load();
    String saved = resumed.orElse("");
    Output out = output();
    boolean isTruncated = false;
    JsonNode page = firstPage(client, resumed);
    while (true) {
      if (page.path("truncated").asBoolean() && !isTruncated) {
        isTruncated = true;
        notice("Compaction has removed some events. For complete data, use --from states.");
      }
      page.path("events").forEach(entry -> out.line(render(entry, EntityText::event)));
      if (!out.flush()) {
        return 0;
      }
      String next = page.path("next").asText();
      if (file != null && !next.equals(saved)) {
        file.save(next);
        saved = next;
      }
      if (page.path("end").asBoolean() || page.has("blocked")) {
        reportDelay(delayOf(page));
        if (!follow) {
          return page.has("blocked") ? 1 : 0;
        }
        if (page.has("blocked")) {
          client.rotate();
        }
        pause();
      }
      page = nextPage(client, next);
    }
  }

  /** Fails at once even with {@code --follow}, because a wrong option is the likeliest cause. */
  private JsonNode firstPage(DataClient client, Optional<String> resumed)
      throws CommandFailedException {
    Response response;
    try {
      response = client.get(path(resumed.orElse(from)));
    } catch (UnavailableException e) {
      throw new CommandFailedException(e.explanation());
    }
    boolean isCursorRejected =
        response.status() == 410 || response.body().path("parameter").asText().equals("from");
    if (resumed.isPresent() && isCursorRejected) {
      throw new CommandFailedException(
          "The position in --cursor-file was rejected: "
              + response.detail()
              + ". To start again, delete the file.");
    }
    return pageOf(response);
  }

  private JsonNode nextPage(DataClient client, String cursor)
      throws CommandFailedException, InterruptedException {
    while (true) {
      try {
        return pageOf(client.get(path(cursor)));
      } catch (UnavailableException e) {
        if (!follow) {
          throw new CommandFailedException(e.explanation());
        }
        reportDelay(e.explanation() + " Retrying.");
        pause();
      }
    }
  }

  private RequestPath path(String position) {
    return new RequestPath("/v1/feed")
        .with("from", position)
        .with("limit", PAGE)
        .with("type", type)
        .with("partition", partition)
        .flag("states", states);
  }

  private static JsonNode pageOf(Response response) throws CommandFailedException {
    JsonNode page = response.orFail().body();
    if (!page.path("next").isTextual()) {
      throw new CommandFailedException(
          "The response is not a page of the feed; check that the URL is that of a Converge node.");
    }
    return page;
  }

  /** Returns why the feed has stopped at this page; empty if it has simply caught up. */
  private static String delayOf(JsonNode page) {
    List<String> names = new ArrayList<>();
    page.path("heldBackBy").forEach(node -> names.add(node.asText()));
    String nodes = String.join(", ", names);
    if (page.has("blocked")) {
      return "The feed is blocked at "
          + nodes
          + ": "
          + page.path("blocked").asText()
          + ". Use another node, or finish the deployment.";
    }
    return names.isEmpty() ? "" : "Newer events are not final yet; they wait for " + nodes + ".";
  }

  private void reportDelay(String delay) {
    if (!delay.isEmpty() && !delay.equals(reportedDelay)) {
      notice(delay);
    }
    reportedDelay = delay;
  }

  private static void pause() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
  }
}
