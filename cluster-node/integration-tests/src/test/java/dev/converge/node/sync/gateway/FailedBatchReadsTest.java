package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a loaded device receives while its gateway can read only one of a batch's two entities. */
class FailedBatchReadsTest {
  private enum Fault {
    UNAVAILABLE,
    OVERLOADED,
    /** Another batch is committed between the reads, and the state before it cannot be read. */
    NO_EARLIER_STATE
  }

  private final SimulatedNode node =
      new SimulatedNode("node-1", () -> 1_000_000, new ArrayList<>());
  private final SimulatedGateway simulated = new SimulatedGateway(node);
  private final Caller phone = new Caller(() -> simulated.gateway);
  private int batches;
  private String cursor;
  private EntityState firstHeld;

  @BeforeEach
  void load() {
    phone.can = Caller.deviceWith(Capabilities.PATCH);
    writeBatch();
    phone.hello(Filter.all("tags", ""));
    Frame.Changes loaded = phone.changes(null);
    cursor = loaded.from();
    firstHeld = loaded.items().get(0);
  }

  /** The tags are long enough for states to be sent as patches. */
  private void writeBatch() {
    String tag = ++batches + "x".repeat(100);
    node.writeBatch(Map.of("a" + tag, "tags|a", "b" + tag, "tags|b"));
  }

  private static CompletableFuture<Void> timeout() {
    return CompletableFuture.failedFuture(new EntityUnavailableException("timeout", null));
  }

  private void failRead(int number, Fault fault) {
    AtomicInteger reads = new AtomicInteger();
    node.readGate =
        () -> {
          if (reads.incrementAndGet() != number) {
            return CompletableFuture.allOf();
          }
          return switch (fault) {
            case UNAVAILABLE -> timeout();
            case OVERLOADED -> CompletableFuture.failedFuture(new ReadDeferredException());
            case NO_EARLIER_STATE -> {
              writeBatch();
              node.earlierReadGate = timeout();
              yield CompletableFuture.allOf();
            }
          };
        };
  }

  private List<EntityState> sync() {
    Frame.Changes changes = phone.changes(cursor);
    cursor = changes.from();
    assertThat(changes.more() || !changes.items().isEmpty()).isTrue();
    return changes.items();
  }

  private List<EntityState> syncBatchWith(Fault fault) {
    writeBatch();
    failRead(2, fault);
    return sync();
  }

  @ParameterizedTest
  @EnumSource
  void aTransientFailureDelaysTheBatchInsteadOfSplittingIt(Fault fault) {
    for (int round = 0; round < 10; round++) {
      assertThat(syncBatchWith(fault)).isEmpty();

      List<EntityState> states = sync();
      assertThat(states).extracting(EntityState::id).containsExactly("a", "b");
      assertThat(states).allMatch(EntityState::together);
      if (round > 0) { // the loaded state is too small to be the base of a patch
        assertThat(states.get(0).patch().base()).isEqualTo(firstHeld.seen());
      } else {
        assertThat(states.get(0).patch()).isNull();
      }
      firstHeld = states.get(0);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLastingFailureDoesNotStopTheOtherEntities(Fault fault) {
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(syncBatchWith(fault)).isEmpty();
    }

    assertThat(syncBatchWith(fault)).noneMatch(FailedBatchReadsTest::hasState);

    simulated.write("0");
    writeBatch();
    failRead(3, fault);
    assertThat(sync())
        .filteredOn(FailedBatchReadsTest::hasState)
        .extracting(EntityState::id)
        .containsExactly("0");
    assertBatchFollows();
  }

  private static boolean hasState(EntityState item) {
    return item.state() != null || item.patch() != null;
  }

  private void assertBatchFollows() {
    node.readGate = CompletableFuture::allOf;
    assertThat(sync())
        .filteredOn(item -> item.together() && item.state() != null)
        .extracting(EntityState::id)
        .containsExactly("a", "b");
  }

  @Test
  void aBatchWithoutAnyReadablePartArrivesTogetherLater() {
    writeBatch();
    node.readGate = FailedBatchReadsTest::timeout;
    for (int attempt = 0; attempt < 5; attempt++) {
      assertThat(sync()).noneMatch(FailedBatchReadsTest::hasState);
    }
    assertBatchFollows();
  }

  @Test
  void aDamagedPartDoesNotKeepASyncFromEnding() {
    writeBatch();
    node.readGate = () -> CompletableFuture.failedFuture(new EntityDamagedException("damaged"));

    assertThat(phone.changes(cursor).more()).isFalse();
  }

  @Test
  void anErasureIsNotHeldBack() {
    writeBatch();
    simulated.write("c");
    List<CompletableFuture<Void>> reads =
        List.of(
            CompletableFuture.allOf(),
            timeout(),
            CompletableFuture.failedFuture(new EntityErasedException("c", null)));
    node.readGate = reads.iterator()::next;

    assertThat(sync())
        .anyMatch(state -> state.erased() != null)
        .noneMatch(FailedBatchReadsTest::hasState);
    assertBatchFollows();
  }

  @Test
  void aFailureOutsideBatchesDelaysNothing() {
    writeBatch();
    simulated.write("a2");
    failRead(2, Fault.UNAVAILABLE);

    assertThat(sync())
        .filteredOn(state -> state.problem() == null)
        .extracting(EntityState::id)
        .containsExactly("a", "b");
  }
}
