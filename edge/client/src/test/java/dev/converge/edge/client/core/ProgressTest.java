package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither direction starves the other, no retry runs without back-off, and every read ends. */
class ProgressTest extends DrivenDevice {

  private void connectInOrder() {
    take(new Input.Wake(true));
    take(new Input.Opened(state.link(), true));
    welcome(Set.of(), List.of(), null);
  }

  @ParameterizedTest
  @EnumSource(names = {"NORMAL", "CRITICAL"})
  void changes_arrive_while_the_device_keeps_writing(Priority priority) {
    write("n", priority, 0);
    connect();
    Deque<Frame> open = new ArrayDeque<>(List.of(last(Frame.class)));
    sent.clear();
    for (int trip = 0; trip < 6 && store.state(note("n")) == null; trip++) {
      write("n", priority, 0);
      time += 300;
      if (open.poll() instanceof Frame.Got got) {
        EntityState note = EntityState.shown("note", "n", PLACE, 1, COMMAND);
        hear(new Frame.Changes(got.ask(), List.of(note), PLACE, 0, false));
      } else {
        List<Verdict> verdicts = new ArrayList<>();
        state.queue().open().forEach(write -> verdicts.add(Verdict.applied(write.name(), PLACE)));
        hear(new Frame.Verdicts(state.counter(), verdicts, List.of()));
      }
      open.addAll(sent);
      sent.clear();
    }
    assertThat(store.state(note("n"))).isNotNull();
  }

  @Test
  void states_are_requested_during_a_long_upload_without_pausing_it() {
    writeMany(1_000);
    connect();
    applyAfter(2_000);
    assertThat(sent)
        .hasExactlyElementsOfTypes(
            Frame.Hello.class, Frame.Write.class, Frame.Got.class, Frame.Write.class);
  }

  /** A write stays in memory until its state arrives, so a faster upload would fill the heap. */
  @Test
  void a_long_upload_waits_for_its_states_if_they_arrive_more_slowly() {
    take(new Input.WantAll(new EntityRange("note", "")));
    writeMany(14_000);
    connect();
    Deque<Frame> requests = new ArrayDeque<>(List.of(last(Frame.class)));
    Deque<EntityState> feed = new ArrayDeque<>();
    int longestFeed = 0;
    while (!requests.isEmpty()) {
      sent.clear();
      time += 10;
      Frame request = requests.poll();
      if (request instanceof Frame.Write write) {
        List<WriteName> names = write.items().stream().map(WriteItem::name).toList();
        write.items().forEach(w -> feed.add(EntityState.shown("note", w.id(), PLACE, 1, COMMAND)));
        longestFeed = Math.max(longestFeed, feed.size());
        hear(
            new Frame.Verdicts(
                write.batch(), names.stream().map(n -> Verdict.applied(n, PLACE)).toList(), names));
      } else if (request instanceof Frame.Got got && state.phase() == Phase.SYNCING) {
        List<EntityState> page = feed.stream().limit(200).toList();
        page.forEach(unused -> feed.poll());
        hear(new Frame.Changes(got.ask(), page, PLACE, 0, !feed.isEmpty()));
      }
      requests.addAll(sent);
    }
    assertThat(state.queue().isQuiet()).isTrue();
    assertThat(longestFeed).isBetween(10_000, 10_500);
  }

  @Test
  void writes_go_between_the_pages_of_a_long_download() {
    take(new Input.WantAll(new EntityRange("note", "")));
    connect();
    writeMany(1);
    hear(new Frame.Changes(last(Frame.Got.class).ask(), List.of(), "page", 0, true));
    assertThat(batch()).containsExactly(1L);
    applyAfter(10);
    assertThat(last(Frame.Got.class).from()).isEqualTo("page");
  }

  @Test
  void a_state_on_a_page_with_a_lower_final_time_is_not_final() {
    take(new Input.WantAll(new EntityRange("note", "")));
    connect();
    long ask = last(Frame.Got.class).ask();
    hear(new Frame.Changes(ask, List.of(), PLACE, 500, false));

    EntityState note = EntityState.shown("note", "n", PLACE, 400, COMMAND);
    hear(new Frame.Changes(ask, List.of(note), "page", 300, true));
    assertThat(state.isFinal(note("n"))).isFalse();

    hear(new Frame.Changes(ask, List.of(), PLACE, 400, false));
    assertThat(state.isFinal(note("n"))).isTrue();
  }

  @Test
  void states_are_fetched_although_each_upload_loses_the_connection() {
    writeMany(1);
    for (int i = 0; i < 4; i++) {
      connect();
      take(new Input.Lost(state.link(), "cut", 0));
    }
    connect();
    states();
    assertThat(state.checkpoint()).isEqualTo(PLACE);
    assertThat(batch()).containsExactly(1L);
  }

  @Test
  void small_writes_go_between_the_pieces_of_a_large_one() {
    take(new Input.Command(note("photo"), 1, 150_000));
    write("small", Priority.NORMAL, 0);
    connectInOrder();
    hear(new Frame.Have(last(Frame.Piece.class).ask(), 0, 150_000));
    assertThat(batch()).containsExactly(2L);
    applyAfter(10);
    assertThat(last(Frame.class)).isInstanceOf(Frame.Piece.class);
  }

  @Test
  void a_write_that_a_slow_link_cannot_carry_in_time_goes_in_pieces() {
    take(new Input.Command(note("scan"), 1, 12_000));
    for (int i = 0; i < 2; i++) {
      connectInOrder();
      assertThat(batch()).containsExactly(1L);
      wakeWhenDue();
      assertThat(state.error()).extracting(SyncError::code).isEqualTo("timeout");
    }
    connectInOrder();
    assertThat(last(Frame.class)).isInstanceOf(Frame.Piece.class);
  }

  @Test
  void pieces_that_a_gateway_does_not_keep_are_retried_with_back_off() {
    take(new Input.Command(note("photo"), 1, 150_000));
    connectInOrder();
    for (int i = 0; i < 3; i++) {
      hear(new Frame.Have(last(Frame.Piece.class).ask(), 0, 150_000));
    }
    states();
    assertThat(state.wakeAt()).isEqualTo(time + 1_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"late-batch", "own", "undecided", "renamed"})
  void a_verdict_without_a_delay_is_retried_at_once_and_then_with_back_off(String rule) {
    Function<WriteName, Verdict> verdict =
        name ->
            switch (rule) {
              case "renamed" -> Verdict.renamed(name);
              case "undecided" -> new Verdict(name, Verdict.Is.WAIT, null, rule, null, null, 0);
              default -> Verdict.again(name, rule, "no", 0);
            };
    writeMany(1);
    connectInOrder();
    answer(verdict);
    for (long pause : List.of(1_000L, 2_000L, 4_000L)) {
      answer(verdict);
      states();
      assertThat(state.wakeAt()).isEqualTo(time + pause);
      wakeWhenDue();
    }
  }

  @Test
  void after_a_suspend_the_time_is_learned_before_a_write_is_dated() {
    take(new Input.WantAll(new EntityRange("note", "")));
    connectInOrder();
    states();
    clockError += 20_000;
    writeMany(1);
    wakeWhenDue();
    assertThat(last(Frame.class)).isInstanceOf(Frame.Hello.class);
  }

  @Test
  void a_new_want_is_announced_on_the_open_socket_and_the_old_poll_is_ignored() {
    connectInOrder();
    states();
    long link = state.link();
    long poll = last(Frame.Got.class).ask();
    take(new Input.Want(Set.of(note("n"))));
    wakeWhenDue();
    assertThat(last(Frame.Hello.class).want()).containsExactly(Filter.of("note", "n"));
    welcome(Set.of(), List.of(), null);
    states(EntityState.shown("note", "n", PLACE, 1, COMMAND));
    hear(new Frame.Changes(poll, List.of(), "skips-n", 0, false));
    assertThat(state.link()).isEqualTo(link);
    assertThat(state.checkpoint()).isEqualTo(PLACE);
  }

  @Test
  void the_open_poll_brings_the_state_of_a_write_unless_a_sync_is_requested() {
    take(new Input.WantAll(new EntityRange("note", "")));
    connectInOrder();
    states();
    writeMany(1);
    wakeWhenDue();
    applyAfter(10);
    assertThat(last(Frame.class)).isInstanceOf(Frame.Write.class);
    assertThat(state.phase()).isEqualTo(Phase.IDLE);
    writeMany(1);
    take(new Input.Wake(true));
    applyAfter(10);
    assertThat(last(Frame.Got.class).delay()).isZero();
  }

  @Test
  void a_sync_that_is_requested_after_the_states_were_is_followed_by_another() {
    connect();
    assertThat(state.isCoveredByNextSync()).isFalse();
    take(new Input.Wake(true));
    states();
    assertThat(state.wakeAt()).isEqualTo(time);
    wakeWhenDue();
    states();
    assertThat(state.wakeAt()).isEqualTo(time + 30_000);
  }

  @Test
  void a_write_for_which_whole_messages_are_rejected_is_set_aside_alone() {
    writeMany(8);
    for (int step = 0; step < 200 && state.queue().done().isEmpty(); step++) {
      if (state.phase() == Phase.CONNECTING) {
        take(new Input.Opened(state.link()));
        welcome();
      } else if (state.phase() != Phase.SYNCING) {
        wakeWhenDue();
      } else if (last(Frame.class) instanceof Frame.Got) {
        states();
      } else if (batch().contains(3L)) {
        hear(Frame.Problem.of(Frame.Problem.BAD_FRAME, "not JSON"));
      } else {
        applyAfter(10);
      }
    }
    assertThat(state.queue().done())
        .extracting(Queued::seq, Queued::status, Queued::rule)
        .containsExactly(tuple(3L, Status.ASKED, "bad-frame"));
    assertThat(state.queue().open()).hasSize(7).allMatch(write -> write.place() != null);
  }

  @Test
  void a_long_queue_to_one_entity_names_one_earlier_write_for_each() {
    for (int i = 0; i < 300; i++) {
      write("n", Priority.NORMAL, 0);
    }
    connectInOrder();
    applyAfter(10);
    assertThat(last(Frame.Write.class).items())
        .isNotEmpty()
        .allMatch(
            item -> item.own().equals(List.of(new WriteName("r1", item.name().number() - 1))));
  }

  @Test
  void a_retried_write_is_named_beside_a_later_one_with_a_lower_number() {
    write("n", Priority.NORMAL, 0);
    write("n", Priority.NORMAL, 0);
    connectInOrder();
    answer(name ->
        name.number() == 1 ? Verdict.refused(name, "x", "no") : Verdict.applied(name, PLACE));
    states();
    take(new Input.Again(1));
    wakeWhenDue();
    applyAfter(10);
    states();
    write("n", Priority.NORMAL, 0);
    wakeWhenDue();
    assertThat(last(Frame.Write.class).items().get(0).own()).hasToString("[r1.3, r1.2]");
  }

  @Test
  void a_read_whose_response_is_lost_times_out_although_syncs_succeed() {
    connect();
    states();
    time += 1_000;
    take(new Input.Read(1, note("n"), true, null));
    wakeWhenDue();
    states();
    assertThat(state.asks().size()).isEqualTo(1);
    wakeWhenDue();
    assertThat(state.asks().size()).isZero();
  }

  @Test
  void a_strong_read_is_repeated_if_a_write_in_flight_kept_its_state_out() {
    write("n", Priority.NORMAL, 0);
    connect();
    Frame write = last(Frame.class);
    take(new Input.Read(1, note("n"), true, null));
    Frame answer = new Frame.Answer(1, EntityState.shown("note", "n", PLACE, 1, COMMAND), null);
    hear(answer);
    assertThat(state.asks().size()).isEqualTo(1);
    sent.add(write);
    applyAfter(10);
    states();
    assertThat(sent).filteredOn(Frame.Read.class::isInstance).hasSize(2);
    hear(answer);
    assertThat(state.asks().size()).isZero();
  }
}
