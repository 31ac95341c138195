package dev.converge.node.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.RuledNode;
import dev.converge.node.json.Json;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A real Java or JavaScript client. It starts offline, and numbers its writes. */
public interface TestDevice extends AutoCloseable {
  /**
   * The outcome of a write.
   *
   * @param rule empty if there is none; {@code conflict} if a person has to decide
   * @param rank its position among the device's verdicts
   */
  record Verdict(boolean isRefused, String rule, int rank) {
    @Override
    public String toString() {
      return isRefused ? "refused " + rule : rule.isEmpty() ? "applied" : rule;
    }
  }

  /** Parses JSON with single quotes. */
  static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(UTF_8));
  }

  static String patch(String fields) {
    return "{'command':'patch','fields':{" + fields + "}}";
  }

  static String replace(String fields) {
    return "{'command':'replace','fields':{" + fields + "}}";
  }

  String DELETE = "{'command':'delete'}";

  int write(String type, String id, String command, @Nullable Integer after);

  default int write(String type, String id, String command) {
    return write(type, id, command, null);
  }

  /** Inserts at the start of a text. */
  int prepend(String id, String text);

  /** Attaches a file to the array {@code files}. */
  int attach(String type, String id, String content);

  /** Returns the outcome of a write, or of its last retry, after a sync. */
  Verdict verdict(int write);

  void retry(int write);

  void dropRefused();

  /** Returns what the device shows, without loading it. */
  JsonNode view(String type, String id);

  /** Performs a strong read. */
  JsonNode read(String type, String id);

  void want(String type, String prefix);

  /** Goes online and syncs once; returns the error, or an empty string. */
  String trySync();

  /** Goes online, and returns once every write has a verdict. */
  default void sync() {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .atMost(RuledNode.LIMIT)
        .until(this::trySync, String::isEmpty);
  }

  void pause();

  /** Closes the client, and opens it offline on the same data. */
  void restart();

  /** Returns the entities that the status lists as waiting, each as "id: reason". */
  List<String> waiting();

  /** Returns why a write cannot be dropped, or an empty string. */
  String tryDrop(int write);

  @Override
  void close();
}
