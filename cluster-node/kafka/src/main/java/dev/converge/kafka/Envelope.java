package dev.converge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.List;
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

    if (entry.has("incarnation")) {
      suffix += "@" + entry.path("incarnation").asText();
    }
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

  /**
   * Returns the envelope with as much of its data as fits. Failing instead would hold up all later
   * changes.
   *
   * @param isOfStates whether consumers need the state more than the event
   */
  static String within(int bytes, JsonNode entry, boolean isOfStates) {
    String text = of(entry).toString();
    boolean needsState = isOfStates || entry.path("decision").asText().equals("state");
    String needed = needsState ? "state" : "event";
    for (String omitted : List.of(needsState ? "event" : "state", needed, "event state")) {
      if (text.getBytes(UTF_8).length <= bytes) {
        break;
      }
      ObjectNode envelope = of(entry).put("omitted", omitted);
      envelope.withObjectProperty("data").remove(List.of(omitted.split(" ")));
      if (omitted.contains(needed)) {
        envelope.put("type", "dev.converge.oversized");
      }
      text = envelope.toString();
    }
    return text;
  }

  /** Encodes all but the unreserved characters of RFC 3986. */
  static String percentEncoded(String text) {
    return URLEncoder.encode(text, UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
