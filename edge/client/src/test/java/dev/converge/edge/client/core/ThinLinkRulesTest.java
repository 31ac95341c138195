package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.StatePatch;
import dev.converge.node.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The machine's choices of what to send, how much and when. */
class ThinLinkRulesTest extends DrivenDevice {
  @Test
  void an_urgent_write_goes_first_and_takes_along_what_it_depends_on() {
    write("log", Priority.LOW, 0);
    write("other", Priority.NORMAL, 0);
    write("customer", Priority.LOW, 0);
    write("order", Priority.LOW, 0);
    write("order", Priority.CRITICAL, 3);
    write("order", Priority.LOW, 0);
    connect();
    for (List<Long> expected :
        List.of(List.of(4L, 3L), List.of(5L), List.of(2L), List.of(1L, 6L))) {
      assertThat(batch()).isEqualTo(expected);
      applyAfter(10);
    }
  }

  @Test
  void a_restricted_device_sends_only_critical_writes_and_what_they_depend_on() {
    take(new Input.CriticalOnly(true));
    take(new Input.Network(NetworkQuality.POOR));
    write("log", Priority.HIGH, 0);
    write("customer", Priority.LOW, 0);
    write("order", Priority.LOW, 0);
    write("order", Priority.CRITICAL, 2);
    write("order", Priority.NORMAL, 0);
    connect();
    for (List<Long> expected : List.of(List.of(3L, 2L), List.of(4L))) {
      assertThat(batch()).isEqualTo(expected);
      applyAfter(10);
    }
    states();
    assertThat(state.phase()).isEqualTo(Phase.IDLE);
    assertThat(state.wakeAt()).as("the waiting writes cause no sync").isGreaterThan(time + 5_000);

    take(new Input.CriticalOnly(false));
    time = state.wakeAt();
    take(new Input.Wake(false));
    assertThat(batch()).containsExactly(1L);
  }

  @Test
  void writes_are_refused_with_the_one_that_they_need() {
    write("customer", Priority.NORMAL, 0);
    write("order", Priority.NORMAL, 1);
    write("bill", Priority.NORMAL, 2);
    connect();
    assertThat(batch()).containsExactly(1L);
    answer(name -> Verdict.refused(name, "command", "no"));
    assertThat(state.queue().done())
        .extracting(Queued::rule)
        .containsExactly("command", "needs", "needs");
  }

  @Test
  void batches_grow_on_a_quick_link_and_shrink_on_a_slow_or_broken_one() {
    writeMany(1_000);
    connect();
    assertThat(batch()).hasSize(64);
    applyAfter(500);
    assertThat(batch()).hasSize(128);
    applyAfter(2_000);
    assertThat(batch()).hasSize(128);
    applyAfter(4_000);
    assertThat(batch()).hasSize(64);
    take(new Input.Lost(state.link(), "cut", 0));
    connect();
    assertThat(batch()).hasSize(32);
    take(new Input.Network(NetworkQuality.LIMITED));
    applyAfter(10);
    applyAfter(10);
    assertThat(batch()).hasSize(50);
    take(new Input.Network(NetworkQuality.POOR));
    applyAfter(10);
    assertThat(batch()).hasSize(10);
  }

  @Test
  void a_busy_gateway_gets_its_pause_and_states_come_meanwhile() {
    writeMany(100);
    connect();
    hear(new Frame.Slow(7_000, 3));
    applyAfter(0);
    assertThat(last(Frame.Got.class).room()).isPositive();
    states();
    assertThat(state.wakeAt()).isEqualTo(time + 7_000);
    time += 7_000;
    take(new Input.Wake(false));
    assertThat(batch()).hasSize(3);
  }

  @Test
  void an_answer_that_is_still_arriving_is_not_given_up() {
    connect();
    time += 9_000;
    take(new Input.Progress(state.link()));
    time += 9_000;
    take(new Input.Wake(false));
    assertThat(state.phase()).isEqualTo(Phase.SYNCING);
  }

  @Test
  void a_patch_without_its_base_is_replaced_by_the_whole_state_at_once() {
    take(new Input.WantAll(new EntityRange("note", "")));
    connect();
    states(
        new EntityState(
            "note",
            "n",
            PLACE,
            1,
            null,
            0,
            null,
            null,
            new StatePatch("AQA", Json.array()),
            false));
    assertThat(store.state(note("n"))).isNull();
    assertThat(last(Frame.Got.class).behind()).containsExactly(Filter.of("note", "n"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_sync_ends_if_an_undecided_write_blocks_its_states(boolean hasMorePages) {
    take(new Input.WantAll(new EntityRange("note", "")));
    write("n", Priority.NORMAL, 0);
    connect();
    answer(name -> new Verdict(name, Verdict.Is.WAIT, null, Verdict.UNDECIDED, "waits", null, 500));
    StatePatch patch = new StatePatch("AQA", Json.array());
    List<EntityState> page =
        List.of(
            new EntityState(
                "note", "n", PLACE, 1, COMMAND, 0, null, null, null, false, null, List.of(), true),
            new EntityState("note", "other", PLACE, 1, null, 0, null, null, patch, false));
    for (int i = 0; i < 2; i++) {
      hear(new Frame.Changes(last(Frame.Got.class).ask(), page, PLACE, 0, hasMorePages));
    }
    assertThat(results).hasSize(1);
    wakeWhenDue();
    assertThat(batch()).containsExactly(1L);
  }

  @Test
  void an_entity_that_the_session_did_not_know_of_is_fetched_again_in_the_next() {
    hello();
    take(new Input.Want(Set.of(note("n"))));
    welcome();
    states(EntityState.shown("note", "n", PLACE, 1, COMMAND));
    connect();
    assertThat(last(Frame.Got.class).behind()).containsExactly(Filter.of("note", "n"));
  }

  @Test
  void more_entities_than_a_message_can_name_are_all_asked_for() {
    Set<EntityName> names = new HashSet<>();
    for (int i = 0; i <= Filter.MAX_IDS; i++) {
      names.add(note("north/" + i));
    }
    take(new Input.Want(names));
    hello();
    assertThat(last(Frame.Hello.class).want()).containsExactly(Filter.all("note", "north/"));
    welcome();
    for (int i = 0; i < 100 && state.phase() == Phase.SYNCING; i++) {
      last(Frame.Got.class)
          .behind()
          .forEach(filter -> filter.ids().forEach(id -> names.remove(note(id))));
      states();
    }
    assertThat(names).isEmpty();
    assertThat(state.phase()).isEqualTo(Phase.IDLE);
    assertThat(FrameCodec.read(FrameCodec.write(sent), Limits.DEFAULT)).hasSameSizeAs(sent);
  }

  @Test
  void a_write_that_may_have_been_sent_neither_grows_nor_counts_beside_its_grown_form() {
    Handling merging = new Handling(Priority.NORMAL, true, 0);
    take(new Input.Command(note("n"), 1, 10, merging));
    assertThat(state.coalescible(note("n"), merging)).isNotNull();
    connect();
    assertThat(state.coalescible(note("n"), merging)).isNull();
    state = start("r2");
    connect();
    answer(Verdict::renamed);
    assertThat(state.queue().open()).isEmpty();
  }
}
