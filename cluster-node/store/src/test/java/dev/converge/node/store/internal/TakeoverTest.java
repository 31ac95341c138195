package dev.converge.node.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.BoundedCounterValue;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.pekko.NodeClock;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps of takeovers from a retired node, interleaved with everything else. */
@Tag("integration")
class TakeoverTest {
  private static final Key<BoundedCounterValue> KEY = Key.of("k", StoreType.BOUNDEDCOUNTER);

  private final Replica a = new Replica("a");
  private final Replica b = new Replica("b");
  private final Replica c = new Replica("c");
  private final Replica retired = new Replica("r");
  private final List<Replica> members = List.of(a, b, c);
  private long sold;

  private final class Replica {
    final Writer writer;
    final LocalBucket bucket = new LocalBucket(StoreLimits.DEFAULT, false);
    final Deque<Runnable> steps = new ArrayDeque<>();

    Replica(String name) {
      writer = new Writer(ReplicaId.of(name), new NodeClock(() -> 1_000));
    }

    void write(Mutation<BoundedCounterValue> mutation) {
      bucket.update(KEY, mutation, writer, false);
    }

    BoundedCounterValue counter() {
      return bucket.state().get("k").flatMap(v -> v.get(KEY.type().causal())).orElseThrow();
    }

    long rights() {
      return counter().rights(writer.replica()).longValueExact();
    }

    void add(long amount) {
      write((v, w) -> v.increment(w.replica(), BigInteger.valueOf(amount)));
    }

    void sell(long amount) {
      if (amount > 0) {
        write((v, w) -> v.decrement(w.replica(), BigInteger.valueOf(amount)));
        sold += amount;
      }
    }

    void give(Replica to, long amount) {
      if (amount > 0 && to != this) {
        write((v, w) -> v.transfer(w.replica(), to.writer.replica(), BigInteger.valueOf(amount)));
      }
    }

    void hear(Replica from) {
      bucket.join(RandomStates.overTheWire(from.bucket.state()));
    }

    void beginTakeover() {
      TakeoverAttempt attempt = new TakeoverAttempt(retired.writer.replica(), "r"::equals);
      steps.add(() -> write(attempt::claim));
      members.forEach(other -> steps.add(() -> other.hear(this)));
      members.forEach(other -> steps.add(() -> hear(other)));
      steps.add(() -> write(attempt::finish));
    }

    void step() {
      try {
        steps.remove().run();
      } catch (NoRightsException e) {
        steps.clear();
      }
    }

    void takeOver() {
      beginTakeover();
      while (!steps.isEmpty()) {
        step();
      }
    }
  }

  private void exchange(Replica... more) {
    List<Replica> all = new ArrayList<>(members);
    all.addAll(List.of(more));
    all.forEach(a::hear);
    all.forEach(other -> other.hear(a));
  }

  @Test
  void theTakerGetsWhatTheRetiredNodeAddedAndWhatItWasGiven() {
    retired.add(10);
    retired.sell(1);
    b.add(5);
    b.give(retired, 3);
    exchange(retired);

    a.takeOver();
    c.takeOver();
    exchange(retired);

    assertThat(Stream.of(a, b, c, retired).map(Replica::rights)).containsExactly(12L, 2L, 0L, 0L);
    assertThat(a.counter().value()).isEqualTo(14);
  }

  @Test
  void aNodeThatOnlyReceivedRightsIsTakenOverAndStartsFromNothingWhenItReturns() {
    b.add(5);
    b.give(retired, 5);
    exchange();
    a.takeOver();
    exchange(retired);
    assertThat(retired.rights()).isZero();

    retired.add(3);
    retired.give(a, 2);
    exchange(retired);

    assertThat(Stream.of(a, retired).map(Replica::rights)).containsExactly(7L, 1L);
    assertThat(a.counter().value()).isEqualTo(8);
  }

  @Test
  void aTransferThatArrivesAfterTheTakeoverIsCancelled() {
    retired.add(10);
    exchange(retired);
    retired.give(b, 4);
    a.takeOver();
    exchange(retired);
    b.add(1);

    assertThat(Stream.of(a, b, retired).map(Replica::rights)).containsExactly(10L, 1L, 0L);
    assertThat(b.counter().value()).isEqualTo(11);
  }

  @ParameterizedTest
  @CsvSource({"0, 7", "6, 1", "10, 0"})
  void decrementsThatNoMemberHadSeenAreChargedToTheTaker(long soldByTaker, long left) {
    retired.add(10);
    exchange(retired);
    retired.sell(3);
    a.takeOver();
    a.sell(soldByTaker);
    exchange(retired);

    assertThat(a.rights()).isEqualTo(left);
    assertThat(retired.rights()).isZero();
    assertThat(a.counter().value()).isEqualTo(left);
  }

  @Test
  void aClaimThatACrashLeftBlocksOthersUntilItsNodeRepeatsTheTakeover() {
    retired.add(10);
    exchange(retired);
    a.beginTakeover();
    a.step();
    a.steps.clear();

    b.takeOver();
    assertThat(b.rights()).isZero();
    a.takeOver();
    assertThat(a.rights()).isEqualTo(10);
  }

  @Test
  void theTakersRowIsCoveredByItselfAfterAConcurrentRemoval() {
    retired.add(10);
    exchange(retired);
    a.takeOver();
    exchange();
    b.bucket.remove("k", b.writer, false);
    a.sell(3);
    exchange();

    assertThat(a.rights()).isEqualTo(7);
    assertThat(b.counter().value()).isEqualTo(7);
  }

  @Test
  void noInterleavingSellsMoreThanThereWas() {
    int soldOut = 0;
    for (long seed = 0; seed < 1_000; seed++) {
      TakeoverTest history = new TakeoverTest();
      history.play(new Random(seed));
      assertThat(history.sold).as("sold with seed %s", seed).isLessThanOrEqualTo(30);
      soldOut += history.sold == 30 ? 1 : 0;
    }
    assertThat(soldOut).as("histories that sold everything").isGreaterThan(500);
  }

  /** The retired node keeps running and transferring, and hears of no takeover. */
  private void play(Random random) {
    retired.add(20);
    a.add(10);
    a.give(retired, 5);
    exchange(retired);
    for (int i = 0; i < 120; i++) {
      Replica one = members.get(random.nextInt(3));
      Replica other = members.get(random.nextInt(3));
      switch (random.nextInt(12)) {
        case 0 -> retired.give(one, Math.min(retired.rights(), 1 + random.nextInt(4)));
        case 1 -> one.hear(retired);
        case 2 -> one.hear(other);
        case 3, 4 -> one.sell(one.rights());
        case 5 -> one.give(random.nextBoolean() ? other : retired, one.rights() / 2);
        default -> {
          if (one.steps.isEmpty()) {
            one.beginTakeover();
          }
          one.step();
        }
      }
    }
    for (Replica member : members) {
      while (!member.steps.isEmpty()) {
        member.step();
      }
    }
    exchange(retired);
    a.takeOver();
    exchange(retired);
    members.forEach(member -> member.sell(member.rights()));
    retired.sell(retired.rights());
  }
}
