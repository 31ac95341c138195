package dev.converge.engine.conflict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExplanationsTest {
  private static void displays(String stored, String displayed) {
    Decision.Escalate<String> decision = new Decision.Escalate<>(stored, true);
    assertThat(decision.why()).contains(stored);
    assertThat(decision.explanation()).contains(displayed);
    assertThat(Escalation.of(Dot.parse("b:1"), decision, List.of(), List.of()).explanation())
        .isEqualTo(displayed);
    assertThat(rule(displayed)).as("the rule that devices receive").isEqualTo(rule(stored));
  }

  private static String rule(String reason) {
    return reason.substring(0, Math.max(0, reason.indexOf(": ")));
  }

  @Test
  void theReasonsThatReleasedVersionsStoreAreRewordedAndKeepTheirRule() {
    displays("k: b's later value stands over a~x7:1", "k: b's later value wins over a~x7:1");
    displays(
        "field x: b's later value stands over a:1; field y: b's later value stands over a:2",
        "field x: b's later value wins over a:1; field y: b's later value wins over a:2");
    displays("seat: a:1 came first", "seat: the earlier write a:1 wins");
    displays("x, y: b:1 and a:1 do not know of each other", "x, y: b:1 and a:1 are concurrent");
    displays(
        "l: entry 'e' stays, as the removal had not seen a:1",
        "l: entry 'e' kept, because the removal is concurrent with a:1");
    displays(
        "k: stays, as the deletion a:1 had not seen this",
        "k: kept, because the deletion a:1 is concurrent with this event");
    displays("k: removed at the same time by a:1", "k: removed concurrently by a:1");
    displays("k: deleted, with the change a:1", "k: deleted, overriding the concurrent update a:1");
    displays(
        "k: removed, with the addition a:1", "k: removed, overriding the concurrent addition a:1");
    displays(
        "k: created twice, merged into what a:1 made",
        "k: merged into the concurrent creation a:1");
    displays("k: created twice, merged with a:1", "k: merged with the concurrent creation a:1");
    displays("k: created before by a:1", "k: already created by a:1");
    displays("the request r-1 already counts as a:1", "request r-1 is a duplicate of a:1");
    displays("decides the conflict b:1 for [a:1, b:1]", "resolves conflict b:1 for [a:1, b:1]");
    displays(
        "decides the conflict b:1 without having seen it",
        "the resolution's author had not observed conflict b:1");
    displays(
        "the conflict b:1 was decided at the same time by a:2, which stands",
        "conflict b:1 was resolved concurrently by a:2, which wins");
    displays(
        "what this decides of the conflict b:1 was decided before by a:2",
        "these sides of conflict b:1 were already resolved by a:2");
    displays(
        "the cart was checked out without having seen the removal of tea (a:1)",
        "the checkout is concurrent with the removal of tea (a:1)");
    displays(
        "not seen by the checkout b:1, which was made at the same time; it is kept",
        "concurrent with the checkout b:1; the change is kept");
    displays(
        "written without having seen a:1; a person decides which one stands",
        "concurrent with a:1; needs manual resolution");
    displays(
        "update-wins: a:1 had not seen the deletion",
        "update-wins: the deletion is concurrent with a:1");
    displays(
        "delete-wins: deleted at the same time by a:1", "delete-wins: deleted concurrently by a:1");
    displays("merge: created at the same time by a:1", "merge: created concurrently by a:1");
    displays("first-wins: a:1 created it before", "first-wins: already created by a:1");
    displays("field-merge: other fields than a:1", "field-merge: no fields in common with a:1");
    displays(
        "field-merge: the later value of 'x' stands over a:1",
        "field-merge: the later value of 'x' wins over a:1");
    displays(
        "author-reused: the id w:1 stands for another element",
        "author-reused: the id w:1 already identifies another element");
  }

  @Test
  void customReasonsAreUnchanged() {
    for (String custom :
        List.of("seat: Alice came first", "the bid stands over $1", "a larger group has it")) {
      displays(custom, custom);
    }
  }

  @Test
  void aDecisionWithoutAReasonHasNoExplanation() {
    assertThat(Decision.apply().explanation()).isEmpty();
  }
}
