package dev.converge.node.sync.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Is;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.WriteItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Two gateways that disagree on whether a write may be, often cut off from each other; messages and
 * answers of the device are late or lost.
 */
class RefusalsTest {
  private static final int HISTORIES = 20_000;
  private static final int STEPS = 60;
  private static final int LIFE = 5;

  private static WriteItem item(long tried) {
    return new WriteItem(
        new WriteName("r", 1),
        "cart",
        "c",
        NullNode.instance,
        "",
        List.of(),
        0,
        WriteItem.Corrected.STEADY,
        1,
        tried,
        "");
  }

  private record Message(int to, long arrives, long until, long tried, boolean isAnswered) {}

  /** One write and what becomes of it. */
  private static final class History {
    final Random random;
    final boolean tellsWhatItTried;

    /** By gateway, when it took the write; 0: it did not. */
    final long[] took = new long[2];

    /** By gateway, up to when it has all events of the other. */
    final long[] finalTo = new long[2];

    boolean refused;
    boolean waited;

    History(long seed, boolean tellsWhatItTried) {
      this.random = new Random(seed);
      this.tellsWhatItTried = tellsWhatItTried;
    }

    Verdict take(Message message, long now) {
      int here = message.to();
      int other = 1 - here;
      boolean isHere = took[here] > 0 || (took[other] > 0 && took[other] <= finalTo[here]);
      if (isHere) {
        return Verdict.applied(item(0).name(), "");
      }
      if (now > message.until()) {
        return Verdict.again(item(0).name(), "late-batch", "", 0);
      }
      if (random.nextInt(3) == 0) {
        took[here] = now;
        return Verdict.applied(item(0).name(), "");
      }
      return Refusals.of(item(message.tried()), "command", "no", finalTo[here]);
    }

    History run() {
      List<Message> underWay = new ArrayList<>();
      long tried = 0;
      boolean isDone = false;
      boolean linked = true;
      for (long now = 1; now < STEPS; now++) {
        linked = random.nextInt(8) == 0 ? !linked : linked;
        if (linked) {
          finalTo[0] = now - 1;
          finalTo[1] = now - 1;
        }
        if (!isDone && now % 2 == 0) {
          boolean isAnswered = random.nextBoolean();
          long arrives = isAnswered ? now : now + random.nextInt(LIFE + 2);
          long told = tellsWhatItTried ? tried : 0;
          underWay.add(new Message(random.nextInt(2), arrives, now + LIFE, told, isAnswered));
          tried = isAnswered ? tried : now + LIFE;
        }
        for (Message message : List.copyOf(underWay)) {
          if (message.arrives() == now) {
            underWay.remove(message);
            Is is = take(message, now).is();
            waited |= is == Is.WAIT;
            if (message.isAnswered() && (is == Is.APPLIED || is == Is.REFUSED)) {
              isDone = true;
              refused |= is == Is.REFUSED;
            }
          }
        }
      }
      return this;
    }

    boolean isRefusedAndStands() {
      return refused && (took[0] > 0 || took[1] > 0);
    }
  }

  @Test
  void what_was_refused_stands_nowhere_and_never_will() {
    int refused = 0;
    int waited = 0;
    for (long seed = 0; seed < HISTORIES; seed++) {
      History history = new History(seed, true).run();
      assertThat(history.isRefusedAndStands()).as("seed %d", seed).isFalse();
      refused += history.refused ? 1 : 0;
      waited += history.waited ? 1 : 0;
    }
    assertThat(refused).isGreaterThan(HISTORIES / 10);
    assertThat(waited).isGreaterThan(HISTORIES / 100);
  }

  @Test
  void it_would_if_a_gateway_did_not_look_at_what_was_tried() {
    boolean found = false;
    for (long seed = 0; seed < HISTORIES && !found; seed++) {
      found = new History(seed, false).run().isRefusedAndStands();
    }
    assertThat(found).isTrue();
  }
}
