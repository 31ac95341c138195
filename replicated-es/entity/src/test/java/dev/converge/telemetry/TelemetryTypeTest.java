package dev.converge.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.entity.internal.telemetry.ReadingMigrator;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class TelemetryTypeTest {
  private static final UUID RUN = new UUID(1, 0);
  private static final UUID OTHER_RUN = new UUID(2, 0);
  private static final UUID ID = new UUID(7, 7);
  private static final String FORM_1 =
      "{'form':1,'run':'00000000-0000-0001-0000-000000000000','first':5,'times':[5,1],'order':[0,0],'tables':[{'type':'t','schemaVersion':1,'clock':'steady','kind':'plain','columns':{'n':[5,6]}}]}";

  private final TelemetrySummary summary = new TelemetrySummary();
  private final TelemetryEntity entity = new TelemetryEntity("d");

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  private static ObjectNode json(String text) {
    return (ObjectNode) Json.read(bytes(text));
  }

  private static Reading plain(UUID run, long sequence, String type, String fields) {
    return new Reading(
        run,
        sequence,
        Reading.idOf(run, sequence),
        sequence,
        Reading.Clock.STEADY,
        Reading.Kind.PLAIN,
        type,
        1,
        json(fields));
  }

  private static Reading ofId(UUID run, long sequence, Reading.Kind kind, ObjectNode fields) {
    return new Reading(run, sequence, ID, 0, Reading.Clock.UNKNOWN, kind, "alarm", 1, fields);
  }

  private static Segment range(UUID run, long first, long last) {
    return Segment.of(
        LongStream.rangeClosed(first, last)
            .mapToObj(n -> plain(run, n, "t", "{'n':" + n + "}"))
            .toList());
  }

  private static Segment packed(String json) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes(json));
    }
    return new Segment(packed.toByteArray());
  }

  private Effect<TelemetryEvent> append(Segment segment) {
    return entity.onCommand(TelemetryState.of(summary), new TelemetryCommand.Append(segment));
  }

  @Test
  void aSegmentKeepsReadingsOfMixedShapesExactly() {
    List<Reading> readings =
        List.of(
            plain(RUN, 1, "a", "{'x':0.1,'/y':null}"),
            plain(RUN, 2, "a", "{'x':123456789012345678901234567890}"),
            ofId(RUN, 3, Reading.Kind.ADD, json("{'':{'deep':['é😀']}}")),
            plain(RUN, 4, "a", "{'/y':true,'x':-1}"),
            plain(RUN, 5, "b", "{}"));
    assertThat(Segment.of(readings).readings()).isEqualTo(readings);
  }

  @Test
  void theFirstFormsOfSegmentsEventsAndStatesStayReadable() throws IOException {
    byte[] appended =
        new BinaryWriter().writeByte(1).writeBytes(packed(FORM_1).bytes()).toByteArray();
    assertThat(summary.apply(TelemetryType.TYPE.events().decode(appended)))
        .isEqualTo(range(RUN, 5, 6).readings());
    assertThat(TelemetryType.TYPE.events().decode(bytes("\2$" + ID + "\2{}")))
        .isEqualTo(new TelemetryEvent.Removed(ID, json("{}")));
    String state =
        "{'count':2,'types':[{'type':'t','count':2,'latest':{'eventId':'00000000-0000-0001-0000-000000000006','run':'RUN','sequence':6,'timestamp':'1970-01-01T00:00:00.006Z','clock':'steady','type':'t','schemaVersion':1,'fields':{'n':6}}}],'ids':{},'runs':[{'run':'RUN','ranges':[[5,6]]}]}";
    assertThat(TelemetryState.CODEC.decode(bytes(state.replace("RUN", RUN.toString()))))
        .isEqualTo(TelemetryState.of(summary));
  }

  @Test
  void overlappingSegmentsCountEachReadingOnceInAnyOrder() {
    Random random = new Random(1);
    Set<Reading> sent = new HashSet<>();
    List<Reading> counted = new ArrayList<>();
    TelemetrySummary folded = summary;
    for (int i = 0; i < 200; i++) {
      int first = 1 + random.nextInt(400);
      Segment segment =
          range(random.nextBoolean() ? RUN : OTHER_RUN, first, first + random.nextInt(12));
      assertThat(folded.covers(segment.readings())).isEqualTo(!sent.addAll(segment.readings()));
      counted.addAll(folded.apply(new TelemetryEvent.Appended(segment)));
      folded = TelemetryState.of(TelemetrySummary.of(folded.json())).summary();
    }
    assertThat(Set.copyOf(counted))
        .isEqualTo(sent)
        .hasSameSizeAs(counted)
        .hasSize((int) folded.count());
  }

  @Test
  void aSegmentThatIsKnownIsNotStoredAgain() {
    summary.apply(new TelemetryEvent.Appended(range(RUN, 1, 9)));
    assertThat(append(range(RUN, 2, 9))).isEqualTo(Effect.none());
    assertThat(append(range(RUN, 2, 10))).isInstanceOf(Effect.Persist.class);
  }

  @Test
  void anActiveIdCountsOnceAndARemovalSparesAdditionsThatItHasNotSeen() {
    assertThat(summary.add(ofId(RUN, 1, Reading.Kind.ADD, json("{}")))).isTrue();
    ObjectNode observed = summary.tags(ID);
    assertThat(summary.add(ofId(OTHER_RUN, 1, Reading.Kind.ADD, json("{}")))).isFalse();
    summary.add(ofId(RUN, 2, Reading.Kind.REMOVE, observed));
    summary.mergeRemovals(new TelemetrySummary());
    assertThat(summary.activeIds()).containsExactly(ID);

    TelemetrySummary cluster = TelemetryState.of(summary).summary();
    cluster.apply(new TelemetryEvent.Removed(ID, cluster.tags(ID)));
    assertThat(summary.tags(ID)).as("a copy shares nothing that changes").hasSize(1);
    summary.mergeRemovals(cluster);
    summary.add(ofId(RUN, 1, Reading.Kind.ADD, json("{}")));
    assertThat(summary.activeIds()).isEmpty();
    assertThat(summary.count()).isOne();
  }

  @Test
  void theSummaryStaysBoundedButKeepsTheRunsOfActiveIds() {
    Reading alarm = ofId(RUN, 1, Reading.Kind.ADD, json("{}"));
    summary.add(alarm);
    for (int i = 2; i < 1_200; i++) {
      summary.add(plain(new UUID(i, 0), i, "t" + i, "{}"));
    }
    assertThat(summary.json().get("runs").size()).isEqualTo(TelemetrySummary.MAX_RUNS + 1);
    assertThat(summary.json().get("types").size()).isEqualTo(TelemetrySummary.MAX_TYPES);
    assertThat(summary.covers(List.of(alarm))).isTrue();
  }

  @Test
  void malformedAndOversizedSegmentsAreRefused() throws IOException {
    for (String bad :
        List.of(
            "[]",
            "{",
            " ".repeat(1 << 20) + FORM_1,
            FORM_1.replace("'form':1", "'form':2"),
            FORM_1.replace("[0,0]", "[0,-1]"),
            FORM_1.replace("[0,0]", "[0,1]"),
            FORM_1.replace("[5,6]", "[5]"),
            FORM_1.replace("[5,6]", "[5,6,7]"),
            FORM_1.replace("[5,6]", "[5,1e9999]"),
            FORM_1.replace("[5,1]", "[5,-6]"),
            FORM_1.replace("plain", "add"),
            FORM_1.replace("'t'", "'a b'"))) {
      assertThat(append(packed(bad))).as(bad.trim()).isInstanceOf(Effect.Refuse.class);
    }
    assertThat(append(new Segment(new byte[3]))).isInstanceOf(Effect.Refuse.class);
    assertThat(append(range(RUN, 1, 1_001))).isInstanceOf(Effect.Refuse.class);
  }

  @Test
  void migrationsChainAndNothingIsDroppedWhereTheyCannot() {
    List<String> warnings = new ArrayList<>();
    ReadingMigrator migrator =
        new ReadingMigrator(
            ReadingSchemas.NONE
                .type("t", 4, "c")
                .migration(
                    "t", 1, fields -> fields.set("b", Objects.requireNonNull(fields.remove("a"))))
                .migration("t", 3, fields -> fields.set("c", fields.remove("b"))),
            warnings::add);
    Reading old = plain(RUN, 1, "t", "{'a':1,'x':2}");
    Reading unfit = plain(RUN, 2, "t", "{}");
    for (int i = 0; i < 2; i++) {
      Reading present = migrator.migrate(old);
      assertThat(present.fields()).isEqualTo(json("{'c':1,'x':2}"));
      assertThat(migrator.unknownFields(present)).isOne();
      assertThat(migrator.migrate(present.migrated(json("{}"))).schemaVersion()).isEqualTo(5);
      assertThat(migrator.migrate(unfit)).isSameAs(unfit);
    }
    assertThat(warnings).hasSize(2);
  }
}
