package dev.converge.node.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.replica.entity.ChangeReceiver.Change;
import dev.converge.replica.wire.PublicIncarnations;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.Locale;

/**
 * The envelope of {@code docs/hooks.md#the-cloudevents-envelope}, which the Kafka connector also
 * produces. Pure.
 */
final class CloudEvents {
  static final String CONTENT_TYPE = "application/cloudevents+json; charset=utf-8";

  private CloudEvents() {}

  /** Returns the envelope of a change whose event and state have the given JSON. */
  static ObjectNode of(Change change, JsonNode event, JsonNode state) {
    String type = change.type();
    String id = change.id();
    HybridTimestamp time = change.time();
    ObjectNode envelope =
        JsonNodeFactory.instance
            .objectNode()
            .put("specversion", "1.0")
            .put(
                "id",
                type
                    + "/"
                    + encoded(id)
                    + "/"
                    + change.replica()
                    + ":"
                    + change.dot().sequence()
                    + PublicIncarnations.shown(change.dot().replica())
                        .map(it -> "@" + it)
                        .orElse(""))
            .put("source", "/converge/" + type)
            .put("type", change.event() == null ? "dev.converge.erasure" : "dev.converge.event")
            .put("subject", id)
            .put("time", Instant.ofEpochMilli(time.millis()).toString())
            .put(
                "hybridtime",
                String.format(
                    Locale.ROOT, "%015d.%05d.%s", time.millis(), time.counter(), change.replica()))
            .put("datacontenttype", "application/json");
    ObjectNode data = envelope.putObject("data");
    data.set("event", event);
    data.set("state", state);
    return envelope;
  }

  /** URLEncoder follows the rules of forms, which differ from RFC 3986 in three characters. */
  private static String encoded(String id) {
    return URLEncoder.encode(id, UTF_8).replace("+", "%20").replace("*", "%2A").replace("%7E", "~");
  }
}
