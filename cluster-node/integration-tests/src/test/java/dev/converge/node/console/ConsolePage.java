package dev.converge.node.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The console in a browser, used with the keyboard alone. */
public final class ConsolePage implements AutoCloseable {
  private static final Path AXE = Path.of("../../node_modules/axe-core/axe.min.js");
  private static final String TEXT = "it.innerText.replace(/\\s+/g, ' ').trim()";

  private final Browser browser;

  private ConsolePage(Browser browser) {
    this.browser = browser;
  }

  /** Opens the console of a node, or skips the test if there is no browser. */
  public static ConsolePage open(Path folder, URI node) throws Exception {
    Optional<Path> program = Browser.installed();
    assumeTrue(
        program.isPresent(), "there is no chromium on the PATH, so the console is not looked at");
    Browser browser = Browser.open(program.get(), folder.resolve("profile"), node.resolve("/"));
    browser.await("document.querySelector('h1') !== null", "true");
    // Both also report what was logged before.
    browser.call("Runtime.enable", Map.of());
    browser.call("Log.enable", Map.of());
    browser.call("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
    ConsolePage page = new ConsolePage(browser);
    page.emulate(1400, "light");
    return page;
  }

  private void emulate(int width, String scheme) throws Exception {
    browser.call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
    browser.call(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    settle();
  }

  /** Lets each response take at least this long. */
  void delayResponses(int millis) throws Exception {
    browser.call("Network.enable", Map.of());
    browser.call(
        "Network.emulateNetworkConditions",
        Map.of(
            "offline", false, "latency", millis, "downloadThroughput", -1, "uploadThroughput", -1));
  }

  /**
   * Replaces the responses to a request until the result is closed, for faults that are hard to
   * cause.
   *
   * @param body an expression for the new JSON, which calls the original {@code it}
   */
  AutoCloseable rewrite(String method, String path, int status, String body) throws Exception {
    evaluate(
        """
        window.realFetch = fetch;
        window.fetch = async (path, request) => {
          const response = await realFetch(path, request);
          if (request.method !== '%s' || path !== '%s') return response;
          const it = await response.json();
          return Response.json(%s, {status: %s});
        }
        """
            .formatted(method, path, body, status));
    return () -> evaluate("window.fetch = realFetch");
  }

  private void settle() throws Exception {
    evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
  }

  /** Returns the value of an expression, or of its promise. */
  public String evaluate(String expression) throws Exception {
    JsonNode answer =
        browser.call("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true));
    assertThat(answer.at("/result/exceptionDetails")).isEmpty();
    return answer.at("/result/result/value").asText();
  }

  public void go(String view) throws Exception {
    evaluate(
        "history.pushState(null, '', "
            + Json.tree(view)
            + "), dispatchEvent(new Event('hashchange'))");
    settle();
  }

  private static String all(String selector) {
    return "[...document.querySelectorAll(" + Json.tree(selector) + ")]";
  }

  /** Waits until an element shows the text; all white space counts as one blank. */
  public void see(String selector, String text) throws Exception {
    assertThat(browser.await(all(selector) + ".map(it => " + TEXT + ")", text))
        .as(selector)
        .contains(text);
  }

  /** Waits until all nodes have the same state and events, and the one column shows the text. */
  void seeOnAllNodes(String text) throws Exception {
    see("#copies:has(.verdict .good) .agreed tbody", text);
  }

  public List<String> texts(String selector) throws Exception {
    return each(selector, TEXT);
  }

  /** Evaluates an expression for each element, which it calls {@code it}. */
  List<String> each(String selector, String expression) throws Exception {
    String json = evaluate("JSON.stringify(" + all(selector) + ".map(it => " + expression + "))");
    List<String> values = new ArrayList<>();
    Json.read(json.getBytes(UTF_8)).forEach(value -> values.add(value.asText()));
    return values;
  }

  /** Waits for an available button or link of that name, and gives it the focus. */
  void focus(String name) throws Exception {
    focusOn(
        all("a, summary, button:not([aria-disabled=true])")
            + ".filter(it => (it.ariaLabel ?? "
            + TEXT
            + ") === "
            + Json.tree(name)
            + ")");
  }

  private void focusOn(String elements) throws Exception {
    String attempt = elements + ".some(it => (it.focus(), it === document.activeElement))";
    assertThat(browser.await(attempt, "true")).as(elements).isEqualTo("true");
  }

  public void press(String name) throws Exception {
    focus(name);
    key("Enter");
  }

  /** Presses a button at a moment when an element shows a text, which a refresh could change. */
  void pressWhileShown(String name, String selector, String text) throws Exception {
    focus(name);
    String attempt =
        "%s.some(it => %s.includes(%s) && (document.activeElement.click(), true))"
            .formatted(all(selector), TEXT, Json.tree(text));
    assertThat(browser.await(attempt, "true")).as(selector).isEqualTo("true");
  }

  public void type(String selector, String text) throws Exception {
    focusOn(all(selector));
    evaluate("document.activeElement.select()");
    browser.call("Input.insertText", Map.of("text", text));
  }

  void key(String key) throws Exception {
    boolean isEnter = key.equals("Enter");
    for (String type : List.of("keyDown", "keyUp")) {
      browser.call(
          "Input.dispatchKeyEvent",
          Map.of(
              "type",
              type,
              "key",
              key,
              "text",
              isEnter ? "\r" : "",
              "windowsVirtualKeyCode",
              isEnter ? 13 : 0));
    }
  }

  /** Takes the exceptions, failed requests and messages that the browser's console has shown. */
  public List<String> takeErrors() {
    return browser.takeEvents().stream()
        .filter(event ->
            event.path("method").asText().matches("Runtime.(exceptionThrown|consoleAPICalled)")
                || event.at("/params/entry/level").asText().equals("error"))
        .map(JsonNode::toString)
        .toList();
  }

  /** Checks a dark phone and a light desk for overflow, and with axe up to WCAG 2.2 AA. */
  public void checkAccessibility() throws Exception {
    for (int width : List.of(390, 1400)) {
      emulate(width, width == 390 ? "dark" : "light");
      evaluate("scrollTo(0, 0)");
      assertThat(Integer.parseInt(evaluate("document.documentElement.scrollWidth")))
          .isLessThanOrEqualTo(width);
      if (Files.exists(AXE)) {
        assertThat(violations()).as("axe at %d pixels", width).isEmpty();
      } else {
        System.err.println("axe is skipped; npm ci installs it");
      }
    }
  }

  /** Works like {@link #each} at the width of a phone. */
  List<String> onPhone(String selector, String expression) throws Exception {
    emulate(390, "light");
    try {
      return each(selector, expression);
    } finally {
      emulate(1400, "light");
    }
  }

  /** Saves a phone and a desk in the directory {@code converge.screenshots}, if that is set. */
  void saveScreenshots(String name) throws Exception {
    String directory = System.getProperty("converge.screenshots");
    if (directory == null) {
      return;
    }
    for (int width : List.of(390, 1400)) {
      emulate(width, "light");
      JsonNode shot = browser.call("Page.captureScreenshot", Map.of());
      Files.write(
          Files.createDirectories(Path.of(directory))
              .resolve(name + (width == 390 ? "-phone.png" : ".png")),
          Base64.getDecoder().decode(shot.at("/result/data").asText()));
    }
  }

  private String violations() throws Exception {
    if (evaluate("typeof axe").equals("undefined")) {
      evaluate(Files.readString(AXE));
    }
    return evaluate(
        """
        axe.run({preload: false, resultTypes: ['violations'], rules: {'target-size': {enabled: true}}})
          .then(({violations}) => violations
            .flatMap(({id, nodes}) => nodes.map(it => `${id}: ${it.html} ${it.failureSummary}`))
            .join('\\n'))
        """);
  }

  @Override
  public void close() {
    browser.close();
  }
}
