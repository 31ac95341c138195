package dev.converge.replica.entity.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.membership.EventRecoveryPlan;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteOutcomeUnknownException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WriteProgressTest {
  private static final byte[] PAYLOAD = {1};
  private static final ReplicatedEvent<byte[]> EVENT =
      ReplicatedEvent.of(
          Dot.of(new ReplicaId("node-1", 77), 1),
          new HybridTimestamp(5, 6),
          CausalContext.empty(),
          1,
          null,
          PAYLOAD,
          PAYLOAD);
  private static final CommandResult<String> STORED =
      new CommandResult<>(
          "",
          VersionVector.empty(),
          List.of(EVENT.dot()),
          List.of(EventRecord.of(EVENT, PAYLOAD)),
          null);

  /** The failure falls between any two steps of an entity that runs a command several times. */
  @Test
  void aFailureThatIsPassedOnLeavesNoEventsAndAnyOtherHasAKey() {
    RuntimeException failure = new EntityDamagedException("secret data");
    Random random = new Random(1);
    for (int history = 0; history < 2_000; history++) {
      WriteProgress progress = new WriteProgress();
      OriginId request = random.nextBoolean() ? new OriginId("k") : null;
      int failsAt = random.nextInt(8);
      Throwable reported = null;
      boolean isDeciding = false;
      boolean hasEvents = false;
      for (int step = 0; step < 8; step++) {
        if (step == failsAt) {
          reported = progress.failure(failure, request);
        } else if (isDeciding && random.nextInt(3) > 0) {
          hasEvents = progress.decided(STORED);
          isDeciding = false;
        } else if (isDeciding || (hasEvents && random.nextBoolean())) {
          progress.undo();
          isDeciding = false;
          hasEvents = false;
        } else if (!hasEvents) {
          isDeciding = progress.beginDeciding();
        }
      }
      if (reported instanceof WriteOutcomeUnknownException unknown) {
        assertThat(unknown.requestId()).isPresent();
        assertThat(unknown).hasMessageNotContaining("secret");
      } else {
        assertThat(reported).isSameAs(failure);
        assertThat(hasEvents).as("history %d", history).isFalse();
      }
    }
  }

  @Test
  void anIssuedKeyNamesItsEventAlsoAsTheKeyOfOneCaller() {
    OriginId key = IssuedKey.of(STORED.events());
    OriginId recovered = EventRecoveryPlan.originOf(EVENT);
    RunOptions shared = RunOptions.DEFAULT.by("ada").withRequest(key);
    RunOptions own = shared.withRequest(CallerKeys.of(key, "ada"));

    assertThat(IssuedKey.in(shared))
        .isEqualTo(new IssuedKey(recovered, EVENT.dot(), 1, EVENT.time(), true));
    assertThat(Objects.requireNonNull(IssuedKey.in(own)).retry(own).request())
        .isEqualTo(CallerKeys.of(recovered, "ada"));
    assertThat(IssuedKey.in(own.by("bob"))).isNull();
    for (String ordinary :
        List.of(
            recovered.value(),
            "carried:x:y:1:2.3",
            "carried:a:1:f:0:2.3",
            "carried:a:1:f:1:2.99999")) {
      assertThat(IssuedKey.in(shared.withRequest(new OriginId(ordinary)))).as(ordinary).isNull();
    }
  }
}
