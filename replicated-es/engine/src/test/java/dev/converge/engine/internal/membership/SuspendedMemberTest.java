package dev.converge.engine.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules for a suspended member that do not depend on the order of messages. */
class SuspendedMemberTest {
  private static final ReplicaId A = ReplicaId.of("a");
  private static final ReplicaId B = ReplicaId.of("b");
  private static final ReplicaId C = new ReplicaId("c", 5);
  private static final ReplicaSet FIRST = ReplicaSet.first(List.of(A, B, C));
  private static final EpochChange SUSPENSION =
      Roster.decision(1, Change.suspend(List.of(C)), VersionVector.empty());

  @Test
  void itsConfirmationsCountForStabilityButTowardsNoMajority() {
    MemberFrontiers frontiers = new MemberFrontiers(A, FIRST);
    frontiers.began(SUSPENSION);
    frontiers.received(A, 2);
    frontiers.confirmed(C, 1, VersionVector.empty().with(A, 1));
    assertThat(frontiers.safe().get(A)).isZero();

    frontiers.confirmed(B, 1, VersionVector.empty().with(A, 2));
    assertThat(frontiers.safe().get(A)).isEqualTo(2);
    assertThat(frontiers.stable().get(A)).isOne();
  }

  @Test
  void itProposesNothingAndIsNoPartOfTheMajorityThatClosesALog() {
    assertThat(refusal(C, Change.nothing())).contains("is suspended");
    assertThat(refusal(A, Change.suspend(List.of(B)))).contains("would not leave a majority");
    assertThat(refusal(A, Change.retire(List.of(B)))).contains("requires force");
  }

  private static String refusal(ReplicaId proposer, Change change) {
    MembershipInput decided =
        new MembershipInput.Came(B, new MembershipMessage.Decided(List.of(SUSPENSION)));
    Membership state = Membership.first(proposer, FIRST).step(decided).state();
    return ((MembershipEffect.Refused)
            state.step(new MembershipInput.Propose(change)).effects().get(0))
        .reason();
  }

  @Test
  void onlyALaterIncarnationHasItsVote() {
    Roster roster = Roster.of(FIRST).after(SUSPENSION);
    assertThat(roster.seatOf(new ReplicaId("c", 6))).isEqualTo(C);
    assertThat(roster.seatOf(new ReplicaId("c", 4))).isNull();
    assertThat(roster.seatOf(new ReplicaId("b", 6))).isNull();
    assertThat(roster.seatOf(ReplicaId.of("d"))).isNull();
  }

  private static Roster after(Roster roster, Change change) {
    return roster.after(Decision.of(roster.set().epoch() + 1, change, VersionVector.empty()));
  }

  @Test
  void aConfirmationFromAfterItsRecallMakesNothingStableWithoutIt() {
    Roster released = after(Roster.of(FIRST).after(SUSPENSION), Change.release(List.of(C)));
    MemberFrontiers frontiers = new MemberFrontiers(A, FIRST);
    frontiers.began(released);
    frontiers.received(A, 3);
    frontiers.confirmed(B, 2, VersionVector.empty().with(A, 1));
    assertThat(frontiers.stable().get(A)).isOne();

    frontiers.confirmed(B, 3, VersionVector.empty().with(A, 2));
    assertThat(frontiers.stable().get(A)).as("before this node knows of the recall").isOne();
    Roster recalled = after(released, Change.recall(C));
    frontiers.began(recalled);
    frontiers.confirmed(B, 3, VersionVector.empty().with(A, 3));
    assertThat(frontiers.stable().get(A)).isOne();

    frontiers.began(after(recalled, Change.release(List.of(C))));
    assertThat(frontiers.stable().get(A)).isEqualTo(3);
  }

  @Test
  void onlyASuspendedMemberIsReleasedAndItsLogIsNeverReopened() {
    assertThat(refusal(A, Change.release(List.of(B)))).contains("are suspended");
    assertThat(refusal(A, Change.recall(C))).contains("are released");
    Members three = new Members(A, B, C);
    three.propose(A, Change.suspend(List.of(C)));
    for (Change change : List.of(Change.release(List.of(C)), Change.recall(C))) {
      three.propose(A, change);
      assertThat(three.propose(A, Change.reopen(C, A)))
          .singleElement()
          .asString()
          .contains("was released");
    }
  }

  @Test
  void aMemberFromAClockFarAheadIsSuspendedAndRetiredLikeAnyOther() {
    ReplicaId late = new ReplicaId("c", (1L << 62) + 5);
    Roster first = Roster.of(ReplicaSet.first(List.of(A, B, late)));
    VersionVector none = VersionVector.empty();

    Roster suspended = first.after(Roster.decision(1, Change.suspend(List.of(late)), none));
    assertThat(suspended.suspended()).containsExactly(late);
    assertThat(suspended.isRetired(late)).isFalse();

    Roster retired = first.after(Roster.decision(1, Change.retire(List.of(late)), none));
    assertThat(retired.set().members()).containsExactly(A, B);
    assertThat(retired.isRetired(late)).isTrue();
  }
}
