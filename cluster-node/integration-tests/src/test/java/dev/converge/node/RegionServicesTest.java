package dev.converge.node;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.ServedRegions.ALARM;
import static dev.converge.node.ServedRegions.PARTITIONS;
import static dev.converge.node.ServedRegions.get;
import static dev.converge.node.ServedRegions.ok;
import static dev.converge.node.ServedRegions.patch;
import static dev.converge.node.ServedRegions.post;
import static dev.converge.node.ServedRegions.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.internal.Sha256;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.node.backup.BackupReader;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.files.DirectoryStore;
import dev.converge.node.files.FileKey;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.Indexes;
import dev.converge.node.json.Json;
import dev.converge.node.region.TestRegion;
import dev.converge.node.testing.Alarms;
import dev.converge.node.testing.ListPages;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityType;
import dev.converge.projection.query.ConvergeReadJournal;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.TelemetryType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Indexes, timers, projections, attachments and telemetry through any worker. */
@Tag("integration")
class RegionServicesTest {
  private static final String JOBS = "/v1/entities/job?index=by-rank";
  private static final byte[] NOTHING = new byte[0];

  @TempDir static Path folder;
  private static ServedRegions regions;
  private static TestRegion eu;

  /** The file of a job, whose content depends only on its size. */
  private record Photo(String job, int size) {
    byte[] bytes() {
      byte[] bytes = new byte[size];
      new Random(size).nextBytes(bytes);
      return bytes;
    }

    FileKey key() {
      return new FileKey(new EntityKey("job", job), Sha256.hex(bytes()));
    }

    String path() {
      return "/v1/entities/job/" + job + "/files/" + key().hash();
    }

    Photo attach() {
      String file = "{'$file':'%s','size':%s}".formatted(key().hash(), size);
      patch(eu.http(1), "job/" + job, "'team':'photos','photo':" + file);
      return this;
    }

    HttpResponse<byte[]> upload(int worker, int from, int to) {
      byte[] piece = Arrays.copyOfRange(bytes(), from, to);
      return send(eu.http(worker), OPERATOR, "PATCH", path(), piece, "Upload-Offset", "" + from);
    }

    boolean isIn(TestRegion region) throws IOException {
      return new DirectoryStore(region.sharedDir().resolve("files")).size(key()).isPresent();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    regions = new ServedRegions(folder);
    eu = regions.eu;
    regions.start();
    String user = regions.issuer.token("first", "read");
    for (int worker = 1; worker <= 2; worker++) {
      URI uri = eu.http(worker);
      await().atMost(LIMIT).untilAsserted(() -> get(uri, user, JOBS + "&count=true"));
    }
  }

  @AfterAll
  static void stop() {
    regions.close();
  }

  /** Creates jobs with the ranks from 0 on, each in the next partition; even ones are red. */
  private static List<String> jobs(String prefix, int count) {
    List<String> ids = new ArrayList<>();
    for (int rank = 0; rank < count; rank++) {
      String id = eu.idIn(rank % PARTITIONS, prefix + (count - rank) + "-");
      String team = rank % 2 == 0 ? "red" : "blue";
      patch(eu.http(1), "job/" + id, "'team':'%s','rank':%s".formatted(team, rank));
      ids.add(id);
    }
    return ids;
  }

  private static List<String> pages(int worker, String token, String query) {
    return idsOfPages(worker, token, JOBS + "&" + query);
  }

  private static List<String> idsOfPages(int worker, String token, String path) {
    JsonNode all =
        ListPages.joined(
            path + "&limit=3",
            next -> {
              JsonNode page = Json.read(get(eu.http(worker), token, next));
              assertThat(page.path("ids").size()).isLessThanOrEqualTo(3);
              return page;
            });
    assertThat(all.path("next").isNull()).isTrue();
    List<String> ids = new ArrayList<>();
    all.path("ids").forEach(id -> ids.add(id.asText()));
    return ids;
  }

  private static long count(int worker, String token, String query) {
    byte[] body = get(eu.http(worker), token, JOBS + "&count=true&" + query);
    return Json.read(body).required("count").asLong();
  }

  private static String member(String user, String team) throws Exception {
    patch(eu.http(1), "member/" + user, "'user':'%s','team':'%s'".formatted(user, team));
    return regions.issuer.token(user, "write");
  }

  private static void erase(String job) {
    post(eu.http(1), "/v1/entities/job/" + job + "/erase", "{'reason':'asked'}");
  }

  @Test
  void everyWorkerMergesTheIndexesOfAllPartitions() {
    List<String> ids = jobs("all-", 10);
    List<String> reversed = new ArrayList<>(ids);
    Collections.reverse(reversed);
    EntityType<?, ?, ?> job = type("job");

    for (int worker = 1; worker <= 2; worker++) {
      assertThat(count(worker, OPERATOR, "prefix=all-")).isEqualTo(10);
      assertThat(pages(worker, OPERATOR, "prefix=all-&states=true")).isEqualTo(ids);
      assertThat(pages(worker, OPERATOR, "prefix=all-&order=desc")).isEqualTo(reversed);
      assertThat(pages(worker, OPERATOR, "prefix=all-&from=2&to=6")).isEqualTo(ids.subList(2, 7));

      Indexes indexes = eu.node(worker).indexes();
      IndexQuery last = IndexQuery.by("by-rank").prefixes(List.of("all-")).above(7).withStates();
      assertThat(indexes.find(job, last).toCompletableFuture().join().hits())
          .extracting(hit -> Objects.requireNonNull(hit.state()).at("/fields/rank").asInt())
          .containsExactly(8, 9);
      await().atMost(LIMIT).until(() -> indexes.status().get(0).ready());
    }
  }

  @Test
  void everyWorkerSearchesAndAddsUpAllPartitionsForOperatorsAndUsers() throws Exception {
    String user = member("adder", "adding");
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      ids.add(eu.idIn(i % PARTITIONS, "add-" + i + "-"));
      String fields = "'team':'%s','title':'Tëa%s','rank':[0.%s,2,2]";
      patch(
          eu.http(1),
          "job/" + ids.get(i),
          fields.formatted(i < 5 ? "adding" : "other", " pot".repeat(i), i));
    }
    for (int worker = 1; worker <= 2; worker++) {
      for (String token : List.of(OPERATOR, user)) {
        int visible = token.equals(user) ? 5 : 8;
        URI uri = eu.http(worker);
        String search = "/v1/entities/job?index=words&search=tea&prefix=add-";
        await()
            .atMost(LIMIT)
            .untilAsserted(() ->
                assertThat(Json.read(get(uri, token, search + "&count=true")).path("count").asInt())
                    .isEqualTo(visible));
        assertThat(idsOfPages(worker, token, search + "&states=true"))
            .isEqualTo(ids.subList(0, visible));
        JsonNode first = Json.read(get(uri, token, search + "&limit=3"));
        JsonNode rest =
            Json.read(get(uri, token, search + "&after=" + first.path("next").asText()));
        assertThat(first.path("ids")).map(JsonNode::asText).isEqualTo(ids.subList(0, 3));
        assertThat(rest.path("ids")).map(JsonNode::asText).isEqualTo(ids.subList(3, visible));

        // The first four have one of these ranks.
        String some = "job?index=by-rank&prefix=add-&equal=%5B0,0.1,0.2,0.3%5D";
        assertThat(idsOfPages(worker, token, "/v1/entities/" + some + "&order=desc"))
            .isEqualTo(ids.subList(0, 4).reversed());
        assertThat(
                Json.read(get(uri, token, "/v1/entities/" + some + "&count=true"))
                    .path("count")
                    .asInt())
            .isEqualTo(4);
        assertThat(
                Json.read(get(uri, token, "/v1/aggregates/" + some)).at("/groups/0/sum").asText())
            .isEqualTo("0.6");

        String sums = "/v1/aggregates/job?index=by-rank&prefix=add-";
        assertThat(Json.read(get(uri, token, sums)).at("/groups/0/sum").asText())
            .isEqualTo(visible == 5 ? "21" : "34.8");
        JsonNode groups = Json.read(get(uri, token, sums + "&group=1&limit=" + visible));
        JsonNode last =
            Json.read(get(uri, token, sums + "&group=1&after=" + groups.path("next").asText()));
        assertThat(last.path("groups").findValuesAsText("count")).containsExactly("" + 2 * visible);
      }
    }
  }

  private static EntityType<?, ?, ?> type(String name) {
    DocumentPolicy policy =
        new DocumentPolicy(
            DocumentPolicy.Resolver.FIELD_MERGE,
            DocumentPolicy.OnDeleteUpdate.UPDATE_WINS,
            DocumentPolicy.OnCreateCreate.MERGE);
    return new DocumentType(name, policy).type();
  }

  @Test
  void aUserFindsAndCountsOnlyWhatTheRulesAllow() throws Exception {
    List<String> ids = new ArrayList<>(jobs("ruled-", 8));
    String ann = member("ann", "red");
    patch(eu.http(1), "job/" + ids.get(0), "'team':'blue'");
    patch(eu.http(1), "job/" + ids.get(1), "'team':'red'");
    patch(eu.http(1), "job/" + ids.get(7), "'team':'red'");
    List<String> own = IntStream.of(1, 2, 4, 6, 7).mapToObj(ids::get).toList();

    for (int worker = 1; worker <= 2; worker++) {
      assertThat(count(worker, ann, "prefix=ruled-")).isEqualTo(5);
      assertThat(pages(worker, ann, "prefix=ruled-&states=true")).isEqualTo(own);
    }
  }

  @Test
  void aFileIsUploadedAndReadThroughAnyWorkerAndReachesTheOtherRegion() throws Exception {
    Photo photo = new Photo(eu.idAt(2, "photo-"), 900_000).attach();
    ok(photo.upload(1, 0, 400_000));
    assertThat(photo.upload(2, 0, 1).headers().firstValue("Upload-Offset")).hasValue("400000");
    ok(photo.upload(2, 400_000, photo.size()));

    assertThat(get(eu.http(1), member("bea", "photos"), photo.path())).isEqualTo(photo.bytes());
    String stranger = member("eve", "others");
    assertThat(send(eu.http(1), stranger, "GET", photo.path(), NOTHING).statusCode())
        .isEqualTo(404);
    HttpResponse<byte[]> part =
        send(eu.http(1), OPERATOR, "GET", photo.path(), NOTHING, "Range", "bytes=10-19");
    assertThat(part.statusCode()).isEqualTo(206);
    assertThat(part.body()).isEqualTo(Arrays.copyOfRange(photo.bytes(), 10, 20));
    assertThat(send(eu.http(1), OPERATOR, "HEAD", photo.path(), NOTHING).headers().map())
        .containsEntry("content-length", List.of("900000"));

    await("a majority of the regions")
        .atMost(LIMIT)
        .until(() -> Json.read(ok(photo.upload(1, 0, 0))).required("safe").asBoolean());
    assertThat(photo.isIn(regions.us)).isTrue();

    // It fits the quota only if the other worker's file does not count.
    Photo large = new Photo(eu.idAt(1, "large-"), (int) ServedRegions.QUOTA - 800_000).attach();
    await("the region's quota")
        .atMost(LIMIT)
        .until(() -> new String(large.upload(2, 0, 0).body(), UTF_8).contains("region's quota"));

    erase(photo.job());
    await("the erasure").atMost(LIMIT).until(() -> !photo.isIn(eu) && !photo.isIn(regions.us));
  }

  @Test
  void aRegionFetchesTheFileThatItLacksForADownload() throws Exception {
    Photo photo = new Photo(eu.idAt(2, "lacking-"), 300).attach();
    Path content = Files.write(folder.resolve("lacking"), photo.bytes());
    new DirectoryStore(regions.us.sharedDir().resolve("files")).put(photo.key(), content);

    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> assertThat(get(eu.http(1), OPERATOR, photo.path())).isEqualTo(photo.bytes()));
  }

  @Test
  void aCompleteBackupHasTheFileThatOnlyAnotherRegionStores() throws Exception {
    // Without a reference, it is never copied.
    Photo photo = new Photo(eu.idAt(2, "remote-"), 200);
    Path content = Files.write(folder.resolve("remote"), photo.bytes());
    new DirectoryStore(regions.us.sharedDir().resolve("files")).put(photo.key(), content);

    byte[] backup = get(eu.http(3 - eu.hostOf(0)), OPERATOR, "/v1/backup");

    List<String> blocks = new ArrayList<>();
    try (BackupReader reader = new BackupReader(new ByteArrayInputStream(backup))) {
      for (var block = reader.next(); block != null; block = reader.next()) {
        blocks.add(HexFormat.of().formatHex(block.body()));
      }
    }
    assertThat(blocks).anyMatch(block -> block.contains(HexFormat.of().formatHex(photo.bytes())));
  }

  private static void report(String device, long sequence) {
    UUID run = new UUID(1, 0);
    Reading reading =
        new Reading(
            run,
            sequence,
            Reading.idOf(run, sequence),
            sequence,
            Reading.Clock.STEADY,
            Reading.Kind.PLAIN,
            "t",
            1,
            Json.object().put("n", sequence));
    String entity = "/v1/entities/" + TelemetryType.NAME + "/" + device;
    post(eu.http(1), entity, Segment.of(List.of(reading)).command().toString());
  }

  private static List<Long> readings(int worker, String device) {
    return new String(get(eu.http(worker), OPERATOR, "/v1/telemetry/" + device), UTF_8)
        .lines()
        .map(line -> Json.read(line.getBytes(UTF_8)).at("/fields/n").asLong())
        .toList();
  }

  private static long coldFiles(String device) {
    String[] names = eu.sharedDir().resolve("telemetry").resolve(device).toFile().list();
    return names == null ? 0 : Stream.of(names).filter(name -> name.endsWith(".gz")).count();
  }

  /** Arms alarms that are due one after the other, in all partitions, for some seconds. */
  private static List<String> alarms(int count) {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String id = eu.idIn(i % PARTITIONS, "alarm-" + i + "-");
      Alarms.Arm arm = new Alarms.Arm(System.currentTimeMillis() + 100L * i, Alarms.Mode.RINGS);
      eu.node(1).entities().get(ALARM, id).run(arm).toCompletableFuture().join();
      ids.add(id);
    }
    return ids;
  }

  private static <S> S state(TestRegion region, EntityType<?, ?, S> type, String id) {
    return region.node(1).entities().get(type, id).get().toCompletableFuture().join().state();
  }

  private static List<Path> indexFiles(int worker) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("eu").resolve("worker-" + worker))) {
      return files.filter(file -> file.endsWith("indexes.db")).toList();
    }
  }

  @Test
  void everythingContinuesWhenPartitionsLeaveAndReturn() throws Exception {
    List<String> jobs = jobs("moving-", 8);
    Photo photo = new Photo(eu.idAt(2, "resumed-"), 1_000).attach();
    ok(photo.upload(2, 0, 600));
    String device = eu.idAt(2, "sensor-");
    report(device, 1);
    await("a cold file").atMost(LIMIT).until(() -> coldFiles(device) == 1);
    assertThat(readings(1, device)).containsExactly(1L);
    List<String> alarms = alarms(40);

    CompletableFuture<Void> leaving = CompletableFuture.runAsync(() -> eu.stop(2));
    do {
      assertThat(count(1, OPERATOR, "prefix=moving-")).isEqualTo(8);
    } while (!leaving.isDone());
    leaving.join();
    eu.awaitBalanced();

    assertThat(indexFiles(2)).isEmpty();
    ok(photo.upload(1, 600, 1_000));
    report(device, 2);
    await("the next host's cold file").atMost(LIMIT).until(() -> coldFiles(device) == 2);
    for (int i = 0; i < PARTITIONS; i++) {
      erase(jobs.get(i));
      patch(eu.http(1), "job/" + jobs.get(PARTITIONS + i), "'rank':" + -i);
    }

    eu.start(2);

    for (int worker = 1; worker <= 2; worker++) {
      assertThat(count(worker, OPERATOR, "prefix=moving-")).isEqualTo(4);
      assertThat(pages(worker, OPERATOR, "prefix=moving-&order=desc"))
          .isEqualTo(jobs.subList(4, 8));
      assertThat(get(eu.http(worker), OPERATOR, photo.path())).isEqualTo(photo.bytes());
      assertThat(readings(worker, device)).containsExactly(1L, 2L);
    }
    assertThat(indexFiles(1)).hasSize(2);
    assertThat(eu.node(2).indexes().status().get(0).scanned()).as("rebuilt entities").isZero();

    await("the projection").atMost(LIMIT).until(() -> ServedRegions.projectedRings() >= 40);
    for (TestRegion region : List.of(eu, regions.us)) {
      assertThat(alarms).allSatisfy(id -> assertThat(state(region, ALARM, id).rings()).isOne());
    }
    assertThat(state(eu, ServedRegions.COUNTER, ServedRegions.RINGS)).isEqualTo(40);
    assertThat(ServedRegions.projectedRings()).isEqualTo(40);
    assertThatTheReadJournalHasTheRings();
  }

  /** Reads half of the events at one worker, and the rest at the other. */
  private static void assertThatTheReadJournalHasTheRings() {
    String type = ServedRegions.COUNTER.name();
    String id = ServedRegions.COUNTER.key(ServedRegions.RINGS);
    List<Long> numbers = new ArrayList<>();
    Offset offset = Offset.noOffset();
    for (int worker = 1; worker <= 2; worker++) {
      var system = eu.node(worker).system();
      ConvergeReadJournal journal =
          PersistenceQuery.get(system)
              .getReadJournalFor(ConvergeReadJournal.class, ConvergeReadJournal.IDENTIFIER);
      var half = journal.currentEventsBySlices(type, 0, 1023, offset).take(worker == 1 ? 20 : 999);
      for (var envelope :
          half.runWith(Sink.seq(), system)
              .toCompletableFuture()
              .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
              .join()) {
        numbers.add(envelope.sequenceNr());
        offset = envelope.offset();
      }
      var byId =
          journal.currentEventsByPersistenceId(id, 0, Long.MAX_VALUE).runWith(Sink.seq(), system);
      assertThat(byId).succeedsWithin(LIMIT).matches(events -> events.size() == 40);
    }
    assertThat(numbers).hasSize(40).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void startActorsNamesItsReplacement() {
    assertThatThrownBy(() -> eu.node(1).startActors(ConfigFactory.empty(), system -> {}))
        .hasMessageContaining("ActorPlugin");
  }

  @Test
  void aRelativeArchiveIsBelowTheSharedDirectory() throws Exception {
    NodeSetup setup = ConvergeNode.builder(ConfigLoader.load(eu.configFile(1))).setup(true);

    assertThat(setup.archive(eu.layout().id(3)))
        .contains(eu.sharedDir().resolve("archive/partitions/3"));
  }

  @Test
  void aWorkerRefusesToStartWithoutTheColdFilesThatItWroteAsANode() throws Exception {
    Path left = folder.resolve("eu/worker-3/partitions/2/telemetry");
    Files.createDirectories(left.resolve("sensor"));

    assertThatThrownBy(() -> eu.launch(3))
        .hasMessageContaining(left + " has cold telemetry")
        .hasMessageContaining("move its contents to " + eu.sharedDir().resolve("telemetry"));
  }
}
