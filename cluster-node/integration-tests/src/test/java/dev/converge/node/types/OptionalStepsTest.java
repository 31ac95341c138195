package dev.converge.node.types;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.node.json.Json;
import dev.converge.node.testing.NodeFixture;
import dev.converge.pekko.Effect;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StateCodec;
import dev.converge.projection.Change;
import dev.converge.projection.ConvergeSource;
import dev.converge.projection.query.ConvergeReadJournal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A long history while snapshots, marks and stored outcomes cannot be written or read. */
@Tag("integration")
class OptionalStepsTest {
  private static final int EVENTS = 3_000;

  @RegisterExtension static final NodeFixture NODE = new NodeFixture();

  @TempDir static Path directory;

  private final AtomicLong applied = new AtomicLong();
  private final Set<Integer> hooked = ConcurrentHashMap.newKeySet();

  enum Fault {
    /** A snapshot would lose the order of the set, so the default codec refuses it. */
    LOSSY_STATE,
    ENCODER_THROWS,
    DECODER_THROWS,
    TABLES_MISSING,
    ALL
  }

  public record Score(int times) {}

  public record Scored(int points) {}

  public record Top(int count, SortedSet<Integer> best) {}

  private final class Ranking extends ReplicatedEntity<Score, Scored, Top> {
    private final boolean isReversed;

    Ranking(boolean isReversed) {
      this.isReversed = isReversed;
    }

    @Override
    public Top emptyState() {
      return new Top(0, new TreeSet<>());
    }

    @Override
    public Effect<Scored> onCommand(Top top, Score score) {
      return Effect.persist(
          IntStream.rangeClosed(1, score.times())
              .mapToObj(it -> new Scored(top.count() + it))
              .toList());
    }

    @Override
    public Top onEvent(Top top, Scored scored, EventContext context) {
      applied.incrementAndGet();
      TreeSet<Integer> best =
          isReversed ? new TreeSet<>(Comparator.reverseOrder()) : new TreeSet<>();
      best.addAll(List.of(scored.points() - 1, scored.points()));
      return new Top(top.count() + 1, best);
    }
  }

  private static StateCodec<Top> failing(Fault fault) {
    StateCodec<Top> cbor = StateCodec.cbor(Top.class);
    return new StateCodec<>() {
      @Override
      public byte[] encode(Top state) {
        if (fault != Fault.DECODER_THROWS) {
          throw new AssertionError("no encoder");
        }
        return cbor.encode(state);
      }

      @Override
      public Top decode(byte[] bytes) {
        throw new AssertionError("no decoder");
      }
    };
  }

  private EntityType<Score, Scored, Top> type(Fault fault) {
    EntityType<Score, Scored, Top> type =
        EntityType.of("top", Scored.class, id -> new Ranking(fault == Fault.LOSSY_STATE));
    return fault == Fault.LOSSY_STATE || fault == Fault.TABLES_MISSING
        ? type.withStates(Top.class)
        : type.withStates(failing(fault));
  }

  private static List<Integer> upTo(int last) {
    return IntStream.rangeClosed(1, last).boxed().toList();
  }

  private static Entities entities() {
    return NODE.node().entities();
  }

  private static void hideTables(Path data) throws Exception {
    try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + data + "/journal.db");
        Statement sql = database.createStatement()) {
      sql.execute("PRAGMA busy_timeout = 60000");
      sql.execute("ALTER TABLE history_mark RENAME TO hidden_marks");
      sql.execute("ALTER TABLE snapshot RENAME TO hidden_snapshots");
    }
  }

  @ParameterizedTest
  @EnumSource
  void everyReaderGetsAllEventsAndTheStatusHasAWarning(Fault fault) throws Exception {
    Path data = directory.resolve(fault.name());
    EntityType<Score, Scored, Top> type = type(fault);
    boolean lacksTables = fault == Fault.TABLES_MISSING || fault == Fault.ALL;
    NODE.building(node -> node.serve(type)).start(data);
    score(type, EVENTS / 2);
    NODE.start(data);
    if (lacksTables) {
      hideTables(data);
    }
    score(type, EVENTS / 2);
    applied.set(0);

    assertThat(history(type)).isEqualTo(upTo(EVENTS));
    await("all events are final").until(() -> done(entities().get(type, "t").get()).isFinal());
    assertThat(feed("event", "points")).isEqualTo(upTo(EVENTS));
    assertThat(feed("state", "count")).isEqualTo(upTo(EVENTS));
    assertThat(projection(type)).isEqualTo(upTo(EVENTS));
    assertThat(slices()).isEqualTo(upTo(EVENTS));
    if (!lacksTables) {
      // A fold for each page would apply each event more than a hundred times.
      assertThat(applied).hasValueLessThan(20L * EVENTS);
    }
    JsonNode written =
        NODE.post(
                "/v1/entities/top/t?write=final",
                Json.object().put("command", "score").put("times", 1))
            .expect(200)
            .body();
    assertThat(written.at("/state/count").asInt()).isEqualTo(EVENTS + 1);

    List<String> warnings = entities().warnings();
    assertThat(warnings)
        .hasSize(fault == Fault.ALL ? 2 : 1)
        .allMatch(it -> it.startsWith("entity type 'top': cannot "));
    assertThat(NODE.get("/v1/status").body().path("warnings"))
        .map(JsonNode::asText)
        .containsAll(warnings);
    assertThat(NODE.log())
        .filteredOn(it -> it.startsWith("WARN entity type"))
        .hasSameSizeAs(warnings);
  }

  @ParameterizedTest
  @EnumSource
  void aHookThatHasFallenBehindGetsAllEvents(Fault fault) throws Exception {
    Path data = directory.resolve("hook-" + fault);
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    EntityType<Score, Scored, Top> type =
        type(fault)
            .withFinalHook(event ->
                resumed.thenRun(() -> hooked.add(event.outcome().event().payload().points())));
    NODE.building(node -> node.serve(type)).start(data);
    if (fault == Fault.TABLES_MISSING || fault == Fault.ALL) {
      hideTables(data);
    }
    score(type, EVENTS);
    entities().reload();

    resumed.complete(true);

    await("the hook").until(() -> hooked.size() == EVENTS);
    assertThat(entities().hooks().failures()).isEmpty();
  }

  /** Concurrent commands share their transactions with the snapshots. */
  private static void score(EntityType<Score, Scored, Top> type, int events) {
    EntityRef<Score, Scored, Top> top = entities().get(type, "t");
    for (int i = 0; i < events / 100; i++) {
      Collections.nCopies(10, new Score(10)).stream()
          .map(top::run)
          .toList()
          .forEach(it -> done(it));
    }
  }

  private static List<Integer> history(EntityType<Score, Scored, Top> type) {
    List<Integer> points = new ArrayList<>();
    for (int from = 0; from < EVENTS; ) {
      HistoryPage<Scored> page = done(entities().get(type, "t").history(from, 100));
      page.events().forEach(it -> points.add(it.event().payload().points()));
      assertThat(page.events()).isNotEmpty();
      from = page.next();
    }
    return points;
  }

  private static List<Integer> feed(String part, String field) {
    List<Integer> values = new ArrayList<>();
    String query = "/v1/feed?limit=100&states=" + part.equals("state") + "&from=";
    for (String from = "start"; values.size() < EVENTS; ) {
      JsonNode page = NODE.get(query + from).expect(200).body();
      page.required("events").forEach(it -> values.add(it.path(part).path(field).asInt()));
      assertThat(page.path("events")).as("%s", page).isNotEmpty();
      from = page.path("next").asText();
    }
    return values;
  }

  private static List<Integer> projection(EntityType<Score, Scored, Top> type) {
    String start = entities().feed().control().start().text();
    return done(
        done(ConvergeSource.of(entities(), type)
                .source(() -> CompletableFuture.completedFuture(Optional.of(start))))
            .map(it -> it instanceof Change.Event<Scored, Top> event ? event.state().count() : 0)
            .filter(count -> count > 0)
            .take(EVENTS)
            .runWith(Sink.seq(), NODE.node().system()));
  }

  private static List<Integer> slices() {
    return done(
        PersistenceQuery.get(NODE.node().system())
            .getReadJournalFor(ConvergeReadJournal.class, ConvergeReadJournal.IDENTIFIER)
            .<Scored>currentEventsBySlices("top", 0, 1023, Offset.noOffset())
            .map(it -> it.event().points())
            .runWith(Sink.seq(), NODE.node().system()));
  }
}
