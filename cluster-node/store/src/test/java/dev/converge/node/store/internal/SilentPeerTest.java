package dev.converge.node.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.PeerTracker;
import dev.converge.node.store.internal.sync.Quorum;
import dev.converge.node.store.internal.sync.StoreMessage;
import dev.converge.node.store.internal.sync.StoreMessage.Part;
import dev.converge.pekko.NodeClock;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** What is said to a node behind a link that stands, and carries nothing. */
class SilentPeerTest {
  private static final ByteString DELTA = ByteString.fromArray(new byte[10_000]);
  private static final long ANSWERS_UNTIL = 2_000;

  private final StoreGossip exchange =
      new StoreGossip(
          new LocalStore(StoreLimits.DEFAULT, false, new Subscriptions(Runnable::run)),
          new Writer(ReplicaId.of("a"), new NodeClock(() -> 0), 1 << 20),
          2);
  private long now;

  private List<StoreMessage.Body> step(StoreGossip.Input input) {
    return exchange.step(input, now).stream().map(StoreGossip.Outgoing::body).toList();
  }

  private List<StoreMessage.Body> says(StoreMessage.Body body) {
    return step(
        new StoreGossip.Received(
            "b", new StoreMessage(new StoreMessage.Sender("b", 1 << 20, 7), body)));
  }

  @Test
  void isOnlyAskedNowAndThenWhetherItIsThereUntilItSaysSomething() {
    step(new StoreGossip.Up("b", 7));
    List<StoreMessage.Body> sent = new ArrayList<>();
    for (now = 0; now < 60_000; now += 100) {
      if (now < ANSWERS_UNTIL) {
        says(new StoreMessage.Equal(true));
      }
      List<StoreMessage.Body> more = new ArrayList<>(step(StoreGossip.Tick.TICK));
      more.addAll(step(new StoreGossip.Written(List.of(new Part(1, 0, DELTA)))));
      if (now > ANSWERS_UNTIL + PeerTracker.SILENCE_MILLIS) {
        sent.addAll(more);
      }
    }
    assertThat(sent).hasSizeBetween(20, 40).allMatch(StoreMessage.Compare.class::isInstance);
    assertThat(exchange.wantsWrites()).isTrue();

    Quorum write = new Quorum(1, 2, 0, DELTA, 2);
    assertThat(step(new StoreGossip.Await(write))).isEmpty();
    assertThat(says(new StoreMessage.Compare(0, 0)))
        .as("who waits for it waits no longer than it is away")
        .anyMatch(body -> body instanceof StoreMessage.Push push && push.isAwaited());
    assertThat(step(StoreGossip.Tick.TICK)).anyMatch(StoreMessage.Compare.class::isInstance);
  }
}
