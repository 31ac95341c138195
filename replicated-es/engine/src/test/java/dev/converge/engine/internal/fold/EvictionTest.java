package dev.converge.engine.internal.fold;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.CreatePolicy;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.support.Models;
import dev.converge.engine.support.Note;
import dev.converge.engine.support.RandomHistory;
import dev.converge.engine.support.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A fold that evicts and omits at random either equals the naive fold or says what it missed. */
class EvictionTest {
  private static final int RUNS = Boolean.getBoolean("tests.full") ? 900 : 150;

  private int exactWithOmissions;
  private int inexact;

  private record Snapshot<S>(FoldCheckpoint<S, Note> checkpoint, Omissions omissions) {
    IndexedFold<S, Note> resume(EntityModel<S, Note> model) {
      IndexedFold<S, Note> fold = new IndexedFold<>(model, FoldOptions.DEFAULT, checkpoint);
      fold.eviction().resume(omissions);
      return fold;
    }
  }

  private <S> void check(EntityModel<S, Note> model, int part, int maxSize) {
    Seeds.checkPart(
        EvictionTest.class,
        RUNS,
        part,
        seed -> {
          Random random = new Random(seed);
          List<ReplicatedEvent<Note>> events =
              new ArrayList<>(RandomHistory.withExecutions(random, 1 + random.nextInt(maxSize)));
          events.sort(ReplicatedEvent.TOTAL_ORDER);
          NaiveFold.Result<S, Note> expected = NaiveFold.fold(model, events);
          ConflictingEventNeeds needs = new ConflictingEventNeeds();
          List<Snapshot<S>> snapshots = new ArrayList<>();
          while (!foldsExactly(model, events, expected, needs, snapshots, random)) {
            inexact++;
          }
        });
  }

  /** Folds from the last snapshot that the needs allow, and adds what that misses to them. */
  private <S> boolean foldsExactly(
      EntityModel<S, Note> model,
      List<ReplicatedEvent<Note>> events,
      NaiveFold.Result<S, Note> expected,
      ConflictingEventNeeds needs,
      List<Snapshot<S>> snapshots,
      Random random) {
    snapshots.removeIf(snapshot -> !needs.allows(snapshot.omissions()));
    IndexedFold<S, Note> fold =
        snapshots.isEmpty()
            ? new IndexedFold<>(model)
            : snapshots.get(snapshots.size() - 1).resume(model);
    for (int i = (int) fold.released(); i < events.size(); i++) {
      fold.insert(List.of(events.get(i)));
      ConflictingEventNeeds missed = fold.eviction().missed();
      if (!missed.isEmpty()) {
        assertThat(needs.covers(missed)).as("%s was missed despite %s", missed, needs).isFalse();
        needs.add(missed);
        return false;
      }
      assertThat(fold.find(events.get(i).dot()).orElseThrow().decision())
          .isEqualTo(expected.history().get(i).decision());
      if (random.nextBoolean()) {
        fold.eviction().evict(random.nextBoolean() ? fold.size() : random.nextInt(fold.size()));
        fold.eviction().omit(fold.releasedVector(), needs);
      }
      if (fold.size() == 0 && random.nextInt(4) == 0) {
        Snapshot<S> snapshot = new Snapshot<>(fold.checkpoint(), fold.eviction().omissions());
        snapshots.add(snapshot);
        fold = snapshot.resume(model);
      }
    }
    assertThat(fold.state()).isEqualTo(expected.state());
    assertThat(fold.openConflicts()).isEqualTo(expected.conflicts());
    exactWithOmissions += fold.eviction().omitted().isEmpty() ? 0 : 1;
    return true;
  }

  @Test
  void aResolverAndAHandlerThatListAllRivals() {
    check(Models.appendAll(Models.capricious(false)), 2, 30);
    check(Models.append(Models.capricious(true)), 2, 30);
    check(Models.touchy(Models.append(Models.glancing()), false), 2, 30);
    assertThat(inexact).isPositive();
    assertThat(exactWithOmissions).isPositive();
  }

  @Test
  void resolversThatAskForTheFirstOrTheLastRival() {
    Function<Note, String> one = note -> note.keys().stream().sorted().findFirst().orElse("none");
    Predicate<Note> odd = note -> note.kinds().contains("odd");
    check(Models.append(Models.glancing()), 1, 50);
    check(Models.append(Resolvers.lastWriterWins(one)), 2, 50);
    check(Models.append(Resolvers.firstWriterWins(one)), 2, 50);
    check(Models.append(Resolvers.createCreate(CreatePolicy.FIRST_WINS, one, odd)), 2, 50);
    check(Models.append(Resolvers.byPriority(one, note -> note.text().hashCode() & 3)), 2, 50);
    assertThat(inexact).isPositive();
    assertThat(exactWithOmissions).isPositive();
  }

  @Test
  void twoSidesOfAPartitionOfAnyLengthKeepAFewRivals() {
    IndexedFold<Long, Note> fold =
        new IndexedFold<>(
            new Models.Model<>(
                0L,
                (count, note, context) -> count + 1,
                Resolvers.lastWriterWins(note -> "key"),
                false));
    for (int i = 1; i <= 1_000; i++) {
      for (String name : List.of("a", "b")) {
        ReplicaId replica = ReplicaId.of(name);
        fold.insert(
            List.of(
                ReplicatedEvent.of(
                    new Dot(replica, i),
                    new HybridTimestamp(i, 0),
                    CausalContext.of(VersionVector.empty().with(replica, i - 1)),
                    1,
                    null,
                    EventFields.NONE,
                    new Note(Set.of("key"), name),
                    new byte[0])));
      }
      assertThat(
              fold.find(new Dot(ReplicaId.of("b"), i)).orElseThrow().decision().why().orElseThrow())
          .endsWith("over " + new Dot(ReplicaId.of("a"), i));
      fold.eviction().evict(2);
      fold.eviction().omit(fold.releasedVector(), new ConflictingEventNeeds());
      assertThat(fold.kept()).isLessThanOrEqualTo(4);
    }
    assertThat(fold.eviction().missed().isEmpty()).isTrue();
    assertThat(fold.state()).isEqualTo(2_000);
  }
}
