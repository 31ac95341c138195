package dev.converge.node.sync;

import static dev.converge.node.lifecycle.ClockedCluster.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.FormatMethod;
import dev.converge.edge.client.EdgeClient;
import dev.converge.node.console.Browser;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The Java client and the browser client behind one interface. Each names its entities after
 * itself.
 */
interface OfflineDevice {
  String name();

  /** Opens the device's data, and starts to sync. */
  void switchOn() throws Exception;

  void pause() throws Exception;

  void switchOff() throws Exception;

  void write(String type, JsonNode command) throws Exception;

  /** Syncs, and returns the displayed value; null while a write to it is pending. */
  @Nullable JsonNode synced(String type) throws Exception;

  /** Returns {@code type: rule} for each write that waits for the application. */
  List<String> held() throws Exception;

  /** Sends the first write that waits for the application again. */
  void retryFirstHeld() throws Exception;

  /** The Java client on a folder. */
  final class InJava implements OfflineDevice {
    private final ClockedCluster cluster;
    private final String name;
    private @Nullable EdgeClient client;

    InJava(ClockedCluster cluster, String name) {
      this.cluster = cluster;
      this.name = name;
    }

    private EdgeClient client() {
      return Objects.requireNonNull(client);
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void switchOn() {
      client = cluster.device(name, 0);
    }

    @Override
    public void pause() {
      client().pause();
    }

    @Override
    public void switchOff() {
      client().close();
    }

    @Override
    public void write(String type, JsonNode command) {
      client().entity(type, name).write(command);
    }

    @Override
    public @Nullable JsonNode synced(String type) {
      var entity = client().entity(type, name);
      client().sync().join();
      return entity.view().pending() > 0 ? null : json("%s", entity.view().value());
    }

    @Override
    public List<String> held() {
      return client().queue().refused().stream().map(it -> it.type() + ": " + it.rule()).toList();
    }

    @Override
    public void retryFirstHeld() {
      client().queue().again(client().queue().refused().get(0).number());
    }
  }

  /** The JavaScript client on IndexedDB, in a page that a node has served. */
  record InBrowser(Browser browser, TestClock clock, String name) implements OfflineDevice {
    /** Makes the page's clocks skip what the test's clock has skipped. */
    private static final String CLOCKS =
        """
        window.clocks ??= { wall: Date.now, steady: performance.now.bind(performance), first: %1$s };
        Date.now = () => clocks.wall() + %1$s;
        performance.now = () => clocks.steady() + %1$s - clocks.first;
        """;

    @FormatMethod
    private JsonNode run(String body, Object... values) throws Exception {
      String script =
          CLOCKS.formatted(clock.offsetMillis())
              + "(async (name) => { const client = window[name]; %s })('%s').then((it) => JSON.stringify(it ?? null))"
                  .formatted(body.formatted(values), name);
      JsonNode answer =
          browser.call("Runtime.evaluate", Map.of("expression", script, "awaitPromise", true));
      JsonNode value = answer.at("/result/result/value");
      if (!value.isTextual()) {
        throw new IllegalStateException(answer.toString());
      }
      return Json.read(value.textValue().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void switchOn() throws Exception {
      run(
          """
          const { EdgeClient } = await import('/client/index.js');
          window[name] = await EdgeClient.open({ name, documents: ['note', 'contract'] });
          """);
    }

    @Override
    public void pause() throws Exception {
      run("await client.pause();");
    }

    @Override
    public void switchOff() throws Exception {
      run("await client.close();");
    }

    @Override
    public void write(String type, JsonNode command) throws Exception {
      run("await client.entity('%s', name).write(%s);", type, command);
    }

    @Override
    public @Nullable JsonNode synced(String type) throws Exception {
      JsonNode view =
          run(
              """
              await client.want({ type: '%1$s', ids: [name] });
              await client.sync();
              return client.entity('%1$s', name).view();
              """,
              type);
      return view.path("pending").asInt() > 0 ? null : view.path("value");
    }

    @Override
    public List<String> held() throws Exception {
      return run("return client.queue();")
          .valueStream()
          .filter(it -> it.path("status").asText().equals("refused"))
          .map(it -> it.path("type").asText() + ": " + it.path("rule").asText())
          .toList();
    }

    @Override
    public void retryFirstHeld() throws Exception {
      run("await client.retry(client.queue().find((it) => it.status === 'refused'));");
    }
  }
}
