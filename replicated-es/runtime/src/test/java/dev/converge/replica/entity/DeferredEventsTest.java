package dev.converge.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.Board;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.command.HistoryNode;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LoggedEvent;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An entity that has evicted its events, and then gets one that precedes them. */
@SuppressWarnings("NullAway.Init") // each test calls start()
class DeferredEventsTest {
  private static final FoldLimits SMALL = new FoldLimits(3_000, 1, 1 << 30, 2, 4);
  private static final Board.Command COMMAND = new Board.Command("a", List.of("t"));

  private final AtomicLong wall = new AtomicLong(1_000);
  private final PostponedWork postponed = new PostponedWork(WaitingLimit.DEFAULT);
  private final EntityMsg.Work write =
      new EntityMsg.Run(
          COMMAND, CommandRequest.PLAIN, new CompletableFuture<>(), new WriteProgress());
  private HistoryNode here;
  private HistoryNode there;

  private void start(BoardVariant.Kind kind) {
    here = new HistoryNode("n1", wall::incrementAndGet, new BoardVariant(kind), SMALL);
    there = new HistoryNode("n2", wall::incrementAndGet, new BoardVariant(kind), SMALL);
    there.request("late", COMMAND, new Random(1));
    IntStream.range(0, 20).forEach(i -> here.request("r" + i, COMMAND, new Random(i)));
  }

  /** Gives a memory the node's rows from an index on. */
  private void take(EntityMemory<?, ?> memory, int from) {
    memory.take(
        here.log.rows.stream()
            .skip(from)
            .map(row -> LoggedEvent.of(row, (LogEntry.Event) row.entry()))
            .toList());
  }

  @Test
  void a_write_that_arrived_earlier_does_not_take_the_dot_of_a_deferred_own_event() {
    start(BoardVariant.Kind.ENDS);
    EntityMemory<?, ?> memory = here.live.memory();
    postponed.arrived(write, memory);
    EntityMemory<?, ?> refolded = here.foldAgain();
    here.receive(there, new Random(1));
    take(refolded, 20);
    assertThat(postponed.admit(List.of(write), refolded, false, VersionVector::empty)).hasSize(1);

    here.request("next", COMMAND, new Random(1));
    take(refolded, 21);
    assertThat(postponed.admit(List.of(write), refolded, false, VersionVector::empty)).isEmpty();
    assertThat(postponed.admit(List.of(write), refolded, true, VersionVector::empty)).isEmpty();
  }

  @Test
  void a_command_in_a_session_waits_for_a_long_fold() {
    start(BoardVariant.Kind.ENDS);
    EntityMemory<?, ?> memory = here.foldAgain();
    here.receive(there, new Random(1));
    take(memory, 20);
    EntityMsg.Work inSession =
        new EntityMsg.Run(
            COMMAND, CommandRequest.PLAIN, new CompletableFuture<>(), new WriteProgress(), true);

    assertThat(postponed.admit(List.of(inSession, write), memory, true, VersionVector::empty))
        .containsExactly(write);
  }

  @Test
  void no_write_lacks_a_deferred_event_that_is_below_the_floor() {
    start(BoardVariant.Kind.ENDS);
    EntityMemory<?, ?> memory = here.foldAgain();
    here.receive(there, new Random(1));
    take(memory, 20);

    assertThat(postponed.admit(List.of(write), memory, true, VersionVector::empty)).hasSize(1);
    assertThat(postponed.admit(List.of(write), memory, true, there.log::held)).isEmpty();
  }

  @Test
  void evicted_events_of_a_commuting_model_are_not_confirmed_without_a_late_one_among_them() {
    start(BoardVariant.Kind.COMMUTING);
    EntityMemory<?, ?> memory = here.foldAgain();
    VersionVector stable = here.log.held();
    here.receive(there, new Random(1));
    take(memory, 20);

    memory.advance(
        new Frontier(FoldLimits.END_OF_TIME, stable, VersionVector.empty()), Long.MAX_VALUE, null);
    assertThat(memory.isTentative()).isTrue();
    memory.advance(
        new Frontier(FoldLimits.END_OF_TIME, here.log.held(), VersionVector.empty()),
        Long.MAX_VALUE,
        null);
    assertThat(memory.isTentative()).isFalse();
  }
}
