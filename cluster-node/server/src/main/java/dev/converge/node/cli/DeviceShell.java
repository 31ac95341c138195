package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.QueueStatistics;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.RefusedException;
import dev.converge.edge.client.View;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.store.StoreException;
import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The interactive command shell of a device. */
final class DeviceShell {
  private static final long SYNC_SECONDS = 60;

  static final List<String> HELP =
      Columns.lines(
          List.of(
              List.of(
                  "patch TYPE ID FIELD=VALUE ...",
                  "set document fields; an empty VALUE removes the field"),
              List.of("delete TYPE ID", "delete a document"),
              List.of(
                  "do TYPE ID JSON",
                  "send any command, such as do counter c1 {\"command\":\"increment\"}"),
              List.of("show [TYPE ID]", "show the local state of one entity, or of all"),
              List.of("want TYPE [PREFIX]", "subscribe to all entities whose ids have this prefix"),
              List.of("unplug, plug", "go offline, go back online"),
              List.of("sync", "sync now and print the result"),
              List.of("queue", "list this device's writes that are not yet safe"),
              List.of("drop N, again N", "discard or retry a rejected write"),
              List.of("export", "print the queue as JSON"),
              List.of("quit", "exit; pending writes stay on disk")));

  private final EdgeClient device;
  private final int refusedBefore;
  private boolean isPlugged = true;
  private int failedLines;

  DeviceShell(EdgeClient device) {
    this.device = device;
    this.refusedBefore = device.queue().statistics().failed();
  }

  /**
   * Sends what is pending at the end of the input, and returns the outcome.
   *
   * @throws CommandFailedException if a line failed, or a write did not reach the cluster
   */
  List<String> finish() throws InterruptedException, CommandFailedException {
    List<String> outcome = isPlugged ? List.of(syncOnce("")) : List.of();
    QueueStatistics queue = device.queue().statistics();
    int unsent = queue.pending() + queue.sending();
    if (isPlugged && unsent > 0) {
      throw new CommandFailedException(
          "%s writes did not reach the cluster (%s). They remain in the data directory; run the command again to send them."
              .formatted(unsent, outcome.get(0)));
    }
    int failed = failedLines + Math.max(0, queue.failed() - refusedBefore);
    if (failed > 0) {
      throw new CommandFailedException(failed + " commands failed or were rejected; see above.");
    }
    return outcome;
  }

  /** Executes one line of input, and returns the lines to print. */
  List<String> answer(String line) throws InterruptedException {
    List<String> words = Arrays.asList(line.trim().split("\\s+", 4));
    try {
      return switch (words.get(0)) {
        case "" -> List.of();
        case "help" -> HELP;
        case "patch" -> patch(words);
        case "delete" -> write(words, 3, Json.object().put("command", "delete"));
        case "do" -> write(words, 4, words.size() < 4 ? Json.object() : json(words.get(3)));
        case "show" -> show(words);
        case "want" -> {
          String type = words.size() < 2 ? "" : words.get(1);
          device.want(type, words.size() < 3 ? "" : words.get(2));
          yield List.of("subscribed: the entities arrive with the next sync");
        }
        case "unplug" -> {
          device.pause();
          isPlugged = false;
          yield List.of("unplugged: writes are queued locally");
        }
        case "plug" -> {
          device.resume();
          isPlugged = true;
          yield List.of("plugged in: syncing automatically");
        }
        case "sync" -> sync();
        case "queue" -> queue();
        case "drop" -> {
          device.queue().drop(number(words));
          yield List.of("dropped");
        }
        case "again" -> {
          device.queue().again(number(words));
          yield List.of("queued for retry");
        }
        case "export" -> List.of(text(device.queue().export()));
        default -> List.of("unknown command '" + words.get(0) + "'; try help");
      };
    } catch (RefusedException e) {
      failedLines++;
      return List.of("rejected: " + e.getMessage());
    } catch (BadInputException | IllegalArgumentException | StoreException e) {
      failedLines++;
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  private List<String> patch(List<String> words) {
    ObjectNode fields = Json.object();
    for (String part : fields(words.size() < 4 ? "" : words.get(3))) {
      int equals = part.indexOf('=');
      if (equals < 1) {
        return List.of("expected FIELD=VALUE, but got '" + part + "'");
      }
      fields.set(part.substring(0, equals), value(part.substring(equals + 1)));
    }
    if (fields.isEmpty()) {
      return List.of("missing fields; example: patch note n1 title=hello");
    }
    return write(words, 4, Json.object().put("command", "patch").set("fields", fields));
  }

  /**
   * Splits text into fields, each starting at a word with an equals sign, so values may contain
   * spaces.
   */
  private static List<String> fields(String text) {
    List<String> fields = new ArrayList<>();
    for (String word : text.split("\\s+")) {
      if (word.indexOf('=') > 0 || fields.isEmpty()) {
        fields.add(word);
      } else {
        fields.set(fields.size() - 1, fields.getLast() + " " + word);
      }
    }
    fields.remove("");
    return fields;
  }

  /** Parses a value as JSON, falling back to plain text. */
  private static JsonNode value(String text) {
    if (text.isEmpty()) {
      return NullNode.instance;
    }
    try {
      return json(text);
    } catch (BadInputException e) {
      return Json.text(text);
    }
  }

  private static JsonNode json(String text) {
    return Json.read(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(JsonNode json) {
    return new String(Json.show(json), StandardCharsets.UTF_8);
  }

  private List<String> write(List<String> words, int least, JsonNode command) {
    if (words.size() < least) {
      return List.of(
          "missing arguments; example: " + words.get(0) + " note n1" + (least > 3 ? " ..." : ""));
    }
    return List.of(shown(device.entity(words.get(1), words.get(2)).write(command).view()));
  }

  private List<String> show(List<String> words) {
    if (words.size() >= 3) {
      return List.of(shown(device.entity(words.get(1), words.get(2)).view()));
    }
    Set<EntityName> names = device.entities();
    List<List<String>> rows = new ArrayList<>();
    for (EntityName name : names) {
      rows.add(List.of(name.toString(), shown(device.entity(name.type(), name.id()).view())));
    }
    return rows.isEmpty() ? List.of("no entities on this device") : Columns.lines(rows);
  }

  private static String shown(View view) {
    return text(view.value())
        + (view.pending() == 0 ? "" : "  (" + view.pending() + " pending)")
        + (view.problems().isEmpty() ? "" : "  " + String.join("; ", view.problems()));
  }

  private List<String> sync() throws InterruptedException {
    return List.of(isPlugged ? syncOnce("; retrying automatically") : "this device is unplugged");
  }

  private String syncOnce(String afterFailure) throws InterruptedException {
    try {
      News.Synced came = device.sync().get(SYNC_SECONDS, TimeUnit.SECONDS);
      return came.error() == null
          ? "synced: %s up, %s down, %s conflicts, %s rejected"
              .formatted(came.uploaded(), came.downloaded(), came.conflicts(), came.refused())
          : "sync failed: " + came.error() + afterFailure;
    } catch (ExecutionException | TimeoutException | IllegalStateException e) {
      return "sync failed: " + e.getMessage();
    }
  }

  private List<String> queue() {
    List<List<String>> rows = new ArrayList<>();
    for (QueuedWrite write : device.queue().all()) {
      if (write.status() != dev.converge.edge.client.core.Status.SAFE) {
        rows.add(
            List.of(
                String.valueOf(write.number()),
                write.status().word(),
                write.type() + "/" + write.id(),
                text(write.command()) + (write.why() == null ? "" : "  " + write.why())));
      }
    }
    QueueStatistics all = device.queue().statistics();
    List<String> lines = new ArrayList<>(Columns.lines(rows));
    lines.add(
        (all.pending() + all.sending())
            + " pending, "
            + all.synced()
            + " synced, "
            + all.failed()
            + " rejected");
    return lines;
  }

  private static long number(List<String> words) {
    try {
      return Long.parseLong(words.size() < 2 ? "" : words.get(1));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "expected a write number; see the first column of 'queue'", e);
    }
  }
}
