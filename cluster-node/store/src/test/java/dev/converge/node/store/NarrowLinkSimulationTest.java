package dev.converge.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.ORSet;
import dev.converge.node.store.StoreSimulation.SimulatedNode;
import dev.converge.node.store.internal.StoreGossip;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.sync.Quorum;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** Three stores, one of them behind a link whose bandwidth and delay depend on the seed. */
class NarrowLinkSimulationTest {
  private static final int HISTORIES =
      Integer.getInteger("converge.histories", Boolean.getBoolean("tests.quick") ? 3 : 18);

  /** From 128 kbit/s to 2 Mbit/s. */
  private static final List<Integer> BYTES_PER_MILLI = List.of(64, 16, 250);

  private static final List<Integer> DELAYS = List.of(40, 1, 300);

  /** How long the payload keeps the link busy. */
  private static final int MILLIS = 40_000;

  private static final class History {
    final StoreSimulation simulation;
    final SimulatedLink link;
    final SimulatedNode near;
    final SimulatedNode distant;
    final int payload;

    History(long seed) {
      simulation = new StoreSimulation(seed, 3, seed % 2 == 0);
      near = simulation.nodes.get(0);
      distant = simulation.nodes.get(2);
      int rate = BYTES_PER_MILLI.get((int) (seed % 3));
      link = new SimulatedLink(distant.name, rate, DELAYS.get((int) (seed / 3 % 3)));
      payload = rate * MILLIS;
      simulation.link = link;
      simulation.settle();
    }

    Element element(int length) {
      byte[] bytes = new byte[length * 3 / 4];
      simulation.random.nextBytes(bytes);
      return Element.of(Base64.getEncoder().encodeToString(bytes));
    }

    /** Writes values of equal size, to one key or to one each. */
    void write(SimulatedNode node, int bytes, int each, boolean isOneKey) {
      for (int i = 0; i < bytes / each; i++) {
        Element element = element(each);
        Key<ORSet<Element>> key = Key.of(isOneKey ? "k" : node.name + i, StoreType.ORSET);
        node.update(key, (set, writer) -> set.add(writer.replica(), element), () -> {});
        simulation.pass(10);
      }
    }

    void writeValues(SimulatedNode node, int bytes) {
      write(node, bytes, List.of(10_000, 40_000, 160_000).get(simulation.random.nextInt(3)), false);
    }

    /** Writes while the link carries nothing. */
    void whileCut(Runnable writes) {
      long rate = link.bytesPerMilli;
      link.bytesPerMilli = 0;
      writes.run();
      simulation.pass(1_000);
      link.bytesPerMilli = rate;
      simulation.reconnect(distant);
    }

    void expectToConverge(long neededBytes, Runnable eachSecond) {
      long limit = 2 * neededBytes / link.bytesPerMilli + 30_000;
      for (long time = 0; time < limit && !simulation.isSettled(); time += 1_000) {
        eachSecond.run();
        simulation.pass(1_000);
      }
      assertThat(simulation.isSettled()).as("converged after %d bytes", link.bytes).isTrue();
      simulation.pass(20_000); // for duplicates that are still queued
      assertThat(link.overflows).as("messages dropped by a full queue").isZero();
      assertThat(link.bytes).isLessThan(neededBytes * 3 / 2);
    }

    void expectToConverge(long neededBytes) {
      expectToConverge(neededBytes, () -> {});
    }
  }

  private static void each(Consumer<History> test) {
    StoreSimulation.each(HISTORIES, seed -> test.accept(new History(seed)));
  }

  @Test
  void whatIsBeingPushedIsNotPulledFromAnyPeer() {
    each(NarrowLinkSimulationTest::pushFromTwoPeers);
  }

  @Test
  void firstDigestsThatArriveLateDoNotRuleOutLaterPushes() {
    pushFromTwoPeers(new History(19));
  }

  private static void pushFromTwoPeers(History it) {
    it.writeValues(it.near, it.payload / 2);
    it.writeValues(it.simulation.nodes.get(1), it.payload / 2);
    it.expectToConverge(it.payload);
  }

  @Test
  void theDistantNodeSendsItsWritesOnceToEachPeer() {
    each(it -> {
      it.writeValues(it.distant, it.payload / 2);
      it.expectToConverge(it.payload);
    });
  }

  @Test
  void missedWritesComeFromOnePeerEach() {
    each(it -> {
      it.whileCut(() -> it.writeValues(it.near, it.payload));
      it.expectToConverge(it.payload);
    });
  }

  @Test
  void aLargeValueResumesAfterEachInterruption() {
    each(it -> {
      int bytes = 4_000_000;
      it.whileCut(() -> it.write(it.near, bytes, 50_000, true));
      long[] last = {it.link.bytes};
      it.expectToConverge(
          bytes,
          () -> {
            if (it.link.bytes - last[0] > bytes * 0.4) {
              last[0] = it.link.bytes;
              it.simulation.reconnect(it.distant);
            }
          });
    });
  }

  @Test
  void readsThatTimeOutDoNotRepeatTheTransferOfTheirValue() {
    each(it -> {
      it.whileCut(() -> it.write(it.near, it.payload, 40_000, true));
      // Until the link is busy with the value, a read asks every peer for it.
      while (it.link.bytes < it.payload / 3) {
        it.simulation.pass(100);
      }
      Quorum[] read = {read(0)};
      it.expectToConverge(
          it.payload,
          () -> {
            read[0].done().cancel(false);
            read[0] = read(read[0].number() + 1);
            it.distant.step(new StoreGossip.Await(read[0]));
          });
    });
  }

  private static Quorum read(long number) {
    return new Quorum(number, Buckets.of("k"), 0, ByteString.emptyByteString(), 2);
  }

  @Test
  void aNewConnectionDoesNotTransferAllDigestsAgain() {
    each(it -> {
      for (int round = 0; round < 3; round++) {
        it.link.bytes = 0;
        it.whileCut(() -> it.write(it.near, 20, 20, true));
        it.simulation.pass(15_000);
        assertThat(it.simulation.isSettled()).isTrue();
      }
      assertThat(it.link.bytes).isLessThan(Buckets.COUNT * Long.BYTES);
    });
  }

  @Test
  void comparisonsDuringSteadyWritesCostLittle() {
    each(it -> {
      int writes = 300;
      for (int i = 0; i < 2 * writes; i++) {
        it.link.bytes = i == writes ? 0 : it.link.bytes; // the first digests are complete
        it.write(it.near, 20, 20, true);
        it.simulation.pass(40);
      }
      assertThat(it.link.bytes / writes).as("bytes for each write").isLessThan(500);
    });
  }
}
