package dev.converge.replica.entity.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.Board;
import dev.converge.replica.entity.memory.Unsettled;
import dev.converge.replica.replication.ReplicaState.Frontier;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LiveEntityTest {
  private static final Frontier ALL_FINAL =
      new Frontier(new HybridTimestamp(1_000_000, 0), VersionVector.empty(), VersionVector.empty());

  @Test
  void what_an_answer_called_final_is_still_to_be_settled_in_the_history() {
    HistoryNode node = new HistoryNode("n1", () -> 1_000);
    node.run(new Board.Command("x", List.of("y")), null, new Random(1));

    node.live.knows(ALL_FINAL);
    assertThat(node.live.response().isFinal()).isTrue();
    Unsettled waitsFor = Objects.requireNonNull(node.live.unsettled());
    assertThat(waitsFor.isMovedBy(ALL_FINAL)).isTrue();

    node.live.advance(ALL_FINAL, Long.MAX_VALUE, null);
    assertThat(Objects.requireNonNull(node.live.unsettled()).isMovedBy(ALL_FINAL)).isFalse();
    assertThat(node.live.history(0, 10).events()).isNotEmpty().allMatch(Folded::isFinal);
  }

  @Test
  void a_decided_command_changes_nothing_until_it_is_applied() {
    LiveEntity<Board.Command, Board.Event, Board.State> live =
        new HistoryNode("n1", () -> 1_000).live;
    Board.State empty = live.state();
    CommandRequest request = new CommandRequest(new OriginId("r"), null, null);

    live.decider().decide(new Board.Command("x", List.of("dropped")), request);
    PreparedCommand<Board.State, Board.Event> kept =
        live.decider().decide(new Board.Command("x", List.of("one", "two")), request);
    assertThat(live.state()).isEqualTo(empty);
    assertThat(live.version()).isEqualTo(VersionVector.empty());
    assertThat(live.isSpoiled()).isFalse();

    CommandResult<Board.State> result = EventCreator.apply(live, kept);
    assertThat(result.written()).containsExactly(new Dot(live.self(), 1), new Dot(live.self(), 2));
    assertThat(live.history(0, 10).events())
        .extracting(folded -> folded.event().payload().text())
        .containsExactly("one", "two");
    assertThat(live.decider().decide(new Board.Command("x", List.of("one", "two")), request))
        .isInstanceOf(PreparedCommand.Unchanged.class);
  }

  @Test
  void what_follows_a_request_that_two_nodes_took_at_once_is_no_rival_of_either_execution() {
    // Time goes on between two events, as it does where other entities write as well.
    AtomicLong time = new AtomicLong(1_000);
    HistoryNode first = new HistoryNode("n1", () -> time.addAndGet(5));
    HistoryNode second = new HistoryNode("n2", () -> time.addAndGet(1));
    Random random = new Random(1);
    Board.Command command = new Board.Command("x", List.of("one", "two", "three"));
    first.request("r", command, random);
    time.set(1_005);
    second.request("r", command, random);
    time.set(2_000);
    second.request("s", new Board.Command("x", List.of("after")), random);
    for (int i = 0; i < 10; i++) {
      second.receive(first, random);
    }
    List<Folded<Board.Event>> history = second.live.history(0, 10).events();
    assertThat(history).hasSize(7);
    assertThat(history.get(6).event().payload().text()).isEqualTo("after");
    assertThat(history.get(6).concurrentWith()).isEmpty();
  }
}
