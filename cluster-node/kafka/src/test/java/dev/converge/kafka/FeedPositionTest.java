package dev.converge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

class FeedPositionTest {
  private static final Instant NOW = Instant.parse("2026-05-04T10:00:00Z");
  static final String APPLIED = "'decision':'applied','hasEffect':true,'event':1,'state':1";
  private static final String ERASED = "'decision':'erased','event':null";
  private static final String DELETED =
      "'decision':'applied','hasEffect':true,'event':1,'state':{'fields':{},'deleted':true}";

  private static FeedPosition position(String... settings) {
    return new FeedPosition(
        new Settings(ConnectorSettingsTest.valid("http://127.0.0.1:8551", "order", settings)),
        "order",
        "c0");
  }

  /** Returns entry {@code n}, which has the cursor {@code cN} and the id {@code oN}. */
  static String entry(int n, String fields) {
    return "{'cursor':'c%s','type':'order','id':'o%1$s','dot':{'replica':'a','seq':1},'time':'5.0',%s}"
        .formatted(n, fields);
  }

  static String page(String next, String... entries) {
    return "{'next':'%s','end':true,'events':[%s]}".formatted(next, String.join(",", entries));
  }

  private static JsonNode json(String text) throws IOException {
    return Json.read(text.replace('\'', '"').getBytes(UTF_8));
  }

  private static Object cursor(SourceRecord record) {
    return record.sourceOffset().get("cursor");
  }

  @Test
  void only_events_with_an_effect_are_published_each_with_its_own_cursor() throws IOException {
    FeedPosition position = position();
    List<SourceRecord> records =
        position.advance(
            json(
                page(
                    "c9",
                    entry(1, APPLIED),
                    entry(2, "'decision':'discarded','hasEffect':false,'event':1"),
                    entry(3, "'decision':'applied','hasEffect':false,'event':1,'duplicateOf':{}"),
                    entry(
                        4,
                        "'decision':'replaced','hasEffect':true,'event':1,'replacement':2,'state':2"))),
            NOW);
    assertThat(records)
        .extracting(SourceRecord::topic, SourceRecord::key, FeedPositionTest::cursor)
        .containsExactly(tuple("converge.order", "o1", "c1"), tuple("converge.order", "o4", "c4"));
    assertThat((String) records.get(1).value()).contains("\"data\":{\"event\":2,\"state\":2}");
    assertThat(position.cursor()).isEqualTo("c9");
  }

  @Test
  void deletions_and_erasures_are_tombstones_only_on_a_topic_of_states() throws IOException {
    String customType =
        "'decision':'applied','hasEffect':true,'event':1,'state':{'deleted':true,'title':'x'}";
    JsonNode page = json(page("c3", entry(1, DELETED), entry(2, ERASED), entry(3, customType)));
    assertThat(position("payload", "states").advance(page, NOW))
        .extracting(record -> record.value() == null)
        .containsExactly(true, true, false);
    assertThat(position().advance(page, NOW))
        .extracting(record -> json((String) record.value()).path("type").asText())
        .containsExactly("dev.converge.event", "dev.converge.erasure", "dev.converge.event");
  }

  @Test
  void an_idle_type_stores_its_cursor_at_once_and_then_in_every_interval() throws IOException {
    FeedPosition position = position();
    assertThat(position.advance(json(page("c1")), NOW))
        .extracting(FeedPositionTest::cursor)
        .containsExactly("c1");
    assertThat(position.advance(json(page("c2")), NOW.plusSeconds(59))).isEmpty();
    JsonNode held =
        json("{'next':'c3','events':[],'heldBackBy':['node-2','node-3'],'blocked':'upgrade'}");
    SourceRecord heartbeat = position.advance(held, NOW.plusSeconds(60)).get(0);
    assertThat(List.of(heartbeat.topic(), heartbeat.key(), cursor(heartbeat)))
        .containsExactly("converge-heartbeats", "converge.order", "c3");
    assertThat(json((String) heartbeat.value()))
        .isEqualTo(
            json(
                "{'type':'order','time':'2026-05-04T10:01:00Z','heldBackBy':['node-2','node-3'],'blocked':'upgrade'}"));
    assertThat(position.advance(json(page("c4")), NOW.minusSeconds(86_400)))
        .as("after a clock change")
        .hasSize(1);
  }

  @Test
  void the_records_before_an_unreadable_entry_are_published_and_nothing_passes_it()
      throws IOException {
    FeedPosition position = position();
    String unreadable = entry(2, "'decision':'unreadable','reason':'the handler threw'");
    assertThat(
            position.advance(
                json(page("c3", entry(1, APPLIED), unreadable, entry(3, APPLIED))), NOW))
        .extracting(SourceRecord::key)
        .containsExactly("o1");
    assertThatThrownBy(() -> position.advance(json(page("c3", unreadable, entry(3, APPLIED))), NOW))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll(
            "order/o2", "the handler threw", "restart the task", Offsets.json("order", "c2"));
    assertThat(position.cursor()).isEqualTo("c1");
  }

  @Test
  void a_large_change_loses_what_does_not_fit_and_stops_nothing() throws IOException {
    String half = "'" + "ü".repeat(255_000) + "'";
    String whole = "'" + "ü".repeat(500_000) + "'";
    String change = "'decision':'applied','hasEffect':true,'event':%s,'state':%s";
    JsonNode page =
        json(
            page(
                "c4",
                entry(1, change.formatted(half, half)),
                entry(2, change.formatted(1, whole)),
                entry(3, change.formatted(whole, whole)),
                entry(4, APPLIED)));

    assertThat(contents(position("payload", "states").advance(page, NOW)))
        .containsExactly(
            "event [state] event",
            "oversized [event] state",
            "oversized [] event state",
            "event [event, state] ");
    assertThat(contents(position("payload", "events").advance(page, NOW)))
        .containsExactly(
            "event [event] state",
            "event [event] state",
            "oversized [] event state",
            "event [event, state] ");
    assertThat(contents(position("max.record.bytes", "3000000").advance(page, NOW)))
        .containsOnly("event [event, state] ");
  }

  private static List<String> contents(List<SourceRecord> records) throws IOException {
    List<String> contents = new ArrayList<>();
    for (SourceRecord record : records) {
      JsonNode envelope = json((String) record.value());
      contents.add(
          envelope.path("type").asText().replace("dev.converge.", "")
              + " "
              + envelope.path("data").propertyStream().map(Map.Entry::getKey).toList()
              + " "
              + envelope.path("omitted").asText());
    }
    return contents;
  }
}
