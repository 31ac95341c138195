package dev.converge.engine.internal.membership;

import static dev.converge.engine.support.Events.R1;
import static dev.converge.engine.support.Events.R2;
import static dev.converge.engine.support.Events.R3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.ReplicaLifecycle.Disk;
import dev.converge.engine.internal.membership.ReplicaLifecycle.Phase;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The transition table, row by row. */
class ReplicaLifecycleTest {
  private static final HybridTimestamp AT_7 = new HybridTimestamp(7, 0);
  private static final Promise PROMISE = new Promise(5, AT_7);

  private static Step<ReplicaLifecycle, LifecycleEffect> start(Disk disk) {
    return ReplicaLifecycle.start(R1, disk, own(5), List.of(R2, R3));
  }

  private static LifecycleInput has(ReplicaId peer, long lsn, long sameUpTo) {
    return new LifecycleInput.PeerHas(peer, lsn, sameUpTo, VersionVector.empty(), PROMISE);
  }

  private static VersionVector own(long lsn) {
    return VersionVector.of(Map.of(R1, lsn));
  }

  @Test
  void aSureDiskWritesAtOnceWhoeverCanBeReached() {
    assertThat(start(Disk.SURE).effects()).containsExactly(new LifecycleEffect.AcceptWrites());
    assertThat(ReplicaLifecycle.start(R1, Disk.UNSURE, own(5), List.of()).state().isActive())
        .isTrue();
  }

  @Test
  void anEmptyDatabaseJoinsBeforeItWrites() {
    Step<ReplicaLifecycle, LifecycleEffect> start = start(Disk.EMPTY);
    assertThat(start.effects()).containsExactly(new LifecycleEffect.AskToJoin());
    ReplicaLifecycle joining = start.state();
    assertThat(joining.step(has(R2, 9, 0)).state()).isEqualTo(joining);
    assertThatThrownBy(() -> joining.step(new LifecycleInput.Stored(own(6))))
        .hasMessageContaining("JOINING");
    EpochChange change =
        new EpochChange(1, new Admission(R1, R2), Sets.NONE, VersionVector.empty());
    JoinRecord record = new JoinRecord(change, AT_7, VersionVector.empty());
    Step<ReplicaLifecycle, LifecycleEffect> in = joining.step(new LifecycleInput.Joined(record));
    assertThat(in.effects())
        .containsExactly(
            new LifecycleEffect.RaisePromise(AT_7), new LifecycleEffect.AcceptWrites());
    assertThat(in.state().step(new LifecycleInput.Joined(record)).effects()).isEmpty();
  }

  @Test
  void anUnsureDiskAsksEverybodyBeforeItWrites() {
    Step<ReplicaLifecycle, LifecycleEffect> start = start(Disk.UNSURE);
    assertThat(start.effects()).isEmpty();
    Step<ReplicaLifecycle, LifecycleEffect> one = start.state().step(has(R2, 4, 4));
    assertThat(one.state().phase()).isEqualTo(Phase.CHECKING);
    assertThat(one.effects()).containsExactly(new LifecycleEffect.RaisePromise(AT_7));
    Step<ReplicaLifecycle, LifecycleEffect> other = one.state().step(has(R3, 5, 5));
    assertThat(other.effects()).contains(new LifecycleEffect.AcceptWrites());
  }

  @Test
  void whatAPeerHasMoreIsGivenBackFirst() {
    Step<ReplicaLifecycle, LifecycleEffect> fetching =
        start(Disk.UNSURE).state().step(has(R2, 8, 5));
    assertThat(fetching.effects()).contains(new LifecycleEffect.Fetch(R2, own(8)));
    Step<ReplicaLifecycle, LifecycleEffect> part =
        fetching.state().step(new LifecycleInput.Stored(own(7)));
    assertThat(part.state().phase()).isEqualTo(Phase.FETCHING);
    // The other one says what it has meanwhile, and has still more.
    Step<ReplicaLifecycle, LifecycleEffect> more = part.state().step(has(R3, 9, 7));
    assertThat(more.effects()).contains(new LifecycleEffect.Fetch(R3, own(9)));
    Step<ReplicaLifecycle, LifecycleEffect> all =
        more.state().step(new LifecycleInput.Stored(own(9)));
    assertThat(all.effects()).containsExactly(new LifecycleEffect.AcceptWrites());
    assertThat(all.state().step(new LifecycleInput.Stored(own(10))).state().held())
        .isEqualTo(own(10));
  }

  @Test
  void whatItConfirmedToOthersIsFetchedAgainToo() {
    VersionVector confirmed = VersionVector.of(Map.of(R3, 4L));
    Step<ReplicaLifecycle, LifecycleEffect> told =
        start(Disk.UNSURE).state().step(new LifecycleInput.PeerHas(R2, 5, 5, confirmed, PROMISE));
    assertThat(told.effects()).contains(new LifecycleEffect.Fetch(R2, own(5).merge(confirmed)));
    Step<ReplicaLifecycle, LifecycleEffect> back =
        told.state().step(new LifecycleInput.Stored(confirmed));
    assertThat(back.state().phase()).isEqualTo(Phase.CHECKING);
    assertThat(back.state().step(has(R3, 0, 0)).state().isActive()).isTrue();
  }

  @Test
  void aLiveReplicaThatLostItsEndStopsUntilItIsBack() {
    Step<ReplicaLifecycle, LifecycleEffect> lost = start(Disk.SURE).state().step(has(R2, 6, 5));
    assertThat(lost.effects())
        .containsExactly(
            new LifecycleEffect.RaisePromise(AT_7),
            new LifecycleEffect.StopWrites(),
            new LifecycleEffect.Fetch(R2, own(6)));
    assertThat(lost.state().step(new LifecycleInput.Stored(own(6))).state().isActive()).isTrue();
  }

  @Test
  void whoWroteSomethingElseUnderTheSameDotsComesBackAsANewIncarnation() {
    ReplicaLifecycle wrote =
        start(Disk.SURE).state().step(new LifecycleInput.Stored(own(6))).state();
    Step<ReplicaLifecycle, LifecycleEffect> over = wrote.step(has(R2, 6, 5));
    assertThat(over.effects())
        .containsExactly(new LifecycleEffect.StopWrites(), new LifecycleEffect.ComeBack(5));
    assertThat(over.state().step(new LifecycleInput.Retired(3)).effects()).isEmpty();
    assertThat(over.state().step(new LifecycleInput.Stored(own(9))).state())
        .isEqualTo(over.state());
  }

  @Test
  void aRetiredReplicaStopsAndComesBackWithWhatLiesPastTheCutOff() {
    Step<ReplicaLifecycle, LifecycleEffect> over =
        start(Disk.SURE).state().step(new LifecycleInput.Retired(3));
    assertThat(over.effects())
        .containsExactly(new LifecycleEffect.StopWrites(), new LifecycleEffect.ComeBack(3));
    assertThat(over.state().isActive()).isFalse();
  }
}
