package dev.converge.examples.feedtomqtt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.mqtt.Broker;
import dev.converge.examples.NodeClient;
import dev.converge.node.json.Json;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Copies the feed to a broker, and may be killed at any moment.
 *
 * <p>A cursor kept anywhere else would be written before or after publishing, and a kill in between
 * would lose or double an event. So each event carries its cursor and is published as the topic's
 * retained message: one step does both. All copiers have one client id, so a new one cuts off the
 * old before it reads that message.
 */
record FeedCopier(Broker broker, List<NodeClient> nodes, PrintWriter out) {
  /** MQTT does not say that a topic has no retained message; one can only wait for it. */
  private static final Duration RETAINED_WITHIN = Duration.ofSeconds(10);

  private static final long POLL_MILLIS = 200;

  /**
   * Copies until the broker fails or the feed refuses the cursor.
   *
   * @param from a cursor, {@code start} or {@code end}; empty to go on after the retained event
   */
  void run(Optional<String> from) throws InterruptedException {
    try (FeedTopic topic = new FeedTopic(broker, "copier")) {
      JsonNode last = from.isPresent() ? Json.object().put("cursor", from.get()) : retained(topic);
      String cursor = last.path("cursor").asText();
      long number = last.path("number").asLong();
      out.println("Copying to " + broker + "/_feed, from number " + (number + 1) + ".");
      while (true) {
        JsonNode page = page(cursor);
        if (page.path("truncated").asBoolean()) {
          out.println("Earlier events have left the journal, and are not copied.");
        }
        for (JsonNode event : page.path("events")) {
          topic.publish(((ObjectNode) event).put("number", ++number));
        }
        cursor = page.path("next").asText();
        if (page.path("end").asBoolean()) {
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
      }
    }
  }

  private static JsonNode retained(FeedTopic topic) throws InterruptedException {
    return topic
        .receive(RETAINED_WITHIN)
        .filter(event -> event.has("cursor"))
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the broker has no last event; say where to begin: --from start, end, or a cursor"));
  }

  /** Asks the first node that answers: order and cursors are the same at all. */
  private JsonNode page(String cursor) {
    for (int i = 0; ; i++) {
      try {
        return nodes.get(i).get("/v1/feed?from=" + NodeClient.segment(cursor)).join();
      } catch (CompletionException e) {
        if (i == nodes.size() - 1) {
          throw e;
        }
      }
    }
  }
}
