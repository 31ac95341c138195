package dev.converge.node.console;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A counter that all nodes write at once, and the comparison of its diagram with the API. */
record DrawnHistory(List<URI> nodes, String id) {
  private static final int WRITERS = 20;
  private static final int BATCH = 20;

  /** Names the lane on whose height a dot is drawn. */
  private static final String LANE =
      """
      [...document.querySelectorAll('.lane-names > *')].find(name => Math.abs(
        name.getBoundingClientRect().y - it.firstChild.getBoundingClientRect().y) < 8).innerText
      """;

  /** Writes so many events, a multiple of 400, and waits until they are final. */
  void write(int total) {
    String command = "{\"id\":\"" + id + "\",\"body\":{\"command\":\"increment\"}}";
    String batch = "{\"commands\":" + Collections.nCopies(BATCH, command) + "}";
    for (int written = 0; written < total; written += WRITERS * BATCH) {
      IntStream.range(0, WRITERS)
          .mapToObj(writer -> nodes.get(writer % nodes.size()).resolve("/v1/entities/counter"))
          .map(uri -> HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(batch)).build())
          .map(request -> HTTP.sendAsync(request, BodyHandlers.discarding()))
          .toList()
          .forEach(CompletableFuture::join);
    }
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> assertThat(get("").toString()).contains("\"value\":" + total, "\"final\":true"));
  }

  private JsonNode get(String path) throws Exception {
    URI uri = nodes.get(0).resolve("/v1/entities/counter/" + id + path);
    return Json.read(
        HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofByteArray()).body());
  }

  static List<String> arrows(ConsolePage page) throws Exception {
    return page.each(".arrow", "it.dataset.from + '>' + it.dataset.to");
  }

  /**
   * Compares order, lanes, decisions and finality. Arrows must lead to each event from exactly the
   * events that it depends on.
   *
   * @return the names of the events
   */
  List<String> assertDrawn(ConsolePage page, int from) throws Exception {
    JsonNode history = get("/history?limit=50&from=" + from);
    page.see(
        "#history-title",
        String.format(
            Locale.ENGLISH,
            "History %,d–%,d of %,d events",
            from + 1,
            from + 50,
            history.get("total").asInt()));
    List<String> arrows = arrows(page);
    List<String> names = new ArrayList<>();
    List<String> dots = new ArrayList<>();
    Map<String, Set<String>> reached = new HashMap<>();
    for (JsonNode event : history.get("events")) {
      String lane = event.at("/dot/replica").asText();
      String name = lane + ":" + event.at("/dot/seq");
      Set<String> drawn = new HashSet<>();
      Set<String> seen = new HashSet<>();
      for (String earlier : names) {
        if (arrows.contains(earlier + ">" + name)) {
          drawn.add(earlier);
          drawn.addAll(reached.getOrDefault(earlier, Set.of()));
        }
        String[] dot = earlier.split(":", -1);
        if (event.get("dependencies").path(dot[0]).asLong() >= Long.parseLong(dot[1])) {
          seen.add(earlier);
        }
      }
      assertThat(drawn).as("the past of %s", name).isEqualTo(seen);
      reached.put(name, drawn);
      names.add(name);
      dots.add(name + ",mark " + event.get("decision").asText() + " final," + lane);
    }
    assertThat(page.each(".dot", "String([it.dataset.dot, it.firstChild.className, " + LANE + "])"))
        .hasSize(50)
        .isEqualTo(dots);
    return names;
  }
}
