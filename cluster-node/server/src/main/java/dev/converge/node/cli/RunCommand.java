package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.DataClient.Response;
import dev.converge.node.cli.DataClient.UnavailableException;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.cli.probe.ProbeCommand;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends one command to an entity. */
@Command(
    name = "run",
    description = {
      "Run a command on an entity and print its new state.",
      "Example: converge run cart c1 add item=tea quantity:=2",
      "A precondition is checked across all nodes for documents and linearizable types; others need"
          + " --write local. Such a command is sent only to the first node. If the outcome is unknown, the error gives the idempotency"
          + " key with which the command can be repeated safely."
    },
    mixinStandardHelpOptions = true)
final class RunCommand extends DataCommand {
  @Mixin private EntityArgument entity = new EntityArgument();

  @Parameters(index = "2", paramLabel = "COMMAND", description = "Command name, such as add.")
  private String command = "";

  @Parameters(
      index = "3..*",
      paramLabel = "FIELD",
      description =
          "NAME=STRING, or NAME:=JSON for other values. Dots nest objects, as in"
              + " address.city=Oslo. A backslash escapes the next character of a name.")
  private List<String> fields = new ArrayList<>();

  @Option(
      names = "--body",
      paramLabel = "FILE",
      description = "File with further fields as a JSON object, or /dev/stdin.")
  private @Nullable Path bodyFile;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "Idempotency key. The entity applies commands with the same key once. Default: a random"
              + " key.")
  private @Nullable String key;

  @Option(
      names = "--write",
      paramLabel = "LEVEL",
      description =
          "Consistency level: local, majority, final or a number of replicas. Default: the type's"
              + " configured level.")
  private @Nullable String level;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = ProbeCommand.Times.class,
      description =
          "Time for which the node waits for the consistency level, at most 60s. Default: the"
              + " node's setting.")
  private @Nullable Duration timeout;

  @Option(
      names = "--if-match",
      paramLabel = "ETAG",
      description = "Run only if the entity still has this ETag, which converge get prints.")
  private @Nullable String etag;

  @Option(names = "--if-exists", description = "Run only if the entity has events.")
  private boolean ifExists;

  @Option(names = "--if-new", description = "Run only if the entity has no events.")
  private boolean ifNew;

  @Override
  public Integer call() throws CommandFailedException {
    String idempotencyKey = key == null ? UUID.randomUUID().toString() : header("--key", key);
    Map<String, String> precondition = precondition();
    Map<String, String> headers = new HashMap<>(precondition);
    headers.put("Idempotency-Key", idempotencyKey);
    RequestPath path = path();
    JsonNode body = body();
    DataClient client = connect(timeout == null ? Duration.ZERO : timeout);
    Response response;
    try {
      response =
          (precondition.isEmpty() ? client : client.firstNodeOnly()).post(path, headers, body);
    } catch (UnavailableException e) {
      throw new CommandFailedException(
          e.mayBeCommitted()
              ? "The outcome is unknown. " + e.explanation() + repeatWith(idempotencyKey)
              : "The command was not run. "
                  + e.explanation()
                  + (key == null
                      ? ""
                      : " An earlier command with this key may still take effect."));
    }
    if (response.isCommitted()) {
      throw new CommandFailedException(
          "The command was committed, but the node reports: "
              + response.detail()
              + "."
              + repeatWith(idempotencyKey));
    }
    if (!response.isSuccess()) {
      throw new CommandFailedException("The command failed: " + response.detail());
    }
    printEntity(response);
    return 0;
  }

  private static String repeatWith(String idempotencyKey) {
    return " To repeat the command without applying it twice, use --key " + idempotencyKey;
  }

  private RequestPath path() {
    if (level != null && !level.matches("local|majority|final|[1-9]\\d{0,3}")) {
      throw invalid("--write must be local, majority, final or a number of replicas, not " + level);
    }
    RequestPath path = new RequestPath(entity.path()).with("write", level);
    if (timeout == null) {
      return path;
    }
    long millis = timeout.toMillis();
    if (millis < 1 || millis > 60_000) {
      throw invalid("--timeout must be from 1ms to 60s");
    }
    return path.with("timeout", millis + "ms");
  }

  private Map<String, String> precondition() {
    if (Stream.of(etag != null, ifExists, ifNew).filter(Boolean::booleanValue).count() > 1) {
      throw invalid("Specify at most one of --if-match, --if-exists and --if-new");
    }
    if (etag != null) {
      // A shell removes the quotes of a pasted tag.
      String tag = header("--if-match", etag);
      return Map.of("If-Match", tag.contains("\"") || tag.equals("*") ? tag : "\"" + tag + "\"");
    }
    if (ifExists) {
      return Map.of("If-Match", "*");
    }
    return ifNew ? Map.of("If-None-Match", "*") : Map.of();
  }

  /** Rejects values that HTTP would change, because two different keys could then become equal. */
  private String header(String option, String value) {
    if (!value.matches("[!-~](?:[ -~]*[!-~])?")) {
      throw invalid(
          option + " must be printable ASCII, not empty, and without leading or trailing spaces");
    }
    return value;
  }

  private JsonNode body() throws CommandFailedException {
    ObjectNode body = bodyFile == null ? Json.object() : read(bodyFile);
    try {
      fields.forEach(field -> FieldArguments.add(body, field));
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
    if (body.has("command") && !body.path("command").asText().equals(command)) {
      throw invalid("The field 'command' is reserved for the command name; remove it");
    }
    return body.put("command", command);
  }

  private static ObjectNode read(Path file) throws CommandFailedException {
    String cause;
    try {
      if (Json.read(Files.readAllBytes(file)) instanceof ObjectNode object) {
        return object;
      }
      cause = "must contain a JSON object";
    } catch (IOException e) {
      cause = "cannot be read: " + e;
    } catch (BadInputException e) {
      cause = "cannot be parsed: " + e.getMessage();
    }
    throw new CommandFailedException(TerminalText.escape("--body " + file + " " + cause));
  }
}
