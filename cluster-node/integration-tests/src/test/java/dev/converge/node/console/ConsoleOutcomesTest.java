package dev.converge.node.console;

import static dev.converge.node.testing.Waits.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.Times;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What the console says about states and outcomes, with prompt and with delayed responses. */
@Tag("integration")
@ParameterizedClass
@ValueSource(ints = {0, 1000})
class ConsoleOutcomesTest {
  private static final NodeGroup GROUP = new NodeGroup(3);
  private static final Map<String, DocumentTypeConfig> DOCUMENTS =
      Map.of(
          "note", resolvedBy(Resolver.LAST_WRITER_WINS),
          "profile", resolvedBy(Resolver.FIELD_MERGE),
          "job", resolvedBy(Resolver.LAST_EDIT_WINS),
          "contract", resolvedBy(Resolver.MANUAL));

  @TempDir static Path folder;
  private static ConsolePage page;
  @Parameter int delayMillis;
  private String id;

  private static DocumentTypeConfig resolvedBy(Resolver resolver) {
    return new DocumentTypeConfig(resolver, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
  }

  @BeforeAll
  static void start() throws Exception {
    for (int index = 0; index < 3; index++) {
      start(index);
    }
    awaitHealth();
    page = ConsolePage.open(folder, url(1));
  }

  private static void start(int index) throws Exception {
    NodeConfig config =
        GROUP.config(index).dataDir(folder.resolve("n" + index)).documents(DOCUMENTS).build();
    Times times =
        Times.daily(
            ZoneOffset.UTC, LocalTime.now(ZoneOffset.UTC).plusHours(6).withSecond(0).withNano(0));
    GROUP.add(
        index,
        ConvergeNode.builder(config)
            .settings(FirstStart.of(GROUP.peers().get(index), GROUP.peers()))
            .schedule(Schedule.of("report", times, (time, _) -> completedFuture(time)))
            .start());
  }

  private static void awaitHealth() {
    for (int node : List.of(1, 2, 3)) {
      await("node " + node)
          .untilAsserted(() ->
              assertThat(send(node, "GET", "/status", ""))
                  .contains("\"ready\":true", "\"phase\":\"active\"")
                  .doesNotContain("\"up\":false", "member-suspended"));
    }
  }

  @BeforeEach
  void delayResponses() throws Exception {
    id = "d" + delayMillis;
    page.delayResponses(delayMillis);
  }

  @AfterEach
  void heal() throws Exception {
    page.go("#/devices");
    for (int node : List.of(1, 2, 3)) {
      send(node, "DELETE", "/faults", "");
    }
    awaitHealth();
    assertThat(page.texts("main b")).isEmpty();
    assertThat(page.takeErrors()).allMatch(error -> error.contains("Failed to load resource"));
  }

  @AfterAll
  static void stop() {
    if (page != null) {
      page.close();
    }
    NodeGroup.inParallel(GROUP.running(), GROUP::stop);
  }

  private static URI url(int node) {
    return URI.create("http://" + GROUP.peers().get(node - 1).http());
  }

  private static String send(int node, String method, String path, String body) throws Exception {
    HttpResponse<String> response = Requests.text(url(node), method, "/v1" + path, body);
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    return response.body();
  }

  private void write(int node, String type, String command) throws Exception {
    send(node, "POST", "/entities/" + type + "/" + id, command);
  }

  private void show(String type) throws Exception {
    page.go("#/show?type=" + type + "&id=" + id);
  }

  @Test
  void aLeaseIsHeldUntilItExpiresAndCausesNoWarning() throws Exception {
    String lease =
        send(
            1,
            "POST",
            "/entities/lease/" + id + "?timeout=60s",
            "{'command':'acquire','owner':'<b>w1','durationMillis':600000}");
    page.go("#/data?type=lease");
    page.see("#list tbody", id + " Held by <b>w1 until");
    show("lease");
    page.see("#copies tbody", "Held by <b>w1 until");
    page.see(".diagram", "granted to <b>w1 until");
    page.checkAccessibility();
    page.saveScreenshots("lease");
    String token = lease.replaceFirst("(?s).*\"token\":(\\d+).*", "$1");
    write(1, "lease", "{'command':'shorten','token':" + token + ",'remainingMillis':6000}");
    page.seeOnAllNodes("Free");
    assertThat(page.texts("#copies tbody").getFirst()).doesNotContain("w1", "expiresAt");
    page.go("#/data?type=lease");
    page.see("#list tbody", id + " Free");
    page.go("#/health");
    page.see("#findings", "No issues");
  }

  @Test
  void anEscrowShowsAllItsSharesAndItsHome() throws Exception {
    write(1, "escrow", "{'command':'setHome','home':'node:node-2'}");
    write(2, "escrow", "{'command':'add','amount':30}");
    page.go("#/data?type=escrow&prefix=" + id);
    page.see("#list tbody", "30 available, 0 sold. Shares: ");
    page.see("#list tbody", "on node-2");
    page.see("#list tbody", "Home: node-2.");
    String isCut = "String(it.scrollWidth > it.clientWidth)";
    assertThat(page.onPhone("#list td > div", isCut)).containsOnly("false");
    page.saveScreenshots("escrows");
    show("escrow");
    page.see("#copies tbody", "Home: node-2.");
    page.checkAccessibility();
    page.saveScreenshots("escrow");
  }

  @Test
  void anOversoldEscrowHasARemedy() throws Exception {
    page.go("#/health");
    String alarm = "{kind: 'oversold', type: 'escrow', id: 'tea', detail: 'oversold by 2'}";
    try (var _ = page.rewrite("GET", "/v1/status", 200, "({...it, alarms: [" + alarm + "]})")) {
      page.see("#findings", "escrow tea has sold more than its stock on node-1");
      assertThat(page.each("#findings li > a", "it.hash")).contains("#reclaim-a-share");
    }
  }

  @Test
  void aScheduleShowsItsNextRun() throws Exception {
    page.go("#/");
    page.see("#schedules tbody", "report");
    page.see("#schedules tbody", "In 6 h, at ");
    page.see("#recent", "Store writes are not listed");
    page.checkAccessibility();
    page.evaluate("document.querySelector('#schedules').scrollIntoView()");
    page.saveScreenshots("schedules");
  }

  @Test
  void everyClickOnANodeWritesOrItsButtonLooksBusy() throws Exception {
    page.go("#/show?type=gcounter&key=clicks-" + id);
    page.see(".composer select", "increment");
    page.each(".composer button", "it.click()");
    page.seeOnAllNodes("value 3");

    page.delayResponses(1000);
    page.press("Write to node-2");
    page.see(".composer [aria-disabled=true]", "node-2");
    page.press("Write to node-3");
    page.seeOnAllNodes("value 5");
  }

  @Test
  void anUnknownOutcomeGetsAdviceThatTheFormCanFollow() throws Exception {
    page.go("#/show?type=gcounter&key=unknown-" + id);
    page.see(".composer select", "increment");
    String problem =
        "({writeOutcome: 'unknown', detail: 'too slow; retry only on this node, with the same Idempotency-Key'})";
    try (var _ = page.rewrite("POST", "/v1/data/unknown-" + id, 503, problem)) {
      page.press("Write to node-1");
      page.see(
          "[role=alert]",
          "node-1: too slow. Check whether the request took effect before you retry.");
    }
  }

  @Test
  void aLosingWriteNamesTheWriteThatHasOverwrittenIt() throws Exception {
    for (String type : DOCUMENTS.keySet()) {
      write(1, type, "{'command':'patch','fields':{'title':'old'}}");
      await(type).until(() -> send(3, "GET", "/entities/" + type + "/" + id, "").contains("old"));
    }
    send(3, "POST", "/faults/partition", "{'from':['node-1','node-2']}");
    for (String type : DOCUMENTS.keySet()) {
      String more = type.equals("profile") ? ",'city':'Oslo'" : "";
      write(1, type, "{'command':'patch','fields':{'title':'<b>first'" + more + "}}");
    }
    for (String type : DOCUMENTS.keySet()) {
      write(3, type, "{'command':'patch','fields':{'title':'<b>second'}}");
    }
    send(3, "DELETE", "/faults", "");

    for (String type : List.of("note", "job", "profile")) {
      page.go("#/show?type=" + type + "&id=" + id + "&event=node-1:2");
      String label = (type.equals("profile") ? "partly " : "") + "overwritten by node-3:1";
      page.see(".event-details", "node-1:2 " + label);
      page.see(".diagram", "node-1:2, " + label);
      assertThat(page.texts(".event-details .good")).isEmpty();
    }
    page.see(".event-details", "Overwritten: title.");

    show("contract");
    page.press("Take “<b>second”");
    page.press("Show as a table");
    page.see("#history tbody tr:first-child", "decided title: <b>second");
    page.see("#history tbody", "patched title: <b>first overwritten by node-1:3");
    page.checkAccessibility();
    page.evaluate("document.querySelector('#history').scrollIntoView()");
    page.saveScreenshots("overwritten");
  }

  private static void tourUntilIsolated() throws Exception {
    page.go("#/");
    page.press("Take the two-minute tour");
    page.press("Add 2 tea on node-1");
    page.press("Isolate node-3");
    page.see("#tour", "Step 3 of 7 node-3 is isolated");
  }

  @Test
  void theTourSaysWhenItsPartitionWasHealed() throws Exception {
    tourUntilIsolated();
    page.press("Heal all");
    page.see("#tour", "This step needs a network partition");
    page.press("Isolate node-3");
    page.press("Remove the tea on node-3");
    page.see("#tour", "The replicas have diverged");
    page.press("Heal all");
    page.see("#tour", "The network was healed too early");
    page.saveScreenshots("tour-healed");

    // A click can come before the page knows of the healing.
    page.seeOnAllNodes("checkedOut false");
    String cart = page.evaluate("new URLSearchParams(location.hash).get('id')");
    await("the removal")
        .until(() -> send(1, "GET", "/entities/cart/" + cart, "").contains("node-3"));
    send(1, "POST", "/entities/cart/" + cart, "{'command':'add','item':'tea','quantity':5}");
    page.go("#/?type=cart&id=" + cart + "&tour=6");
    page.seeOnAllNodes("tea 5");
    page.see("#tour", "Step 6 of 7 The network was healed too early");
    page.press("Start again");
    page.see("#tour", "Step 1 of 7");
  }

  @Test
  void theTourContinuesIfThePartitionIsHealedAfterBothWrites() throws Exception {
    tourUntilIsolated();
    page.press("Remove the tea on node-3");
    page.press("Add 5 tea on node-1");
    page.see("#tour", "7 tea on one side");
    page.press("Heal all");
    page.see("#tour", "Step 6 of 7 All nodes converge on 5 tea");
  }

  @Test
  void leavingTheTourHealsItsPartition() throws Exception {
    tourUntilIsolated();
    page.evaluate("history.back()");
    await("the healing").until(() -> send(3, "GET", "/status", "").contains("\"cutOff\":[]"));
  }

  @Test
  void theDataPageCreatesFurtherKeysAndEntities() throws Exception {
    send(1, "POST", "/data/present", "{'type':'gcounter','op':'increment'}");
    page.go("#/data");
    page.see("#list", "present");
    page.type(".picker [name=id]", " new-" + id);
    page.each(".picker select", "(it.value = 'key/pncounter')");
    page.checkAccessibility();
    page.saveScreenshots("store");
    page.press("New key");
    page.see(".composer select", "increment");
    page.press("Write to node-1");
    page.seeOnAllNodes("value 1");
    page.press("Data");
    page.see("#list", "new-" + id + " pncounter 1");

    page.go("#/data?type=counter");
    page.type(".picker [name=id]", id);
    page.press("New entity");
    page.see("main", id + " Entity of type counter");
  }

  @Test
  void aKeyIsLabelledWithItsOwnTypeAndFoundDespiteBlanks() throws Exception {
    send(1, "POST", "/data/typed", "{'type':'gcounter','op':'increment'}");
    page.go("#/?type=orset&key=typed");
    page.see("#copies-title", "gcounter “typed”");
    page.see("#copies", "This key has the type gcounter, not orset.");
    page.go("#/show?type=orset&key=typed");
    page.see("main", "Store key of type gcounter");
    page.see(".composer select", "increment");

    page.type("[name=q]", " typed ");
    page.key("Enter");
    page.see("[id^=hits]", "typed gcounter");
    page.go("#/data");
    page.type("[name=prefix]", " typed ");
    page.see("#list tbody tr:only-child", "typed gcounter");
  }

  @Test
  void anUnknownTypeIsNotBlamedOnTheNodes() throws Exception {
    for (String view : List.of("#/?", "#/show?")) {
      page.go(view + "type=%3Cb%3Enone&id=1");
      page.see("[role=alert]", "node-1 has no entity type “<b>none”");
      assertThat(page.texts("main").getFirst()).doesNotContain("no response");
    }
  }

  @Test
  void theRemedyForAStoppedNodeIsAboutNodesThatAreDown() throws Exception {
    GROUP.stop(2);
    try {
      page.go("#/health");
      page.see("#findings li:has(a[href$='/node-down.html'])", "node-3 is not responding");
      page.see("#findings", "If it has stopped, start it again.");
    } finally {
      start(2);
    }
  }
}
