package dev.converge.engine.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LineageTest {
  private static final int NODES = 5;

  /** Nodes that write, copy from each other, and continue as new incarnations. */
  private static final class History {
    final Lineage lineage = new Lineage(new HashMap<>(), new HashSet<>(), Map.of());
    final List<VersionVector> snapshots = new ArrayList<>();
    final List<Dot> entity = new ArrayList<>();

    History(long seed) {
      Random random = new Random(seed);
      ReplicaId[] ids = new ReplicaId[NODES];
      VersionVector[] held = new VersionVector[NODES];
      for (int node = 0; node < NODES; node++) {
        ids[node] = ReplicaId.of("n" + node);
        held[node] = VersionVector.empty();
      }
      for (int step = 1; step < 150; step++) {
        int node = random.nextInt(NODES);
        int other = random.nextInt(NODES);
        int action = random.nextInt(8);
        if (action == 0) {
          // The sponsor may lack the end of the former log, and the clock may have been set back.
          lineage.retired().add(ids[node]);
          ids[node] =
              new ReplicaId(
                  random.nextInt(5) == 0 ? "m" + step : "n" + node,
                  random.nextInt(9) * 1_000L + step);
          held[node] = held[other];
          lineage.starts().put(ids[node], held[other]);
        } else if (action < 4) {
          held[node] = held[node].merge(held[other]);
        } else {
          Dot row = held[node].next(ids[node]);
          held[node] = held[node].with(row.replica(), row.sequence());
          if (random.nextBoolean()) {
            entity.add(row);
          }
        }
        snapshots.add(held[node]);
      }
    }

    VersionVector token(VersionVector rows) {
      VersionVector token = VersionVector.empty();
      for (Dot event : entity) {
        token = rows.contains(event) ? token.with(event.replica(), event.sequence()) : token;
      }
      return token;
    }

    boolean isExact(UnaryOperator<VersionVector> shorten) {
      VersionVector before = VersionVector.empty();
      for (VersionVector held : snapshots) {
        VersionVector token = shorten.apply(token(held));
        if (!lineage.expand(shorten.apply(held)).equals(held)
            || !token(lineage.expand(token)).equals(token(held))
            || !token(lineage.expand(token.merge(token(before))))
                .equals(token(held.merge(before)))) {
          return false;
        }
        before = held;
      }
      return true;
    }
  }

  private static long inexact(Function<Lineage, UnaryOperator<VersionVector>> shorten) {
    return IntStream.range(0, 100)
        .mapToObj(History::new)
        .filter(it -> !it.isExact(shorten.apply(it.lineage)))
        .count();
  }

  @Test
  void shortPositionsAndTokensSelectTheSameRowsAlsoWhenMergedWithLongOnes() {
    assertThat(inexact(lineage -> lineage::shorten)).isZero();
  }

  @Test
  void omittingALogThatItsSuccessorDoesNotHoldToItsEndIsCaught() {
    assertThat(
            inexact(lineage ->
                rows -> {
                  List<Dot> kept = rows.lastDots();
                  kept.removeIf(log ->
                      lineage.retired().contains(log.replica())
                          && rows.lastDots().stream()
                              .anyMatch(it ->
                                  lineage
                                          .starts()
                                          .getOrDefault(it.replica(), VersionVector.empty())
                                          .get(log.replica())
                                      > 0));
                  return VersionVector.ofLastDots(kept);
                }))
        .isGreaterThan(50);
  }

  private static final ReplicaId OLD = new ReplicaId("a", 1);
  private static final ReplicaId NEW = new ReplicaId("a", 2);
  private static final Lineage RETURNED =
      new Lineage(
          Map.of(NEW, rows(10, 0)),
          Set.of(OLD),
          Map.of(OLD, new Lineage.Tail(13, new Dot(NEW, 4))));

  private static VersionVector rows(long inOld, long inNew) {
    return VersionVector.empty().with(OLD, inOld).with(NEW, inNew);
  }

  @Test
  void aCursorStaysLongUntilItHasPassedWhatItImplies() {
    assertThat(RETURNED.shortenCursor(rows(9, 1))).isEqualTo(rows(9, 1));
    assertThat(RETURNED.shortenCursor(rows(10, 1))).isEqualTo(rows(0, 1));
  }

  @Test
  void aSessionKeepsATailUntilItCoversTheCopiesAndALostOneForEver() {
    assertThat(RETURNED.shortenSession(rows(13, 3))).isEqualTo(rows(13, 3));
    assertThat(RETURNED.shortenSession(rows(13, 4))).isEqualTo(rows(0, 4));
    assertThat(RETURNED.shortenSession(rows(14, 4))).isEqualTo(rows(14, 4));
  }

  @Test
  void aPeerWithoutARowOfTheSuccessorGetsAllLogs() {
    assertThat(RETURNED.shorten(rows(10, 1), rows(10, 0))).isEqualTo(rows(10, 1));
    assertThat(RETURNED.expand(rows(0, 1), rows(10, 0))).isEqualTo(rows(0, 1));
  }
}
