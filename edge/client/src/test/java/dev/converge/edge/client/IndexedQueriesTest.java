package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Indexes and watches give what a plain scan gives. {@code -Dconverge.seed=N} replays a history.
 */
@Timeout(120)
class IndexedQueriesTest {
  private static final List<List<String>> INDEXES =
      List.of(
          List.of("fields.a", "fields.b"),
          List.of("fields.b"),
          List.of("fields.tags[]", "fields.a"));
  private static final List<Object> SCALARS =
      List.of(
          -120,
          -1.25,
          -1.2,
          0,
          0.5,
          7,
          70,
          "",
          "a",
          "a b",
          "a!",
          "ab",
          "~",
          "é",
          "😀",
          "～",
          false,
          true,
          "x".repeat(2_000),
          "x".repeat(2_000) + "y");
  private static final Query JOBS = Query.of("job");

  @TempDir Path folder;
  private Random random = new Random(0);
  private ScriptedGateway gateway = ScriptedGateway.unreachable();
  private long events;

  private EdgeConfig config() {
    return EdgeConfig.in(folder.toFile()).documents("job");
  }

  /** Opens a device whose writes are all refused, which moves their rows back. */
  private EdgeClient open(EdgeConfig config) {
    gateway = new ScriptedGateway(item -> Verdict.refused(item.name(), "command", "no"));
    EdgeClient phone = EdgeClient.open(config, gateway);
    phone.pause();
    phone.want("job", "");
    return phone;
  }

  private void sync(EdgeClient phone, List<EntityState> states) {
    gateway.states = states;
    phone.resume();
    assertThat(phone.sync().join().error()).isNull();
    phone.pause();
    gateway.states = List.of();
  }

  @Tag("integration")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void results_equal_a_scan_through_writes_refusals_downloads_and_restarts(boolean isEncrypted) {
    long seed = Long.getLong("converge.seed", isEncrypted ? 2L : 1L);
    random = new Random(seed);
    EdgeConfig config = isEncrypted ? config().storageKey(AesGcm.newKey()) : config();
    for (int run = 0; run < 5; run++) {
      try (EdgeClient phone = open(config)) {
        // One run declares nothing, so the stored keys must follow without the client's help.
        if (run != 2) {
          phone.index("job", run == 4 ? INDEXES.subList(1, 3) : INDEXES);
        }
        live(phone, "replay with -Dconverge.seed=" + seed);
      }
    }
  }

  private void live(EdgeClient phone, String replay) {
    Map<Query, List<String>> watched = new ConcurrentHashMap<>();
    for (int i = 0; i < 4; i++) {
      Query query = randomQuery(phone);
      phone.watchQuery(query, rows -> watched.put(query, ids(rows)));
    }
    for (int step = 0; step < 20; step++) {
      change(phone);
      List<Query.Row> all = everything(phone);
      for (int i = 0; i < 8; i++) {
        Query query = randomQuery(phone);
        assertThat(ids(phone.query(query))).as(replay).isEqualTo(scan(all, query));
        assertThat(phone.count(query))
            .as(replay)
            .isEqualTo(scan(all, query.limit(Integer.MAX_VALUE)).size());
      }
      awaitWatchers(phone);
      assertThat(watched).hasSize(4);
      watched.forEach((query, ids) -> assertThat(ids).as(replay).isEqualTo(scan(all, query)));
    }
  }

  private void change(EdgeClient phone) {
    switch (random.nextInt(6)) {
      case 0, 1 -> {
        Map<String, EntityState> states = new HashMap<>();
        for (int i = 0; i < 20; i++) {
          String id = randomId();
          states.put(id, NodeStates.document("job", id, ++events, randomFields()));
        }
        sync(phone, List.copyOf(states.values()));
      }
      case 2 -> {
        EdgeDocument job = phone.document("job", randomId());
        job.replace(randomFields());
        job.delete();
      }
      default -> phone.document("job", randomId()).replace(randomFields());
    }
  }

  private String randomId() {
    return (random.nextBoolean() ? "north/" : "south/") + random.nextInt(45);
  }

  private Object scalar() {
    return SCALARS.get(random.nextInt(random.nextBoolean() ? 3 : SCALARS.size()));
  }

  private Map<String, Object> randomFields() {
    Map<String, Object> fields = new HashMap<>();
    fields.put("tags", List.of(scalar(), scalar()).subList(0, random.nextInt(3)));
    for (String name : List.of("a", "b")) {
      if (random.nextInt(5) > 0) {
        fields.put(name, random.nextInt(10) == 0 ? List.of(scalar()) : scalar());
      }
    }
    return fields;
  }

  private Query randomQuery(EdgeClient phone) {
    Query query = JOBS.prefix(random.nextInt(5) == 0 ? "north/" : "");
    for (int i = random.nextInt(3); i > 0; i--) {
      String path = random.nextBoolean() ? "fields.a" : "fields.b";
      query =
          switch (random.nextInt(10)) {
            case 0 -> query.in(path, List.of(scalar(), scalar(), scalar()));
            case 1 -> query.notEqual(path, scalar());
            case 2 -> query.atLeast(path, scalar());
            case 3 -> query.greaterThan(path, scalar());
            case 4 -> query.atMost(path, scalar());
            case 5 -> query.lessThan(path, scalar());
            case 6 -> query.contains("fields.tags", scalar());
            case 7 -> query.equal(path, null);
            default -> query.equal(path, scalar());
          };
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      String path = random.nextBoolean() ? "fields.a" : "fields.b";
      query =
          switch (random.nextInt(5)) {
            case 0 -> query.orderBy(path, String.CASE_INSENSITIVE_ORDER.reversed());
            case 1, 2 -> query.orderByDescending(path);
            default -> query.orderBy(path);
          };
    }
    if (random.nextInt(4) == 0) {
      query = query.reversed();
    }
    if (random.nextInt(3) == 0) {
      String id = randomId();
      query = query.after(new Query.Row(id, phone.document("job", id).view()));
    }
    return random.nextInt(4) == 0 ? query : query.limit(1 + random.nextInt(6));
  }

  private static List<Query.Row> everything(EdgeClient phone) {
    List<Query.Row> rows = new ArrayList<>();
    for (EntityName name : phone.entities("job", "")) {
      View view = phone.reads.view(name);
      if (phone.loop.state().exists(name) && !view.value().path("deleted").asBoolean()) {
        rows.add(new Query.Row(name.id(), view));
      }
    }
    return rows;
  }

  private static List<String> scan(List<Query.Row> all, Query query) {
    Ordering ordering = query.ordering();
    return all.stream()
        .filter(row -> row.id().startsWith(query.range().prefix()) && query.matches(row))
        .map(ordering::rank)
        .sorted(ordering::compare)
        .limit(query.maxRows())
        .map(ranked -> ranked.row().id())
        .toList();
  }

  private static List<String> ids(List<Query.Row> rows) {
    return rows.stream().map(Query.Row::id).toList();
  }

  /** Waits for the news that is queued, and then for the refreshes that it has queued. */
  private static void awaitWatchers(EdgeClient phone) {
    for (int i = 0; i < 2; i++) {
      CompletableFuture<SyncStatus> reached = new CompletableFuture<>();
      Runnable stop = phone.watchStatus(reached::complete);
      reached.join();
      stop.run();
    }
  }

  private void load(EdgeClient phone, int jobs) {
    sync(
        phone,
        IntStream.range(0, jobs)
            .mapToObj(
                i -> NodeStates.document("job", "j" + i, ++events, Map.of("a", i % 2, "b", i)))
            .toList());
  }

  @Test
  void a_page_reads_only_its_rows_and_a_watch_only_what_changed() {
    try (EdgeClient phone = open(config())) {
      phone.index("job", INDEXES);
      load(phone, 300);
      AtomicInteger reads = new AtomicInteger();
      Query page =
          JOBS.where(value -> reads.incrementAndGet() > 0)
              .equal("fields.a", 1)
              .orderBy("fields.b")
              .limit(3);
      List<Query.Row> first = phone.query(page);
      assertThat(ids(first)).containsExactly("j1", "j3", "j5");
      assertThat(ids(phone.query(page.after(first.get(2))))).containsExactly("j7", "j9", "j11");
      assertThat(reads).hasValueLessThanOrEqualTo(7);

      Map<String, List<String>> last = new ConcurrentHashMap<>();
      phone.watchQuery(page, rows -> last.put("ids", ids(rows)));
      awaitWatchers(phone);
      reads.set(0);
      phone.document("job", "j3").patch(Map.of("a", 0));
      awaitWatchers(phone);
      assertThat(last).containsEntry("ids", List.of("j1", "j5", "j7"));
      assertThat(reads).hasValue(1);

      IntStream.range(2, 60).forEach(i -> phone.document("job", "j" + (2 * i + 1)).delete());
      awaitWatchers(phone);
      assertThat(last).as("refilled").containsEntry("ids", List.of("j1", "j121", "j123"));
    }
  }

  @Test
  void a_query_is_complete_once_a_subscription_that_includes_it_has_loaded() {
    gateway = new ScriptedGateway(item -> Verdict.none(item.name()));
    try (EdgeClient phone = EdgeClient.open(config(), gateway)) {
      phone.pause();
      phone.want("job", "north/", Map.of("fields.a", List.of(1, 2)));
      Query included = JOBS.prefix("north/7").equal("fields.a", 2);
      assertThat(phone.isComplete(included)).isFalse();
      sync(phone, List.of());
      assertThat(phone.isComplete(included)).isTrue();
      assertThat(phone.isComplete(included.prefix(""))).isFalse();
      assertThat(phone.isComplete(JOBS.prefix("north/").equal("fields.a", 3))).isFalse();
    }
  }

  @Test
  void an_invalid_index_is_an_error() {
    try (EdgeClient phone = open(config())) {
      assertThatThrownBy(() -> phone.index("job", List.of(List.of("a[]", "b[]"))))
          .hasMessageContaining("at most one ends with []");
      assertThatThrownBy(() -> phone.index("task", INDEXES)).hasMessageContaining("not registered");
    }
  }
}
