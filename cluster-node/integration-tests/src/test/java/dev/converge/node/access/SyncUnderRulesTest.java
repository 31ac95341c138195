package dev.converge.node.access;

import static dev.converge.node.security.SecuredCluster.LIMIT;
import static dev.converge.node.security.SecuredCluster.OPERATOR;
import static dev.converge.node.security.SecuredCluster.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.SyncReport;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Is;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import dev.converge.node.security.SecuredCluster;
import dev.converge.node.sync.PagedTransfer;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Device sync under access rules, at two nodes. Each test has users and teams of its own. */
@Tag("integration")
@Tag("any-partitions")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SyncUnderRulesTest {
  private static final String RULES =
      """
      converge {
        faults.enabled = on
        documents {
          member { resolver = field-merge, on-create-create = first-wins }
          job.schema { type = object, properties.title.type = string }
        }
        access {
          member {
            readers = "['team:' + doc.team]"
            grants = "{doc.user: ['team:' + doc.team]}"
            create = "doc.team == user.id"
          }
          job {
            readers = "['team:' + doc.team]"
            create = "'team:' + doc.team in user.groups"
            update = "'team:' + old.team in user.groups"
          }
          text.like = job
        }
      }
      """;
  private static final String SPLICE =
      "{'command':'splice','index':0,'delete':0,'text':'x','author':'a'}";

  private SecuredCluster cluster;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    cluster = new SecuredCluster(folder, RULES, RULES);
  }

  @AfterEach
  void heal() {
    cluster.node(1).faults().heal();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private void cut() {
    cluster.node(1).faults().cut(Set.of("node-0"));
  }

  private void run(int node, String entity, String command) throws Exception {
    HttpResponse<String> response = cluster.ask(node, OPERATOR, "/v1/entities/" + entity, command);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  private void put(int node, String entity, String fields) throws Exception {
    run(node, entity, "{'command':'patch','fields':{" + fields + "}}");
  }

  private void assign(int node, String job, String team) throws Exception {
    put(node, "job/" + job, "'team':'" + team + "'");
  }

  private void invite(String user, String team) throws Exception {
    put(0, "member/" + user + '-' + team, "'user':'%s','team':'%s'".formatted(user, team));
  }

  private void remove(String user, String team) throws Exception {
    run(0, "member/" + user + '-' + team, "{'command':'delete'}");
  }

  private void awaitAt(int node, String entity, String text) {
    await()
        .atMost(LIMIT)
        .until(
            () -> cluster.ask(node, OPERATOR, "/v1/entities/" + entity, "").body().contains(text));
  }

  private RuledDevice.Route at(int node, String user) throws Exception {
    String token = cluster.issuer.token(user, "write");
    return (body, headers) -> cluster.ask(node, token, "/v1/sync", body, headers);
  }

  /** Returns a synced device at node 0, whose user is in the team of the same name. */
  private RuledDevice memberWithJob(String user) throws Exception {
    invite(user, user);
    assign(0, user, user);
    RuledDevice device = device(user);
    assertThat(device.sync()).containsExactly("job|" + user);
    return device;
  }

  private RuledDevice device(String user) throws Exception {
    RuledDevice device = new RuledDevice(user + "-phone", at(0, user), "job", "text");
    assertThat(device.hello()).isInstanceOf(Frame.Welcome.class);
    return device;
  }

  private static List<EntityState> items(List<Frame> frames) {
    return frames.stream()
        .filter(Frame.Changes.class::isInstance)
        .flatMap(frame -> ((Frame.Changes) frame).items().stream())
        .toList();
  }

  @Test
  void aStrangerLearnsNothingOfAForeignEntity() throws Exception {
    put(0, "job/hidden", "'team':'others','title':'secret'");
    run(0, "text/hidden", SPLICE);
    RuledDevice eve = device("eve");
    assertThat(eve.sync()).isEmpty();
    assertThat(eve.heard.toString()).doesNotContain("hidden");

    eve.poll(0, Filter.of("job", "hidden", "missing"), Filter.of("text", "hidden"));
    assertThat(items(eve.heard)).hasSize(3).allMatch(item -> item.gone() && item.time() == 0);
    Frame.Answer read = (Frame.Answer) eve.ask(new Frame.Read(1, "job", "hidden", false, null));
    assertThat(Objects.requireNonNull(read.item()).gone()).isTrue();
    assertThat(eve.ask(new Frame.Presence("text", "hidden", Json.text("here"))))
        .isEqualTo(new Frame.Peers("text", "hidden", List.of(), true));
    assertThat(
            eve.write(
                eve.patch("job", "hidden", "'team':'eve'"), eve.item("text", "hidden", SPLICE)))
        .extracting(Verdict::rule)
        .containsExactly("not-allowed", "not-allowed");
    assertThat(eve.heard.toString()).doesNotContain("secret", "others");
  }

  @Test
  void aListShowsNothingOfABatchThatArrivesBetweenItsPages() throws Exception {
    invite("tia", "tia");
    invite("tom", "tia");
    PagedTransfer.run(device("tia"), device("tom"), "paged/", "tia");
  }

  /** A device may reject marked states, and its old cursor would then hide the new groups. */
  @Test
  void aResponseWithNewGroupsMarksNoStatesAsTogether() throws Exception {
    invite("uli", "uli");
    invite("ugo", "uli");
    RuledDevice writer = device("ugo");
    RuledDevice reader = device("uli");
    for (boolean hasNewGroups : List.of(false, true)) {
      reader.sync();
      writer.sync();
      String fields = "'team':'uli','title':'" + hasNewGroups + "'";
      writer.write(
          RuledDevice.batch(
              writer.patch("job", "uli/a", fields), writer.patch("job", "uli/b", fields)));
      if (hasNewGroups) {
        invite("uli", "uli-second");
      }
      reader.heard.clear();

      reader.awaitKeys("job|uli/a", "job|uli/b");

      assertThat(reader.groups.contains("team:uli-second")).isEqualTo(hasNewGroups);
      assertThat(items(reader.heard))
          .extracting(EntityState::together)
          .containsExactly(!hasNewGroups, !hasNewGroups);
    }
  }

  @Test
  void anEarlierStateIsNotSentToAUserWhoCouldNotReadIt() throws Exception {
    invite("zoe", "zoe");
    assign(0, "zoe%2Fa", "zoe");
    assign(0, "zoe%2Fb", "zoe");
    put(0, "job/zoe%2Fc", "'team':'others','title':'secret'");
    RuledDevice operator =
        new RuledDevice(
            "ops-desk",
            (body, headers) -> cluster.ask(0, OPERATOR, "/v1/sync", body, headers),
            "job");
    assertThat(operator.hello()).isInstanceOf(Frame.Welcome.class);
    operator.write(RuledDevice.batch(operator.patch("job", "zoe/a", "'count':1")));
    RuledDevice zoe = device("zoe");
    zoe.room = 1;
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .until(() -> zoe.poll(0) != null && !zoe.held.isEmpty());

    operator.sync();
    operator.write(
        RuledDevice.batch(operator.patch("job", "zoe/c", "'team':'zoe','title':'open'")));

    zoe.awaitKeys("job|zoe/a", "job|zoe/b", "job|zoe/c");
    assertThat(zoe.heard.toString()).contains("open").doesNotContain("secret");
  }

  @Test
  void aBatchIsRefusedWholeAndCountsOnceAtTwoGateways() throws Exception {
    invite("vic", "vic");
    awaitAt(1, "member/vic-vic", "team");
    RuledDevice vic = device("vic");
    String count = "{'command':'edit','edits':[{'op':'increment','path':['count'],'value':1}]}";
    List<Verdict> refused =
        vic.write(
            RuledDevice.batch(
                vic.patch("job", "vic/a", "'team':'vic'"),
                vic.patch("job", "vic/b", "'team':'vic','title':7")));
    assertThat(refused).extracting(Verdict::rule).containsExactly("batch", "invalid");
    assertThat(refused.get(0).why()).contains("part 1", "job/vic/b");
    assertThat(refused.get(1).errors()).isNotEmpty();
    WriteItem[] created =
        RuledDevice.batch(
            vic.patch("job", "vic/a", "'team':'vic'"), vic.patch("job", "vic/b", "'team':'vic'"));
    assertThat(vic.write(created[0])).extracting(Verdict::rule).containsExactly("bad-frame");
    assertThat(vic.sync()).isEmpty();
    vic.write(created);
    vic.sync();
    awaitAt(1, "job/vic%2Fb", "team");

    cut();
    WriteItem[] both =
        RuledDevice.batch(vic.item("job", "vic/a", count), vic.item("job", "vic/b", count));
    assertThat(vic.write(both)).extracting(Verdict::is).containsOnly(Verdict.Is.APPLIED);
    vic.moveTo(at(1, "vic"));
    // The first gateway may have taken it, so this one must not refuse even an incomplete batch.
    WriteItem lone = both[1].withTried(System.currentTimeMillis());
    assertThat(vic.send(lone)).extracting(Verdict::is).containsExactly(Verdict.Is.WAIT);
    assertThat(vic.write(both)).extracting(Verdict::is).containsOnly(Verdict.Is.APPLIED);
    heal();
    assign(0, "vic%2Fhealed", "vic");

    vic.awaitKeys("job|vic/a", "job|vic/b", "job|vic/healed");
    assertThat(vic.write(lone)).extracting(Verdict::is).containsExactly(Verdict.Is.APPLIED);
    assertThat(vic.held.values())
        .extracting(it -> Objects.requireNonNull(it.state()).at("/fields/count").asInt())
        .containsExactly(1, 1, 0);
  }

  @Test
  void aNewGroupIsListedAloneAndALostOneLeavesTheDevice() throws Exception {
    RuledDevice ann = memberWithJob("ann");
    for (int i = 1; i <= 3; i++) {
      assign(0, "ann-" + i, "second");
    }
    ann.sync();
    ann.heard.clear();
    ann.room = 1;
    invite("ann", "second");
    assertThat(ann.sync()).hasSize(4);
    assertThat(items(ann.heard))
        .extracting(EntityState::id)
        .containsExactly("ann-1", "ann-2", "ann-3");
    assertThat(ann.groups).containsExactly("team:ann", "team:second", "user:ann");

    remove("ann", "ann");
    assertThat(ann.sync()).containsExactlyInAnyOrder("job|ann-1", "job|ann-2", "job|ann-3");
    assertThat(ann.checked).isEmpty();
  }

  @Test
  void aJobTakesItsTextAlongAndOnlyItsFormerGroupIsTold() throws Exception {
    RuledDevice bob = memberWithJob("bob");
    RuledDevice cay = memberWithJob("cay");
    RuledDevice bystander = memberWithJob("dan");
    run(0, "text/bob", SPLICE);
    assertThat(bob.sync()).containsExactlyInAnyOrder("job|bob", "text|bob");
    cay.sync();

    FutureTask<Frame> waiting = new FutureTask<>(() -> bob.poll(50_000));
    new Thread(waiting).start();
    assign(0, "bob", "cay");
    assertThat(waiting.get(40, TimeUnit.SECONDS)).isInstanceOf(Frame.Changes.class);
    assertThat(bob.sync()).isEmpty();
    assertThat(cay.sync()).containsExactlyInAnyOrder("job|bob", "text|bob", "job|cay");
    bystander.sync();
    assertThat(items(bystander.heard)).extracting(EntityState::id).containsOnly("dan");
  }

  @Test
  void anErasedJobLeavesTheDevice() throws Exception {
    RuledDevice device = memberWithJob("erin");
    cluster.ask(0, OPERATOR, "/v1/entities/job/erin/erase", "{'reason':'requested'}");
    device.awaitKeys();
    assertThat(device.groups).contains("team:erin");
  }

  @Test
  void sumsRemoveATentativeStateThatTheNewGatewayNeverSaw() throws Exception {
    RuledDevice fay = memberWithJob("fay");
    assign(0, "tentative", "nobody");
    awaitAt(1, "job/tentative", "nobody");
    cut();
    assign(0, "tentative", "fay");
    assertThat(fay.sync()).contains("job|tentative");
    assign(1, "tentative", "winner");
    heal();
    awaitAt(0, "job/tentative", "winner");
    put(0, "job/tentative", "'note':'arrived'");
    awaitAt(1, "job/tentative", "arrived");

    fay.moveTo(at(1, "fay"));
    fay.awaitKeys("job|fay");
    assertThat(fay.checked).contains("job|tentative");
  }

  @Test
  void sumsRemoveAnOldStateWhoseSuccessorWasSkippedOnceItsGroupIsLost() throws Exception {
    RuledDevice device = memberWithJob("skipper");
    Map<String, EntityState> old = Map.copyOf(device.held);
    invite("skipper", "skipped");
    assign(0, "skipper", "skipped");
    device.sync();
    assertThat(device.held.get("job|skipper").groups()).containsExactly("team:skipped");
    // A client keeps the old state while the new one belongs to a blocked batch.
    device.held.putAll(old);

    remove("skipper", "skipped");
    assertThat(device.sync()).isEmpty();
  }

  @Test
  void aLaggingGatewayDoesNotGiveALostGroupBack() throws Exception {
    RuledDevice gus = memberWithJob("gus");
    awaitAt(1, "job/gus", "team");
    cut();
    remove("gus", "gus");
    assertThat(gus.sync()).isEmpty();

    gus.moveTo(at(1, "gus"));
    assertThat(gus.poll(0))
        .isInstanceOfSatisfying(
            Frame.Problem.class, problem -> assertThat(problem.code()).isEqualTo("overloaded"));
    heal();
    assertThat(gus.sync()).isEmpty();
    assertThat(gus.groups).containsExactly("user:gus");
  }

  @Test
  void aFirstWriteAtAnotherNodeWaitsForTheInvitation() throws Exception {
    cut();
    RuledDevice hal = memberWithJob("hal");
    hal.moveTo(at(1, "hal"));
    WriteItem first = hal.patch("job", "hal-first", "'team':'hal'");
    Verdict early = hal.send(first).get(0);
    assertThat(early.is()).isEqualTo(Is.WAIT);
    assertThat(early.rule()).isEqualTo(Verdict.ACCESS);
    heal();
    assertThat(hal.write(first).get(0).is()).isEqualTo(Is.APPLIED);
  }

  @Test
  void aWriteWhoseResponseWasLostStaysAppliedAfterItsUserIsRemoved() throws Exception {
    RuledDevice ida = memberWithJob("ida");
    WriteItem edit = ida.patch("job", "ida", "'title':'done'");
    assertThat(ida.write(edit).get(0).is()).isEqualTo(Is.APPLIED);
    remove("ida", "ida");

    ida.hello();
    assertThat(ida.write(edit, ida.patch("job", "ida-new", "'team':'ida'")))
        .extracting(Verdict::is)
        .containsExactly(Is.APPLIED, Is.REFUSED);
  }

  @Test
  void aStrangerWhoRepeatsAWriteDoesNotLearnThatItWasApplied() throws Exception {
    RuledDevice una = memberWithJob("una");
    WriteItem stored = una.patch("job", "una", "'title':'done'");
    assertThat(una.write(stored).get(0).is()).isEqualTo(Is.APPLIED);
    WriteItem unsent = una.patch("job", "una", "'title':'done'");

    RuledDevice stranger = new RuledDevice("una-phone", at(0, "vic"), "job");
    stranger.hello();
    List<Verdict> verdicts = stranger.write(stored, unsent);
    assertThat(verdicts).extracting(Verdict::rule).containsOnly("not-allowed");
    assertThat(verdicts.get(0).why()).isEqualTo(verdicts.get(1).why());
  }

  @Test
  void anOfflineEditOfAReassignedJobIsRefused() throws Exception {
    RuledDevice jon = memberWithJob("jon");
    WriteItem offline = jon.patch("job", "jon", "'title':'done'");
    assign(0, "jon", "elsewhere");
    Verdict verdict = jon.write(offline).get(0);
    assertThat(verdict.is()).isEqualTo(Is.REFUSED);
    assertThat(verdict.rule()).isEqualTo("not-allowed");
    assertThat(jon.sync()).isEmpty();
  }

  @Test
  void aRemovalWinsOverAConcurrentEditOfTheMembership() throws Exception {
    RuledDevice kim = memberWithJob("kim");
    awaitAt(1, "job/kim", "team");
    awaitAt(1, "member/kim-kim", "team");
    cut();
    remove("kim", "kim");
    put(1, "member/kim-kim", "'note':'edited'");
    heal();
    kim.moveTo(at(1, "kim"));
    kim.awaitKeys();
    assertThat(kim.groups).containsExactly("user:kim");
  }

  @Test
  void aNewReaderGetsNoOldValues() throws Exception {
    put(0, "job/lea", "'team':'former','title':'outdated'");
    put(0, "job/lea", "'title':'present'");
    RuledDevice lea = memberWithJob("lea");
    assertThat(lea.heard.toString()).contains("present").doesNotContain("outdated");
    String token = cluster.issuer.token("lea", "write");
    assertThat(cluster.ask(0, token, "/v1/entities/job/lea/history", "").statusCode())
        .isIn(403, 404);
  }

  @Test
  void aClientThatCannotRemoveStatesMustUpgrade() throws Exception {
    RuledDevice old = new RuledDevice("old-phone", at(0, "max"), "job");
    old.can = Set.of();
    assertThat(old.hello())
        .isInstanceOfSatisfying(
            Frame.Problem.class,
            problem -> assertThat(problem.code()).isEqualTo("upgrade-required"));
    assertThat(old.moveTo((body, headers) -> cluster.ask(0, OPERATOR, "/v1/sync", body, headers)))
        .isInstanceOfSatisfying(
            Frame.Welcome.class, welcome -> assertThat(welcome.can()).doesNotContain("groups"));
  }

  @Test
  void oneBatchCreatesATeamAJobAndItsText() throws Exception {
    RuledDevice ned = device("ned");
    List<Verdict> verdicts =
        ned.write(
            ned.patch("member", "ned-ned", "'user':'ned','team':'ned'"),
            ned.patch("job", "ned", "'team':'ned'"),
            ned.item("text", "ned", SPLICE),
            ned.patch("job", "ned-invalid", "'team':'ned','title':7"));
    assertThat(verdicts)
        .extracting(Verdict::is)
        .containsExactly(Is.APPLIED, Is.APPLIED, Is.APPLIED, Is.REFUSED);
    assertThat(verdicts.get(3).rule()).isEqualTo(Verdict.INVALID);
    assertThat(verdicts.get(3).errors())
        .extracting(Verdict.Violation::path)
        .containsExactly("/title");
    assertThat(ned.sync()).containsExactlyInAnyOrder("job|ned", "text|ned");
  }

  @Test
  void aRoomNamesItsUsersAndEvictsOneUntilAccessReturns() throws Exception {
    RuledDevice ola = memberWithJob("ola");
    invite("pat", "ola");
    RuledDevice pat = device("pat");
    pat.sync();
    Frame.Presence here = new Frame.Presence("text", "ola", Json.object().put("user", "forged"));
    pat.ask(here);
    assertThat(((Frame.Peers) ola.ask(here)).peers())
        .extracting(Frame.Peer::user)
        .containsExactly("pat");

    remove("pat", "ola");
    Frame.Peers denied = new Frame.Peers("text", "ola", List.of(), true);
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .until(() -> pat.sync().isEmpty() && pat.heard.contains(denied));
    assertThat(((Frame.Peers) ola.ask(here)).peers()).isEmpty();

    invite("pat", "ola");
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .until(() -> !pat.sync().isEmpty() && !((Frame.Peers) ola.ask(here)).peers().isEmpty());
  }

  @Test
  void aUserWhoJoinsARoomBeforeItsEntityExistsIsAdmittedLater() throws Exception {
    RuledDevice uma = memberWithJob("uma");
    Frame.Presence here = new Frame.Presence("job", "uma-2", Json.object());
    assertThat(uma.ask(here)).isEqualTo(new Frame.Peers("job", "uma-2", List.of(), true));

    assign(0, "uma-2", "uma");
    Frame.Peers admitted = new Frame.Peers("job", "uma-2", List.of());
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .until(() -> uma.sync().contains("job|uma-2") && uma.heard.contains(admitted));
  }

  @Test
  void aForwardedRequestKeepsItsUser() throws Exception {
    RuledDevice quin = memberWithJob("quin");
    assign(0, "quin-2", "quin");
    assign(0, "quin-foreign", "others");
    quin.through(at(1, "quin"));
    assertThat(quin.sync()).containsExactlyInAnyOrder("job|quin", "job|quin-2");
  }

  @Test
  void anOperatorFindsAndRevokesTheDevicesOfAUser() throws Exception {
    RuledDevice ray = device("ray");
    device("sue");
    JsonNode found = json(cluster.ask(0, OPERATOR, "/v1/devices?user=ray", "")).path("devices");
    assertThat(found.findValuesAsText("device")).containsExactly("ray-phone");
    assertThat(found.findValuesAsText("user")).containsExactly("ray");
    assertThat(cluster.delete(0, OPERATOR, "/v1/devices/ray-phone").statusCode()).isEqualTo(204);
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .until(() -> ray.hello() instanceof Frame.Problem it && it.code().equals("revoked"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"websocket", "http", "mqtt"})
  void theJavaClientHoldsWhatItsUserMayRead(String transport) throws Exception {
    invite(transport, transport);
    assign(0, transport + "-1", transport);
    assign(0, transport + "-2", transport);
    assign(0, transport + "-foreign", "others");
    String token = cluster.issuer.token(transport, "write");
    try (EdgeClient client =
        EdgeClient.open(cluster.device(transport, transport).documents("job").credential(token))) {
      client.want("job", "");
      await().atMost(LIMIT).until(() -> client.count(Query.of("job")) == 2);
      assign(0, transport + "-1", "others");
      await().atMost(LIMIT).until(() -> client.count(Query.of("job")) == 1);
      remove(transport, transport);
      await().atMost(LIMIT).until(() -> client.count(Query.of("job")) == 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "websocket"})
  void theJavaClientReportsFailuresItsBacklogAndTheSessionThatTheNodeKnows(String transport)
      throws Exception {
    String user = "report-" + transport;
    invite(user, user);
    AtomicReference<String> token = new AtomicReference<>();
    List<SyncReport> reports = new CopyOnWriteArrayList<>();
    try (EdgeClient client =
        EdgeClient.open(
            cluster
                .device(user, transport)
                .documents("job")
                .credential(() -> Objects.requireNonNull(token.get())))) {
      client.document("job", user).patch(Map.of("team", user));
      client.onReport(report -> {
        throw new IllegalStateException("a careless listener");
      });
      client.onReport(reports::add);
      await().atMost(LIMIT).until(() -> reports.size() >= 2);
      SyncReport failed = reports.get(1);
      assertThat(failed.failedAttempts()).isEqualTo(reports.get(0).failedAttempts() + 1);
      assertThat(failed.result().code()).isEqualTo("unauthenticated");
      assertThat(failed.backlog()).isOne();
      assertThat(failed.oldest()).isPositive();
      assertThat(failed.session()).isNull();

      token.set(cluster.issuer.token(user, "write"));
      SyncReport done =
          await()
              .atMost(LIMIT)
              .until(
                  () ->
                      reports.stream()
                          .filter(it -> it.backlog() == 0 && it.failedAttempts() == 0)
                          .findFirst(),
                  Optional::isPresent)
              .orElseThrow();
      assertThat(done.oldest()).isZero();
      assertThat(done.duration()).isPositive();
      assertThat(List.of(done.bytesSent(), done.bytesReceived())).allMatch(bytes -> bytes > 0);
      assertThat(cluster.ask(0, OPERATOR, "/v1/devices/" + client.device(), "").body())
          .contains(done.session());
    }
  }

  @Test
  void aWriteThatWaitsForOtherNodesKeepsItsOrderOnlyWithRelatedOnes() throws Exception {
    RuledDevice wilma = memberWithJob("wilma");

    cut();
    WriteItem doubtful =
        wilma
            .patch("job", "wilma/1", "'team':'wilma','title':1")
            .withTried(System.currentTimeMillis() + 2_000);
    WriteItem text = wilma.item("text", "wilma/1", SPLICE);
    WriteItem grant = wilma.patch("member", "wilma-guest", "'user':'guest','team':'wilma'");
    assertThat(wilma.send(doubtful, text, wilma.patch("job", "wilma-2", "'team':'wilma'")))
        .extracting(Verdict::is)
        .containsExactly(Is.WAIT, Is.WAIT, Is.APPLIED);
    assertThat(
            wilma.send(
                RuledDevice.batch(
                    wilma.patch("job", "wilma/3", "'team':'wilma'"),
                    wilma.patch("job", "wilma/1", "'team':'wilma'"))))
        .extracting(Verdict::rule)
        .containsOnly(Verdict.HELD);
    assertThat(wilma.send(grant)).extracting(Verdict::rule).containsExactly(Verdict.HELD);
    heal();
    assertThat(wilma.write(doubtful, text, grant))
        .extracting(Verdict::is)
        .containsExactly(Is.REFUSED, Is.REFUSED, Is.APPLIED);
  }

  @Test
  void aWriteWhoseContextIsAtAnUnreachableNodeHoldsUpNoOthers() throws Exception {
    RuledDevice yan = memberWithJob("yan");
    awaitAt(1, "job/yan", "team");
    awaitAt(1, "member/yan-yan", "team");
    cut();
    put(0, "job/yan", "'title':'only here'");
    yan.sync();
    WriteItem edit = yan.patch("job", "yan", "'title':'edited'");
    RuledDevice moved = new RuledDevice("yan-2", at(1, "yan"), "job");
    moved.hello();
    assertThat(
            moved.send(
                edit, yan.patch("job", "yan-2", "'team':'yan'"), yan.item("text", "yan-2", SPLICE)))
        .extracting(Verdict::is)
        .containsExactly(Is.WAIT, Is.APPLIED, Is.APPLIED);
    heal();
    assertThat(moved.write(edit).get(0).is()).isEqualTo(Is.APPLIED);
  }
}
