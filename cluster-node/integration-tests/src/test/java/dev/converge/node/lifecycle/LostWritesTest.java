package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.EdgeText;
import dev.converge.edge.client.Unsent;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Status;
import dev.converge.node.entity.HostedType;
import dev.converge.node.lifecycle.LossyTeams.Phone;
import dev.converge.node.types.Wallets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Java device learns of its lost writes, and keeps them. Each test has a team of its own. */
@Tag("integration")
@Tag("any-partitions")
class LostWritesTest {
  private static final byte[] PHOTO = "a photo of the pump".getBytes(UTF_8);

  private static LossyTeams teams;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    teams = new LossyTeams(folder);
  }

  @AfterEach
  void heal() {
    teams.heal();
    teams.closePhones();
  }

  @AfterAll
  static void stop() {
    teams.close();
  }

  private static void delete(String entity) {
    teams.tick();
    teams.cluster.write(0, entity, json("{'command':'delete'}")).expect(200);
    teams.tick();
  }

  @Test
  void offlineWorkThatADeletionDiscardsIsKeptWithItsPhotoUntilItIsDropped() {
    teams.create("offer", "a");
    Phone worker = teams.phone("ada", "a", "worker", 0);
    worker.client.document("offer", "a").set("state", "done");
    JsonNode photo = worker.client.document("offer", "a").attach("photos", PHOTO, "image/jpeg");
    delete("offer/a");
    worker.settle();
    assertThat(worker.failed()).containsExactly("offer safe deleted", "offer safe deleted");

    teams.cluster.pass(Duration.ofDays(2));
    worker.restartAt(1);
    worker.client.limitFileCache(0);
    worker.settle();
    assertThat(worker.client.queue().refused()).hasSize(2).allMatch(it -> it.isLost());
    assertThat(worker.client.status().unsent()).isEqualTo(new Unsent(0, 0, 2));
    assertThat(worker.client.queue().draft(worker.firstFailed().number()).path("fields"))
        .hasToString(json("{'photos':[%s],'state':'done','team':'a'}", photo).toString());
    assertThat(done(worker.client.document("offer", "a").file(photo))).isEqualTo(PHOTO);
    assertThatThrownBy(worker.client::signOut).hasMessageContaining("unsent");

    worker.client.queue().refused().forEach(it -> worker.client.queue().drop(it.number()));
    assertThat(worker.client.status().unsent().total()).isZero();
    assertThat(worker.client.uploads()).isEmpty();
    worker.restartAt(2);
    worker.settle();
    assertThat(worker.failed()).isEmpty();
  }

  @Test
  void theStatusCountsAPhotoUntilItIsUploaded() {
    teams.create("offer", "b");
    Phone worker = teams.phone("bob", "b", "worker", 0);
    AtomicReference<Unsent> shown = new AtomicReference<>();
    worker.client.watchStatus(status -> shown.set(status.unsent()));
    EdgeDocument offer = worker.client.document("offer", "b");
    offer.attach("photos", PHOTO, "image/jpeg");
    await("a write and a file").until(() -> new Unsent(1, 1, 0).equals(shown.get()));

    // A critical write takes the earlier one to its entity along, but no file.
    worker.client.criticalOnly(true);
    offer.priority(Priority.CRITICAL).set("state", "done");
    worker.settle();
    await("only the file").until(() -> new Unsent(0, 1, 0).equals(shown.get()));

    worker.client.criticalOnly(false);
    worker.client.resume();
    await("the upload").until(() -> shown.get().total() == 0);
  }

  @Test
  void refusedTypingAndItsPhotoCanBeReadAfterALossOfAccess() {
    teams.create("offer", "c");
    Phone worker = teams.phone("cy", "c", "worker", 0);
    worker.client.text("c").splice(0, 0, "Pressure ");
    worker.settle();
    EdgeText note = worker.client.text("c");
    note.splice(9, 0, "15");
    note.splice(10, 1, "");
    note.splice(10, 0, "2 bar");
    JsonNode photo = worker.client.document("offer", "c").attach("photos", PHOTO, "image/jpeg");
    worker.revoke();
    worker.settle();
    worker.restartAt(0);

    assertThat(worker.failed()).hasSize(4).allMatch(it -> it.endsWith("refused null"));
    assertThat(worker.client.text("c").text()).isEmpty();
    assertThat(worker.client.queue().draft(worker.firstFailed().number()).path("text").asText())
        .isEqualTo("Pressure 12 bar");
    assertThat(done(worker.client.document("offer", "c").file(photo))).isEqualTo(PHOTO);
  }

  @Test
  void aDeletedDocumentReturnsWithTheTextThatWasTypedMeanwhile() {
    teams.create("offer", "d");
    Phone lead = teams.phone("di", "d", "lead", 0);
    lead.client.text("d").splice(0, 0, "Door code");
    lead.settle();
    delete("offer/d");
    lead.client.text("d").splice(9, 0, " 4711");
    lead.client.document("offer", "d").set("state", "typed");
    lead.settle();

    assertThat(teams.state("offer/d").path("deleted").asBoolean()).isFalse();
    assertThat(teams.state("text/d").path("text").asText()).isEqualTo("Door code 4711");
    assertThat(lead.failed()).isEmpty();
  }

  @Test
  void textBelowADeletedDocumentIsLostUntilThatReturns() {
    teams.create("offer", "e");
    Phone typist = teams.phone("eli", "e", "lead", 0);
    Phone editor = teams.phone("eva", "e", "lead", 1);
    typist.client.text("e").splice(0, 0, "Seen. ");
    typist.settle();
    delete("offer/e");
    typist.client.text("e").splice(6, 0, "Unseen.");
    typist.settle();
    assertThat(typist.failed()).containsExactly("text safe deleted");
    assertThat(typist.client.queue().draft(typist.firstFailed().number()).path("text").asText())
        .isEqualTo("Seen. Unseen.");

    editor.client.document("offer", "e").set("state", "kept");
    editor.settle();
    typist.settle();
    assertThat(typist.client.text("e").text()).isEqualTo("Seen. Unseen.");
    assertThat(typist.failed()).isEmpty();
  }

  @Test
  void aRefusalThatADeletionHasCausedSaysSoToReadersOnly() {
    teams.create("offer", "f");
    teams.create("note", "f");
    Phone worker = teams.phone("fay", "f", "worker", 0);
    Phone stranger = teams.phone("fox", "other", "lead", 0);
    delete("offer/f");
    delete("note/f");
    for (Phone phone : new Phone[] {worker, stranger}) {
      phone.client.text("f").splice(0, 0, "typed");
      phone.client.document("offer", "f").set("state", "done");
      phone.client.document("remark", "f/1").patch(Map.of("note", "f"));
      phone.client.batch(it -> it.document("remark", "f/2").patch(Map.of("note", "f")));
      phone.settle();
    }

    assertThat(worker.failed())
        .containsExactly(
            "text refused deleted",
            "offer refused deleted",
            "remark refused deleted",
            "remark refused deleted");
    assertThat(worker.firstFailed().why()).isEqualTo("offer/f was deleted");
    assertThat(stranger.client.queue().refused())
        .hasSize(4)
        .allMatch(it -> it.refusalCode() == null && !it.why().contains("deleted"));
  }

  @Test
  void aFieldThatIsOverwrittenDaysLaterIsReportedButNotOneThatWasSeen() {
    teams.create("note", "g");
    Phone first = teams.phone("gil", "g", "worker", 0);
    Phone late = teams.phone("gus", "g", "worker", 1);
    first.client.document("note", "g").set("seen", "first");
    first.settle();
    late.settle();
    first.client.document("note", "g").set("equal", "both");
    first.client.document("note", "g").increment("count", 1);
    Written loser = first.client.document("note", "g").set("unseen", "first");
    first.settle();
    late.client
        .document("note", "g")
        .patch(Map.of("seen", "late", "unseen", "late", "equal", "both"));
    late.client.document("note", "g").increment("count", 1);

    teams.cluster.pass(Duration.ofDays(5));
    first.settle();
    late.settle();
    first.restartAt(2);
    first.settle();
    assertThat(first.failed()).containsExactly("note safe overwritten");
    assertThat(first.firstFailed().number()).isEqualTo(loser.number());
    assertThat(late.failed()).isEmpty();

    first.client.queue().again(loser.number());
    first.settle();
    late.settle();
    assertThat(teams.state("note/g").path("fields").path("unseen").asText()).isEqualTo("first");
    assertThat(first.failed()).isEmpty();
    assertThat(late.failed()).isEmpty();
  }

  @Test
  void aConnectedDeviceHearsOfALossFromTheOtherSideOfANetworkPartition() {
    teams.create("note", "h");
    Phone phone = teams.phone("hal", "h", "worker", 0);
    teams.cutOffLastNode();
    teams.cluster.write(2, "note/h", json("{'command':'delete'}")).expect(200);
    teams.tick();
    phone.client.document("note", "h").set("state", "done");
    phone.client.document("remark", "h/1").patch(Map.of("note", "h"));
    phone.client.resume();
    await("a majority")
        .until(
            () -> phone.client.queue().all().stream().allMatch(it -> it.status() == Status.SAFE));
    assertThat(phone.failed()).isEmpty();

    teams.heal();
    await("the notices")
        .untilAsserted(() ->
            assertThat(phone.failed()).containsExactly("note safe deleted", "remark safe deleted"));
  }

  @Test
  void aUserWhoHasLostAccessStillHearsOfALoss() {
    teams.create("note", "i");
    Phone leaver = teams.phone("ida", "i", "worker", 0);
    Phone late = teams.phone("ivo", "i", "worker", 0);
    leaver.client.document("note", "i").set("state", "done");
    leaver.settle();
    leaver.client.document("note", "i").set("refused", true);
    leaver.revoke();
    leaver.settle();
    late.client.document("note", "i").set("state", "cancelled");
    teams.cluster.pass(Duration.ofDays(3));
    late.settle();

    leaver.settle();
    assertThat(leaver.failed()).containsExactly("note safe overwritten", "note refused null");
    assertThat(leaver.firstFailed().command().toString()).contains("done");
  }

  @Test
  void aLossIsFoundAfterTheEarlierHistoryIsCompacted() {
    teams.create("note", "j");
    teams.cluster.writeAll(
        0, "note/j", Collections.nCopies(300, json("{'command':'patch','fields':{'n':1}}")));
    teams.cluster.settle();
    teams.cluster.read(0, "note/j");
    teams.cluster.awaitRelease(0);
    restartFirstNode(); // which writes a snapshot
    teams.cluster.pass(Duration.ofDays(45));
    teams.cluster.awaitCompaction(0, "note/j");
    Phone first = teams.phone("jan", "j", "worker", 0);
    Phone late = teams.phone("joe", "j", "worker", 0);
    first.client.document("note", "j").set("state", "first");
    first.settle();
    teams.cluster.writeAll(
        0, "note/j", Collections.nCopies(600, json("{'command':'patch','fields':{'n':2}}")));
    late.client.document("note", "j").set("state", "late");
    late.settle();
    teams.cluster.pass(Duration.ofDays(10));
    restartFirstNode();

    first.settle();
    assertThat(first.failed()).containsExactly("note safe overwritten");
  }

  private static void restartFirstNode() {
    teams.cluster.stop(0);
    teams.cluster.start(teams.deployment, 0);
  }

  private static EdgeClient operator(String name) {
    return EdgeClient.open(
        teams
            .cluster
            .deviceConfig(name)
            .type(HostedType.of(Wallets.PLAIN))
            .type(HostedType.of(LossyTeams.SIGN))
            .gateway(teams.cluster.uri(0, "").toString()));
  }

  private static List<String> failed(EdgeClient device) {
    return device.queue().refused().stream().map(it -> it.type() + ' ' + it.refusalCode()).toList();
  }

  @Test
  void aWriteThatALateEventSetsAsideOrHoldsForADecisionIsReported() {
    teams.put("contract/k", "'price':1");
    try (EdgeClient till = operator("till")) {
      EdgeDocument contract = till.document("contract", "k");
      till.entity("wallet", "k");
      teams.cluster.replicate();
      done(till.sync());
      teams.cutOffLastNode();
      teams.cluster.write(2, "wallet/k", Wallets.save(80, 1, 0)).expect(200);
      teams
          .cluster
          .write(2, "contract/k", json("{'command':'patch','fields':{'price':2}}"))
          .expect(200);
      teams.tick();
      till.entity("wallet", "k").write(Wallets.save(70, 1, 0));
      contract.set("price", 3);
      await("a majority").until(() -> till.queue().unsent().isEmpty());

      teams.heal();
      await("the notices")
          .untilAsserted(() ->
              assertThat(failed(till)).containsExactly("wallet set-aside", "contract set-aside"));
    }
  }

  @Test
  void valuesAndCustomTypesWhoseLastWriterWinsReportTheEarlierWriter() {
    try (EdgeClient first = operator("first");
        EdgeClient late = operator("late")) {
      late.pause();
      for (EdgeClient device : List.of(first, late)) {
        device
            .value("lwwmap", "l")
            .apply("put", Map.of("field", "own-" + device.device(), "value", 1));
        device
            .value("lwwmap", "l")
            .apply("put", Map.of("field", "shared", "value", device.device()));
        device.entity(LossyTeams.SIGN, "l").write(new LossyTeams.Show(device.device()));
        device.resume();
        await("a majority").until(() -> device.queue().unsent().isEmpty());
      }
      await("the notices")
          .untilAsserted(() ->
              assertThat(failed(first)).containsExactly("value overwritten", "sign overwritten"));
      assertThat(first.queue().refused().getFirst().command().toString()).contains("shared");
    }
  }
}
