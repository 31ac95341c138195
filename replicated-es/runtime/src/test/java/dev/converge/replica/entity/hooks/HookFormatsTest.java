package dev.converge.replica.entity.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.Board;
import dev.converge.replica.entity.hooks.HookLedger.Report;
import dev.converge.replica.wire.CborRecords;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The stored and sent progress of hooks. */
class HookFormatsTest {
  private static final ReplicaId N1 = new ReplicaId("n1", 1);
  private static final ReplicaId N2 = new ReplicaId("n2", 2);

  /** Never change these bytes: nodes have stored them. */
  private static final String LEDGER =
      "bf64646f6e65bf646e327e320bff66737461727473bf65626f6172646a41514543626a49434251ff646c6f"
          + "6773bf646e327e32bf6873657175656e636507677363616e6e6564146770656e64696e678113676661"
          + "696c696e6781bf636b657967626f6172647c626561667465720b646c6173740f6777616974696e6703"
          + "656576656e74666e327e323a34656572726f726774696d656f75746573696e63651903e8ffffffff";

  private static final HookProgress PROGRESS =
      new HookProgress(
          7,
          20,
          List.of(19L),
          List.of(new HookProgress.Failing("board|b", 11, 15, 3, "n2~2:4", "timeout", 1_000)));

  private static HookLedger ledger(VersionVector start) {
    HookLedger ledger = new HookLedger(null);
    ledger.deploy(
        List.of(Board.TYPE.withFinalHook(CompletableFuture::completedFuture)),
        HookGroup.UNNAMED,
        start);
    return ledger;
  }

  @Test
  void the_stored_ledger_keeps_its_bytes() {
    HookLedger written = ledger(VersionVector.empty().with(N2, 5));
    written.put(N2, PROGRESS);
    byte[] bytes = CborRecords.write(written.complete());
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(LEDGER);

    HookLedger read =
        new HookLedger(
            CborRecords.readPartial(HexFormat.of().parseHex(LEDGER), HookLedger.Report.class));
    assertThat(read.progress(N2)).isEqualTo(PROGRESS);
    assertThat(read.isHooked("board", N2, 5)).isFalse();
    assertThat(read.isHooked("board", N2, 6)).isTrue();
  }

  @Test
  void the_targets_of_a_reaction_are_stored_and_adopted_by_peers() {
    String stored = LEDGER.substring(0, LEDGER.length() - 2) + "6774617267657473816573746f636bff";
    HookLedger written =
        new HookLedger(
            CborRecords.readPartial(HexFormat.of().parseHex(LEDGER), HookLedger.Report.class));
    assertThat(written.targets()).isEmpty();
    written.addTargets(List.of("stock"));
    assertThat(HexFormat.of().formatHex(CborRecords.write(written.complete()))).isEqualTo(stored);

    HookLedger peer = ledger(VersionVector.empty());
    peer.merge(
        CborRecords.readPartial(HexFormat.of().parseHex(stored), HookLedger.Report.class), N1);
    assertThat(peer.targets()).containsExactly("stock");
    assertThat(peer.progress(N2)).isEqualTo(PROGRESS);
  }

  @Test
  void the_progress_of_reactions_in_a_backup_is_restored_next_to_that_of_unnamed_hooks() {
    String group = "6a66696e616c2f6d61696c";
    String backup =
        LEDGER.substring(0, LEDGER.length() - 2)
            + "697265616374696f6e73bf"
            + group
            + LEDGER
            + "ffff";
    byte[] bytes = HexFormat.of().parseHex(backup);
    Map<String, String> states = new TreeMap<>();
    HookMarks.states(bytes)
        .forEach((name, value) -> states.put(name, HexFormat.of().formatHex(value)));

    assertThat(states)
        .hasSize(3)
        .containsEntry("final-hooks-of-others", LEDGER)
        .containsEntry("reactions", "bf6776657273696f6e01656c616e657381" + group + "ff")
        .containsEntry("reactions/final/mail", LEDGER);
  }

  @Test
  void a_node_that_joined_later_adopts_the_start_of_its_peers_and_does_not_change_it() {
    HookLedger old = ledger(VersionVector.empty().with(N2, 10));
    HookLedger joined = ledger(VersionVector.empty());
    old.merge(joined.report(false), N1);
    joined.imported(VersionVector.empty().with(N2, 50));
    Report report = joined.report(true);
    joined.merge(old.report(true), new ReplicaId("n0", 3));
    old.merge(report, N1);
    assertThat(joined.progress(N2).doneUpTo()).isEqualTo(10);
    assertThat(old.progress(N2).doneUpTo()).isEqualTo(10);
  }

  @Test
  void the_messages_that_hand_over_a_turn_keep_their_bytes() {
    TurnNotices.Watch watch = new TurnNotices.Watch(new TurnNotices.Call("n2~2", 5), "a|b", "n1");
    Hooks.TurnReport report =
        new Hooks.TurnReport(new Hooks.EntityProgress(HookProgress.NONE, List.of("a")), "AQA");

    assertThat(HexFormat.of().formatHex(CborRecords.write(watch)))
        .isEqualTo(
            "bf6463616c6cbf666f726967696e646e327e32636c736e05ff636b657963617c62646e6f6465626e"
                + "31ff");
    assertThat(HexFormat.of().formatHex(CborRecords.write(report)))
        .isEqualTo(
            "bf66656e74697479bf6870726f6772657373bf6873657175656e636500677363616e6e6564006770"
                + "656e64696e6780676661696c696e6780ff6774617267657473816161ff65746f6b656e63415141ff");
  }
}
