package dev.converge.node.sync;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.access.RuledRegion.received;
import static dev.converge.node.access.RuledRegion.settle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.RuledNode;
import dev.converge.node.access.RuledDevice;
import dev.converge.node.access.RuledRegion;
import dev.converge.node.access.SharingTest;
import dev.converge.node.http.StreamMessages;
import dev.converge.node.json.Json;
import dev.converge.node.region.LeaseTable;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Devices and users at two workers. Each test has users and teams of its own. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DevicesInRegionTest {
  private static final String SPLICE =
      "{'command':'splice','index':0,'delete':0,'text':'x','author':'a'}";

  private static RuledRegion region;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    region = new RuledRegion(folder, "eu");
    region
        .workers
        .settings(SharingTest.settings())
        .settings("converge.documents.account.resolver = field-merge")
        .start(1, 2);
  }

  @AfterAll
  static void stop() {
    if (region != null) {
      region.close();
    }
  }

  private static RuledDevice deviceOf(String user, int worker) throws Exception {
    return region.device(user + "-phone", worker, region.tokenOf(user));
  }

  private static String[] keys(List<String> jobs) {
    return jobs.stream().map(id -> "job|" + id).toArray(String[]::new);
  }

  /** Starts a long poll of a device that has everything. */
  private static FutureTask<Frame> poll(RuledDevice device) {
    FutureTask<Frame> poll = new FutureTask<>(() -> device.poll(50_000));
    new Thread(poll).start();
    return poll;
  }

  @Test
  void offlineWritesReachEveryPartitionInOrderAndAnotherWorkerSendsThem() {
    List<String> ids = IntStream.range(0, 4).mapToObj(p -> region.workers.idIn(p, "log-")).toList();
    try (EdgeClient van = EdgeClient.open(region.client("van", region.workers.http(1).toString()));
        EdgeClient office =
            EdgeClient.open(region.client("office", region.workers.http(2).toString()))) {
      van.pause();
      for (String id : ids) {
        for (int step = 1; step <= 25; step++) {
          van.document("job", id).patch(Map.of("step", step));
          van.document("job", id).increment("count", 1);
        }
      }
      settle(van);
      office.want("job", "log-");
      settle(office);

      assertThat(van.queue().refused()).isEmpty();
      for (String id : ids) {
        JsonNode fields = Json.tree(office.entity("job", id).view().value());
        assertThat(fields.findValue("step").asInt()).isEqualTo(25);
        assertThat(fields.findValue("count").asInt()).isEqualTo(25);
      }
    }
  }

  @Test
  void aLostWriteIsFoundAtTheHostOfAnotherWorker() throws Exception {
    String id = region.workers.idAt(2, "lost-");
    region.assign(id, "losers");
    try (EdgeClient first =
            EdgeClient.open(region.client("first", region.workers.http(1).toString()));
        EdgeClient late =
            EdgeClient.open(region.client("late", region.workers.http(2).toString()))) {
      late.pause();
      for (EdgeClient device : List.of(first, late)) {
        device.document("job", id).set("title", device.device());
        settle(device);
      }
      await().atMost(LIMIT).until(() -> first.queue().refused().size() == 1);
      assertThat(first.queue().refused().getFirst().refusalCode()).isEqualTo("overwritten");
    }
  }

  @Test
  void aChildAtAnotherWorkerFollowsItsParentAndIsErasedWithIt() throws Exception {
    region.invite("pia", "parents", region.partitionAt(1));
    String id = region.workers.idAt(2, "family-");
    region.assign(id, "parents");
    String pia = region.tokenOf("pia");
    RuledDevice phone = new RuledDevice("pia-phone", region.at(1, pia), "task");
    await().atMost(LIMIT).pollInSameThread().until(() -> phone.hello() instanceof Frame.Welcome);
    assertThat(phone.write(phone.patch("task", id, "'job':'" + id + "'")).get(0).is())
        .isEqualTo(Verdict.Is.APPLIED);
    phone.awaitKeys("task|" + id);
    assertThat(region.send(1, pia, "GET", "/v1/entities/task", "").body()).contains(id);

    region.assign(id, "strangers");
    assertThat(region.send(1, pia, "GET", "/v1/entities/task/" + id, "").statusCode())
        .isEqualTo(404);
    assertThat(region.send(1, pia, "GET", "/v1/entities/task", "").body()).doesNotContain(id);
    phone.awaitKeys();

    String erase = "/v1/entities/job/" + id + "/erase?descendants=true";
    assertThat(region.send(1, RuledNode.OPERATOR, "POST", erase, "{\"reason\":\"a test\"}").body())
        .containsPattern("\"erased\": ?1");
  }

  @Test
  void claimsAddressesAndPublicLinksReachTheHostOfAnotherWorker() throws Exception {
    String ida = region.tokenOf("ida", SharingTest.claims("ida@example.com"));
    String board = region.workers.idAt(2, "board-");
    String link = "/v1/public/board/" + board;
    String create = "{\"command\":\"patch\",\"fields\":{\"owner\":\"ida\",\"public\":true}}";
    assertThat(region.send(1, ida, "GET", link, "").statusCode()).isEqualTo(404);
    assertThat(region.send(1, ida, "POST", "/v1/entities/board/" + board, create).statusCode())
        .isEqualTo(200);
    String card = board + "/card";
    region.run(
        "card",
        card.replace("/", "%2F"),
        "{'command':'patch','fields':{'board':'%s'}}".formatted(board));
    for (int worker : List.of(1, 2)) {
      assertThat(region.send(worker, "none", "GET", link, "").body()).contains("\"ida\"");
      assertThat(region.send(worker, "none", "GET", link + "/children?child=card", "").body())
          .contains(card);
      String path = "/v1/entities/board/" + board + "/readers";
      assertThat(region.send(worker, RuledNode.OPERATOR, "GET", path, "").body())
          .containsPattern("\"user\": ?\"ida\"");
    }

    RuledDevice phone = region.device("ida-phone", 1, ida);
    phone.sync();
    assertThat(phone.groups).contains("email:ida@example.com");
    // The session stays at the first worker, so the second relays the caller to it.
    phone.through(region.at(2, ida));
    assertThat(phone.write(phone.patch("board", region.workers.idAt(2, "own-"), "'owner':'ida'")))
        .extracting(Verdict::rule)
        .containsExactly((String) null);
  }

  @Test
  void batchesRunAtTheHostOfAnotherWorkerAndAreShownWhole() throws Exception {
    String prefix = region.workers.idAt(2, "bank-") + "/";
    region.invite("tia", "tia", region.partitionAt(1));
    region.invite("tom", "tia", region.partitionAt(1));
    PagedTransfer.run(deviceOf("tia", 1), deviceOf("tom", 1), prefix + "paged-", "tia");
    new DeviceTransfers(prefix)
        .run(
            region.client("teller-1", region.workers.http(1).toString()),
            region.client("teller-2", region.workers.http(2).toString()),
            region.client("auditor", region.workers.http(1).toString()));
  }

  @Test
  void rulesAndSchemasHoldAtTheHostAndAStrangerLearnsNothing() throws Exception {
    String foreign = region.workers.idAt(2, "hidden-");
    region.run("job", foreign, "{'command':'patch','fields':{'team':'others','title':'secret'}}");
    region.run("text", foreign, SPLICE);
    region.invite("eve", "eve", region.partitionAt(1));
    RuledDevice eve = deviceOf("eve", 1);
    String own = region.workers.idAt(2, "eve-");

    assertThat(eve.sync()).doesNotContain("job|" + foreign, "text|" + foreign);
    Frame.Answer read = (Frame.Answer) eve.ask(new Frame.Read(1, "text", foreign, false, null));
    assertThat(Objects.requireNonNull(read.item()).gone()).isTrue();
    List<Verdict> verdicts =
        eve.write(
            eve.patch("job", foreign, "'team':'eve'"),
            eve.item("text", foreign, SPLICE),
            eve.patch("job", own, "'team':'eve','title':7"),
            eve.patch("job", own, "'team':'eve'"));

    assertThat(verdicts)
        .extracting(Verdict::rule)
        .containsExactly("not-allowed", "not-allowed", "invalid", null);
    assertThat(verdicts.get(2).errors()).isNotEmpty();
    assertThat(eve.sync()).containsExactly("job|" + own);
    assertThat(eve.heard.toString()).doesNotContain("secret", "others");

    region.run("text", own, SPLICE);
    eve.awaitKeys("job|" + own, "text|" + own);
    region.run("job", own, "{'command':'delete'}");
    eve.awaitKeys("job|" + own);
  }

  @Test
  void aMembershipAtOneWorkerOpensAndClosesTheJobsAtAll() throws Exception {
    List<String> jobs = region.jobsOf("ann");
    String token = region.tokenOf("ann");
    RuledDevice ann = deviceOf("ann", 1);
    assertThat(ann.sync()).isEmpty();

    FutureTask<Frame> waiting = poll(ann);
    String membership = region.invite("ann", "ann", region.partitionAt(2));
    assertThat(waiting.get(40, TimeUnit.SECONDS)).isInstanceOf(Frame.Changes.class);
    assertThat(ann.sync()).containsExactlyInAnyOrder(keys(jobs));
    for (String job : jobs) {
      assertThat(region.send(1, token, "GET", "/v1/entities/job/" + job, "").statusCode())
          .isEqualTo(200);
    }

    region.run("member", membership, "{'command':'delete'}");
    for (String job : jobs) {
      assertThat(region.send(1, token, "GET", "/v1/entities/job/" + job, "").statusCode())
          .isEqualTo(404);
    }
    assertThat(ann.sync()).isEmpty();
  }

  @Test
  void aPollEndsWithAChangeOrAnErasureAtAnotherWorker() throws Exception {
    RuledDevice desk = region.device("desk", 1, OPERATOR);
    String job = region.workers.idAt(2, "desk-");
    desk.sync();

    FutureTask<Frame> waiting = poll(desk);
    region.assign(job, "desk");
    assertThat(((Frame.Changes) waiting.get(40, TimeUnit.SECONDS)).items())
        .extracting(EntityState::id)
        .containsExactly(job);

    HttpResponse<String> erased =
        region.send(
            1, OPERATOR, "POST", "/v1/entities/job/" + job + "/erase", "{\"reason\":\"asked\"}");
    assertThat(erased.statusCode()).as(erased.body()).isEqualTo(200);
    desk.sync();
    assertThat(Objects.requireNonNull(desk.held.get("job|" + job)).erased()).isNotNull();
  }

  @Test
  void aSessionAndItsEventStreamWorkThroughAnotherWorker() throws Exception {
    region.invite("bob", "bob", 0);
    List<String> jobs = region.jobsOf("bob");
    String token = region.tokenOf("bob");
    RuledDevice bob = deviceOf("bob", 1);
    String session = ((Frame.Welcome) bob.heard.get(bob.heard.size() - 1)).sync();

    bob.through(region.at(2, token));
    assertThat(bob.sync()).containsExactlyInAnyOrder(keys(jobs));
    try (StreamMessages events = region.lines(2, token, "/v1/sync?session=" + session)) {
      events.until(jobs.get(3));
      assertThat(bob.write(bob.patch("job", jobs.get(1), "'title':'relayed'")).get(0).is())
          .isEqualTo(Verdict.Is.APPLIED);
      assertThat(events.until("relayed")).doesNotContain("hidden-");
    }
    bob.through(region.at(2, region.tokenOf("eve")));
    assertThat(((Frame.Problem) bob.poll(0)).code()).isEqualTo(Frame.Problem.HELLO_FIRST);
  }

  @Test
  void aDeviceIsListedEverywhereAndItsRevocationEndsItsPollAtAnotherWorker() throws Exception {
    String name = region.workers.idAt(1, "truck-");
    HttpResponse<String> enrolled =
        region.send(2, OPERATOR, "POST", "/v1/devices", "{\"device\":\"" + name + "\"}");
    RuledDevice truck = region.device(name, 2, RuledNode.json(enrolled).path("token").asText());
    truck.sync();
    JsonNode listed = RuledNode.json(region.send(1, OPERATOR, "GET", "/v1/devices/" + name, ""));
    assertThat(listed.path("node").asText()).isEqualTo("eu-2");
    assertThat(listed.path("enrolled").asBoolean()).isTrue();

    FutureTask<Frame> waiting = poll(truck);
    assertThat(region.send(1, OPERATOR, "DELETE", "/v1/devices/" + name, "").statusCode())
        .isEqualTo(204);

    assertThat(waiting.get(40, TimeUnit.SECONDS)).isInstanceOf(Frame.Problem.class);
    assertThat(((Frame.Problem) truck.hello()).code()).isEqualTo(Frame.Problem.REVOKED);
  }

  @Test
  void membersOfARoomSeeEachOtherAcrossWorkersUntilOneLosesAccess() throws Exception {
    String job = region.workers.idAt(1, "ola-");
    region.assign(job, "ola");
    region.invite("ola", "ola", 0);
    String membership = region.invite("pat", "ola", region.partitionAt(1));
    RuledDevice ola = deviceOf("ola", 1);
    RuledDevice pat = deviceOf("pat", 2);
    pat.sync();
    Frame.Presence here = new Frame.Presence("text", job, Json.text("here"));

    await().atMost(LIMIT).pollInSameThread().until(() -> usersSeenBy(ola, here).isEmpty());
    await().atMost(LIMIT).pollInSameThread().until(() -> usersSeenBy(pat, here).contains("ola"));
    await().atMost(LIMIT).pollInSameThread().until(() -> usersSeenBy(ola, here).contains("pat"));

    region.run("member", membership, "{'command':'delete'}");
    await().atMost(LIMIT).pollInSameThread().until(() -> usersSeenBy(ola, here).isEmpty());
    assertThat(((Frame.Peers) pat.ask(here)).denied()).isTrue();
  }

  private static List<String> usersSeenBy(RuledDevice device, Frame.Presence presence)
      throws Exception {
    return ((Frame.Peers) device.ask(presence))
        .peers().stream().map(peer -> String.valueOf(peer.user())).toList();
  }

  @Test
  void aRecordingHasTheEventsOfAnEntityAtAnotherWorker() throws Exception {
    RuledDevice camera = region.device("camera", 1, OPERATOR);
    try (StreamMessages recording =
        region.lines(1, OPERATOR, "/v1/recording?seconds=60&prefix=camera&limit=1")) {
      recording.until("converge-sync-recording");
      camera.write(camera.patch("job", region.workers.idAt(2, "photo-"), "'title':'roof'"));

      assertThat(recording.until("\"end\""))
          .contains("\"event\"", "\"replica\":\"eu.", "\"state\"")
          .doesNotContain("unreadable");
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void sessionsOutlastAMoveAndNoDeviceLoadsAgainWhatItHas() throws Exception {
    List<String> jobs = region.jobsOf("cay");
    int moving = region.partitionAt(2);
    String changed = region.workers.idIn(moving, "cay-changed-");
    String departed = region.workers.idIn(moving, "cay-departed-");
    region.assign(changed, "cay");
    region.assign(departed, "cay");
    region.run("text", jobs.get(moving), SPLICE);
    region.invite("cay", "cay", moving);
    RuledDevice online = deviceOf("cay", 1);
    RuledDevice offline = region.device("cay-tablet", 2, region.tokenOf("cay"));
    RuledDevice dispatcher = region.device("dispatcher", 1, OPERATOR);
    RuledDevice away = region.device("away", 2, OPERATOR);
    List<RuledDevice> all = List.of(online, offline, dispatcher, away);
    for (RuledDevice device : all) {
      device.sync();
      assertThat(received(device)).containsAll(jobs);
    }
    region.assign(departed, "others");

    AtomicBoolean isOver = new AtomicBoolean();
    FutureTask<RuledDevice> traffic = new FutureTask<>(() -> writeAndRead(isOver));
    new Thread(traffic).start();

    Path mark = region.workers.dataDir(2).resolve("groups-mark");
    Files.createLink(mark, groupsFile(2, moving));
    region.workers.stop(2);
    assertThat(online.send(online.patch("job", changed, "'title':'moved'")).get(0).is())
        .isEqualTo(Verdict.Is.APPLIED);
    assertThat(offline.moveTo(region.at(1, region.tokenOf("cay"))))
        .isInstanceOf(Frame.Welcome.class);
    assertThat(away.moveTo(region.at(1, OPERATOR))).isInstanceOf(Frame.Welcome.class);

    for (RuledDevice user : List.of(online, offline)) {
      assertThat(user.sync()).contains(keys(jobs)).doesNotContain("job|" + departed);
      assertThat(user.heard).noneMatch(Frame.Problem.class::isInstance);
      assertThat(received(user)).containsExactly(changed);
    }
    for (RuledDevice operator : List.of(dispatcher, away)) {
      operator.sync();
      assertThat(operator.heard).noneMatch(Frame.Problem.class::isInstance);
      assertThat(received(operator)).containsExactlyInAnyOrder(changed, departed);
    }

    assertThat(Files.isSameFile(mark, groupsFile(1, moving)))
        .as("the index has moved along")
        .isTrue();

    // The partitions return to a worker that has hosted them before.
    FutureTask<Frame> waiting = poll(dispatcher);
    region.workers.start(2);
    String late = region.workers.idAt(2, "cay-late-");
    region.assign(late, "cay");
    assertThat(waiting.get(40, TimeUnit.SECONDS)).isInstanceOf(Frame.Changes.class);
    for (RuledDevice device : all) {
      device.sync();
      assertThat(received(device)).containsExactly(late);
    }
    isOver.set(true);
    assertThat(traffic.get(40, TimeUnit.SECONDS).held).hasSize(4);
  }

  private static Path groupsFile(int worker, int partition) {
    return region.workers.dataDir(worker).resolve("partitions/" + partition + "/groups.db");
  }

  /** Writes to every partition in one session, and requires each write in the next changes. */
  private static RuledDevice writeAndRead(AtomicBoolean isOver) throws Exception {
    RuledDevice device = new RuledDevice("busy", region.at(1, OPERATOR), "report");
    device.hello();
    for (int round = 0; round < 4 || !isOver.get(); round++) {
      String id = region.workers.idIn(round % 4, "busy-");
      WriteItem write = device.patch("report", id, "'team':'busy','round':" + round);
      assertThat(device.write(write).get(0).is()).isEqualTo(Verdict.Is.APPLIED);
      device.heard.clear();
      assertThat(device.poll(0)).isInstanceOf(Frame.Changes.class);
      assertThat(received(device)).containsExactly(id);
    }
    return device;
  }

  @Test
  @Tag("full")
  void whileAPartitionIsMissingItsWritesWaitAndNoUserLosesAnything() throws Exception {
    int missing = region.partitionAt(2);
    int present = region.partitionAt(1);
    List<String> jobs = region.jobsOf("dan");
    region.invite("dan", "dan", missing);
    String token = region.tokenOf("dan");
    RuledDevice dan = region.device(region.workers.idIn(present, "dan-"), 1, token);
    assertThat(dan.sync()).containsExactlyInAnyOrder(keys(jobs));
    RuledDevice crew = region.device(region.workers.idIn(present, "crew-"), 1, OPERATOR);
    WriteItem waits = crew.patch("job", jobs.get(missing), "'title':'later'");
    String lease = LeaseTable.ofPartition(missing);
    try (Connection connection =
        DriverManager.getConnection(region.workers.databases().get(0), "postgres", "")) {
      LeaseTable.seize(connection, lease, "an operator");
      try {
        await().atMost(LIMIT).until(() -> region.workers.partitions(2).find(missing).isEmpty());

        Frame.Changes first = (Frame.Changes) crew.poll(0);
        assertThat(first.more()).isTrue();
        assertThat(first.finalTo()).isZero();
        assertThat(crew.held).containsKey("job|" + jobs.get(present));
        assertThat(crew.send(waits, crew.patch("job", jobs.get(present), "'title':'now'")))
            .extracting(Verdict::is)
            .containsExactly(Verdict.Is.WAIT, Verdict.Is.APPLIED);
        assertThat(((Frame.Problem) dan.poll(0)).code()).isEqualTo(Frame.Problem.OVERLOADED);
        assertThat(dan.send(dan.patch("job", jobs.get(present), "'rank':1")).get(0).is())
            .isEqualTo(Verdict.Is.WAIT);
        String path = "/v1/entities/job/" + jobs.get(present);
        assertThat(region.send(1, token, "GET", path, "").statusCode()).isEqualTo(503);
      } finally {
        LeaseTable.release(connection, lease, "an operator");
      }
    }
    region.workers.awaitBalanced();

    // Sessions that use a partition end when it returns.
    await().atMost(LIMIT).pollInSameThread().until(() -> crew.poll(0) instanceof Frame.Problem);
    crew.hello();
    assertThat(crew.write(waits).get(0).is()).isEqualTo(Verdict.Is.APPLIED);
    assertThat(crew.sync()).contains(keys(jobs));
    dan.hello();
    assertThat(dan.sync()).containsExactlyInAnyOrder(keys(jobs));
  }
}
