package dev.converge.examples.feedtomqtt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.client.ConvergeClient;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.node.json.Json;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Publishes the feed to an MQTT broker. The process can be killed safely at any time.
 *
 * <p>A cursor stored separately would be written either before or after publishing, and a crash
 * between the two steps would lose or duplicate an event. Instead, each event carries its cursor
 * and is published as the topic's retained message, which does both atomically. All copiers use the
 * same client id, so the broker disconnects the previous copier before a new one reads the retained
 * message.
 */
record FeedCopier(Broker broker, ConvergeClient cluster, PrintWriter out) {
  /** MQTT does not signal that a topic has no retained message, so a timeout is required. */
  private static final Duration RETAINED_WITHIN = Duration.ofSeconds(10);

  private static final int PAGE = 1_000;
  private static final long POLL_MILLIS = 200;

  /**
   * Publishes events until the broker fails or the feed rejects the cursor.
   *
   * @param from a cursor, {@code start}, {@code oldest} or {@code end}; empty to resume after the
   *     retained event
   */
  void run(Optional<String> from) throws InterruptedException {
    try (FeedTopic topic = new FeedTopic(broker, "copier")) {
      JsonNode last = from.isPresent() ? Json.object().put("cursor", from.get()) : retained(topic);
      String cursor = last.path("cursor").asText();
      long number = last.path("number").asLong();
      out.println("Publishing to " + broker + "/_feed, starting at event " + (number + 1) + ".");
      while (true) {
        // Event order and cursors are the same on all nodes, so the client can fail over.
        JsonNode page = cluster.feedPage("", cursor, PAGE).toCompletableFuture().join();
        if (page.path("truncated").asBoolean()) {
          out.println("Skipping earlier events that are no longer in the journal.");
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
        .orElseThrow(() ->
            new IllegalStateException(
                "the broker has no retained event to resume from; set --from to start, end or a cursor"));
  }
}
