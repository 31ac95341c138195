package dev.converge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** One type's position in the feed, which turns pages into records. No I/O; not thread-safe. */
final class FeedPosition {
  /** The state of every deleted document. */
  private static final JsonNode DELETED =
      Json.object().put("deleted", true).set("fields", Json.object());

  private final Settings settings;
  private final String type;
  private String cursor;

  /** Null until the first record, so that a new connector stores its starting point at once. */
  private @Nullable Instant lastRecordAt;

  FeedPosition(Settings settings, String type, String cursor) {
    this.settings = settings;
    this.type = type;
    this.cursor = cursor;
  }

  String cursor() {
    return cursor;
  }

  /**
   * Returns the records of the page that was read from {@link #cursor}, and moves past them. The
   * records end before an entry that cannot be published, so the next page begins with that.
   *
   * @throws ConnectException if the first entry to publish cannot be published
   */
  List<SourceRecord> advance(JsonNode page, Instant now) {
    List<SourceRecord> records = new ArrayList<>();
    String next = page.path("next").asText();
    String passed = cursor;
    for (JsonNode entry : page.path("events")) {
      try {
        if (isPublished(entry)) {
          records.add(record(entry));
        }
        passed = entry.path("cursor").asText();
      } catch (ConnectException e) {
        if (records.isEmpty()) {
          throw e;
        }
        next = passed;
        break;
      }
    }
    cursor = next;
    if (records.isEmpty() && isHeartbeatDue(now)) {
      records.add(heartbeat(page, now));
    }
    if (!records.isEmpty()) {
      lastRecordAt = now;
    }
    return records;
  }

  private static boolean isPublished(JsonNode entry) {
    return switch (entry.path("decision").asText()) {
      case "state", "erased", "unreadable" -> true;
      default -> entry.path("hasEffect").asBoolean();
    };
  }

  private SourceRecord record(JsonNode entry) {
    String decision = entry.path("decision").asText();
    if (decision.equals("unreadable")) {
      throw unpublishable(
          entry,
          "the node cannot read it (" + entry.path("reason").asText() + ")",
          "Fix the type's code or repair the entity");
    }
    String id = entry.path("id").asText();
    boolean isGone = decision.equals("erased") || DELETED.equals(entry.get("state"));
    if (isGone && settings.hasTombstones()) {
      return record(entry.path("cursor").asText(), settings.topic(type), id, null);
    }
    String value =
        Envelope.within(
            settings.maxRecordBytes() - id.getBytes(UTF_8).length, entry, settings.hasTombstones());
    int size = id.getBytes(UTF_8).length + value.getBytes(UTF_8).length;
    if (size > settings.maxRecordBytes()) {
      throw unpublishable(
          entry,
          "its record has %s bytes, and the limit is %s".formatted(size, settings.maxRecordBytes()),
          "Raise "
              + Settings.MAX_RECORD
              + ", producer.override.max.request.size and the topic's max.message.bytes");
    }
    SourceRecord record = record(entry.path("cursor").asText(), settings.topic(type), id, value);
    record.headers().addString("content-type", Envelope.CONTENT_TYPE);
    return record;
  }

  private ConnectException unpublishable(JsonNode entry, String cause, String remedy) {
    return new ConnectException(
        "cannot publish a change of %s/%s: %s. %s, and restart the task. To omit this change instead, stop the connector and set the offset %s"
            .formatted(
                type,
                entry.path("id").asText(),
                cause,
                remedy,
                Offsets.json(type, entry.path("cursor").asText())));
  }

  /** Also true after the clock was set back, which would otherwise suspend the heartbeats. */
  private boolean isHeartbeatDue(Instant now) {
    return lastRecordAt == null
        || now.isBefore(lastRecordAt)
        || !now.isBefore(lastRecordAt.plus(settings.heartbeatInterval()));
  }

  /** Connect stores offsets only with records, and compaction overtakes an offset that stays. */
  private SourceRecord heartbeat(JsonNode page, Instant now) {
    ObjectNode value = Json.object().put("type", type).put("time", now.toString());
    page.path("heldBackBy").forEach(value.putArray("heldBackBy")::add);
    if (page.has("blocked")) {
      value.set("blocked", page.get("blocked"));
    }
    return record(cursor, settings.heartbeatTopic(), settings.topic(type), value.toString());
  }

  private SourceRecord record(String after, String topic, String key, @Nullable String value) {
    return new SourceRecord(
        Offsets.partition(type),
        Offsets.offset(after),
        topic,
        Schema.STRING_SCHEMA,
        key,
        Schema.OPTIONAL_STRING_SCHEMA,
        value);
  }
}
