package dev.converge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.Locale;

/** The CloudEvent of a feed entry. {@code cloudevents.json} fixes it, for webhooks too. */
final class Envelope {
  static final String CONTENT_TYPE = "application/cloudevents+json; charset=UTF-8";

  private Envelope() {}

  /** Returns the envelope of a first state, an erasure, or an event that has an effect. */
  static ObjectNode of(JsonNode entry) {
    String type = entry.path("type").asText();
    String id = entry.path("id").asText();
    String kind =
        switch (entry.path("decision").asText()) {
          case "state" -> "state";
          case "erased" -> "erasure";
          default -> "event";
        };
    String[] time = entry.path("time").asText().split("\\.");
    long millis = Long.parseLong(time[0]);
    String sortable = String.format(Locale.ROOT, "%015d.%05d", millis, Integer.parseInt(time[1]));
    boolean hasDot = !kind.equals("state");
    String replica = entry.at("/dot/replica").asText();
    String suffix = hasDot ? replica + ":" + entry.at("/dot/seq").asLong() : sortable;

    ObjectNode envelope =
        Json.object()
            .put("specversion", "1.0")
            .put("id", type + "/" + percentEncoded(id) + "/" + suffix)
            .put("source", "/converge/" + type)
            .put("type", "dev.converge." + kind)
            .put("subject", id)
            .put("time", Instant.ofEpochMilli(millis).toString())
            .put("hybridtime", hasDot ? sortable + "." + replica : sortable)
            .put("datacontenttype", "application/json");
    ObjectNode data = envelope.putObject("data");
    data.set("event", entry.get(entry.hasNonNull("replacement") ? "replacement" : "event"));
    data.set("state", entry.get("state"));
    return envelope;
  }

  /** Encodes all but the unreserved characters of RFC 3986. */
  static String percentEncoded(String text) {
    return URLEncoder.encode(text, UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
