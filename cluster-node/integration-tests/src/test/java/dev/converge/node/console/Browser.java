package dev.converge.node.console;

import static dev.converge.node.testing.Requests.HTTP;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A Chromium without a window that has one page open, told what to do by the DevTools protocol. */
public final class Browser implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  private final Process process;
  private final WebSocket socket;
  private final BlockingQueue<JsonNode> answers = new LinkedBlockingQueue<>();
  private final BlockingQueue<JsonNode> events = new LinkedBlockingQueue<>();
  private int asked;

  private Browser(Process process, URI debugger) {
    this.process = process;
    this.socket = HTTP.newWebSocketBuilder().buildAsync(debugger, new Answers()).join();
  }

  /**
   * Returns the path of an installed browser, if any. The headless shell needs far less CPU time.
   */
  public static Optional<Path> installed() {
    return Stream.of(
            "chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "chrome")
        .flatMap(name ->
            Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(entry -> Path.of(entry, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Opens a page. */
  public static Browser open(Path program, Path profile, URI page) throws Exception {
    Process process =
        new ProcessBuilder(
                List.of(
                    program.toString(),
                    "--headless",
                    "--no-sandbox",
                    "--disable-gpu",
                    "--disable-dev-shm-usage",
                    "--no-first-run",
                    "--disable-quic",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    "--remote-debugging-port=0",
                    "--user-data-dir=" + profile,
                    page.toString()))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    Path port = profile.resolve("DevToolsActivePort");
    boolean done = false;
    try {
      List<String> lines = until(() -> lines(port), found -> found.size() >= 2);
      URI list = URI.create("http://127.0.0.1:" + lines.get(0) + "/json/list");
      JsonNode tab = until(() -> tab(list, page), found -> found.has("webSocketDebuggerUrl"));
      Browser browser =
          new Browser(process, URI.create(tab.get("webSocketDebuggerUrl").textValue()));
      done = true;
      return browser;
    } finally {
      if (!done) {
        process.destroyForcibly();
      }
    }
  }

  private static List<String> lines(Path file) throws IOException {
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private static JsonNode tab(URI list, URI page) throws Exception {
    String tabs = HTTP.send(HttpRequest.newBuilder(list).build(), BodyHandlers.ofString()).body();
    for (JsonNode tab : Json.read(tabs.getBytes(StandardCharsets.UTF_8))) {
      if (tab.path("url").asText().equals(page.toString())) {
        return tab;
      }
    }
    return Json.object();
  }

  private interface Look<T> {
    T look() throws Exception;
  }

  private static <T> T until(Look<T> look, Predicate<T> isGood) throws Exception {
    long end = System.nanoTime() + LIMIT.toNanos();
    T seen = look.look();
    while (!isGood.test(seen) && System.nanoTime() < end) {
      LockSupport.parkNanos(50_000_000);
      seen = look.look();
    }
    return seen;
  }

  /** Evaluates a JavaScript expression in the page and returns the result as text. */
  String evaluate(String expression) throws Exception {
    JsonNode result = call("Runtime.evaluate", Map.of("expression", "String(" + expression + ")"));
    return result.at("/result/result/value").asText(result.toString());
  }

  /** Calls a method of the DevTools protocol, and returns the whole answer. */
  public JsonNode call(String method, Map<String, ?> parameters) throws Exception {
    JsonNode request =
        Json.object().put("id", ++asked).put("method", method).set("params", Json.tree(parameters));
    socket.sendText(new String(Json.write(request), StandardCharsets.UTF_8), true).join();
    JsonNode answer = answers.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
    if (answer == null) {
      throw new IllegalStateException("the browser does not answer");
    }
    return answer;
  }

  /** Takes the events that enabled domains of the protocol have sent so far. */
  List<JsonNode> takeEvents() {
    List<JsonNode> taken = new ArrayList<>();
    events.drainTo(taken);
    return taken;
  }

  /**
   * Polls an expression until it contains the text or time runs out, and returns its last value.
   */
  public String await(String expression, String text) throws Exception {
    return until(() -> evaluate(expression), value -> value.contains(text));
  }

  @Override
  public void close() {
    socket.abort();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    process.onExit().join();
  }

  private final class Answers implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    @SuppressWarnings("NullAway") // null says that the text may be reused at once
    public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
      text.append(data);
      if (last) {
        JsonNode message = Json.read(text.toString().getBytes(StandardCharsets.UTF_8));
        (message.has("id") ? answers : events).add(message);
        text.setLength(0);
      }
      from.request(1);
      return null;
    }
  }
}
