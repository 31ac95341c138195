package dev.converge.node.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.Settings;
import dev.converge.node.RuledNode;
import dev.converge.node.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens clients of one node. All JavaScript clients share one Node.js process. */
public final class TestDevices implements AutoCloseable {
  public enum Language {
    JAVA,
    JAVASCRIPT,
    /** The JavaScript client behind a hub of its own. It has no attachments. */
    TERMINAL
  }

  private static final Settings QUICK =
      new Settings(50, 30_000, 0.25, 30_000, 0, 25_000, 10_000, 500, 1 << 18, 5, 86_400_000);

  private final Path folder;
  private final String gateway;
  private @Nullable Process process;
  private int opened;

  public TestDevices(Path folder, String gateway) {
    this.folder = folder;
    this.gateway = gateway;
  }

  public TestDevice open(Language language, String token, List<String> documents) {
    return language == Language.JAVA
        ? new JavaDevice(config(token, documents))
        : new JavaScriptDevice(
            language == Language.TERMINAL ? "terminal-" : "js-", token, documents);
  }

  EdgeConfig config(String token, List<String> documents) {
    String name = "java-" + opened++;
    EdgeConfig config =
        EdgeConfig.in(folder.resolve(name).toFile())
            .device(name)
            .gateway(gateway)
            .credential(token)
            .settings(QUICK);
    for (String type : documents) {
      config = config.documents(type);
    }
    return config;
  }

  private Process process() throws IOException {
    if (process == null) {
      assumeTrue(Files.isDirectory(Path.of("../../node_modules")), "needs Node.js and 'npm ci'");
      ProcessBuilder builder =
          new ProcessBuilder(
              "node",
              "--experimental-websocket",
              "../../edge/js/test/driven-devices.js",
              gateway,
              folder.toString());
      String runtime = Boolean.getBoolean("tests.full") ? "sqlite" : "memory";
      builder.environment().putIfAbsent("CONVERGE_RUNTIME", runtime);
      process = builder.redirectError(folder.resolve("node.js.log").toFile()).start();
    }
    return process;
  }

  private static String nextLine(BufferedReader reader) {
    try {
      return String.valueOf(reader.readLine());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    if (process != null) {
      // Not forcibly, so that it can end its browser before the directory is deleted.
      process.destroy();
      process.onExit().join();
    }
  }

  /** Forwards each call to the method of the same name in {@code driven-device.js}. */
  private final class JavaScriptDevice implements TestDevice {
    private final String name;

    JavaScriptDevice(String prefix, String token, List<String> documents) {
      name = prefix + opened++;
      call("open", gateway, token, documents);
    }

    private JsonNode call(String method, Object... arguments) {
      ObjectNode request = Json.object().put("device", name).put("method", method);
      request.set("args", Json.tree(List.of(arguments)));
      try {
        Process node = process();
        node.getOutputStream().write((request + "\n").getBytes(UTF_8));
        node.getOutputStream().flush();
        String line =
            CompletableFuture.supplyAsync(() -> nextLine(node.inputReader(UTF_8)))
                .orTimeout(RuledNode.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
        assertThat(line).as("%s of %s", method, name).matches("\\{(\"value\".*)?}");
        return Json.read(line.getBytes(UTF_8)).path("value");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public int write(String type, String id, String command, @Nullable Integer after) {
      JsonNode json = TestDevice.json(command);
      return (after == null ? call("write", type, id, json) : call("write", type, id, json, after))
          .asInt();
    }

    @Override
    public int prepend(String id, String text) {
      return call("prepend", id, text).asInt();
    }

    @Override
    public int attach(String type, String id, String content) {
      return call("attach", type, id, content).asInt();
    }

    @Override
    public Verdict verdict(int write) {
      JsonNode it = call("verdict", write);
      return new Verdict(
          it.path("isRefused").asBoolean(), it.path("rule").asText(), it.path("rank").asInt());
    }

    @Override
    public void retry(int write) {
      call("retry", write);
    }

    @Override
    public void dropRefused() {
      call("dropRefused");
    }

    @Override
    public JsonNode view(String type, String id) {
      return call("view", type, id);
    }

    @Override
    public JsonNode read(String type, String id) {
      return call("read", type, id);
    }

    @Override
    public void want(String type, String prefix) {
      call("want", type, prefix);
    }

    @Override
    public String trySync() {
      return call("trySync").asText();
    }

    @Override
    public void restart() {
      call("restart");
    }

    @Override
    public List<String> waiting() {
      return call("waiting").valueStream().map(JsonNode::asText).toList();
    }

    @Override
    public String tryDrop(int write) {
      return call("tryDrop", write).asText();
    }

    @Override
    public void pause() {
      call("pause");
    }

    @Override
    public void close() {
      call("close");
    }
  }
}
