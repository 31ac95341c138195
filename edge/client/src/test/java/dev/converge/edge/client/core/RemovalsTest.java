package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Entities that leave a device: by its own wish, by a denial, or by a restore of the cluster. */
class RemovalsTest extends DrivenDevice {
  private static final WriteName FIRST = new WriteName("r1", 1);

  private void writeSafely(String id) {
    write(id, Priority.NORMAL, 0);
    connect();
    applyAfter(10);
    hear(new Frame.Verdicts(0, List.of(), List.of(FIRST)));
    states(EntityState.shown("note", id, PLACE, 1, COMMAND));
  }

  @Test
  void an_entity_leaves_although_it_has_a_pending_write_which_is_still_sent() {
    write("n", Priority.NORMAL, 0);
    take(new Input.Leave(Set.of(note("n"))));
    state = start("r2");
    hello();
    assertThat(last(Frame.Hello.class).want()).isEmpty();
    welcome();
    applyAfter(10);
    hear(new Frame.Verdicts(0, List.of(), List.of(FIRST)));
    states(EntityState.shown("note", "n", PLACE, 1, COMMAND));
    assertThat(store.state(note("n"))).isNull();
    assertThat(state.queue().isQuiet()).isTrue();
  }

  @Test
  void leaving_a_prefix_releases_what_was_opened_by_id() {
    writeSafely("team/1");
    take(new Input.LeaveAll(new EntityRange("note", "team/")));
    assertThat(store.load().entities()).isEmpty();
  }

  @Test
  void a_prefix_is_listed_again_if_access_returns_before_a_checkpoint_has_the_denial() {
    take(new Input.WantAll(new EntityRange("note", "team/")));
    writeSafely("team/1");
    state = start("r2");
    hello();
    welcome(Set.of(), List.of(Filter.all("note", "team/")), null);
    assertThat(store.state(note("team/1"))).isNull();
    state = start("r3");
    connect();
    assertThat(last(Frame.Got.class).behind()).containsExactly(Filter.all("note", "team/"));
  }

  @Test
  void an_unavailable_entity_keeps_its_state_and_is_requested_in_the_next_sync() {
    writeSafely("n");
    take(new Input.Wake(true));
    states(EntityState.failed("note", "n", Frame.Problem.of("unavailable", "damaged")));
    assertThat(state.phase()).isEqualTo(Phase.IDLE);
    assertThat(store.state(note("n"))).isNotNull();
    assertThat(state.setAside())
        .containsExactly(new SetAside("note", "n", false, new SyncError("unavailable", "damaged")));
    wakeWhenDue();
    assertThat(last(Frame.Got.class).behind()).containsExactly(Filter.of("note", "n"));
    states(EntityState.shown("note", "n", PLACE, 1, COMMAND));
    assertThat(state.setAside()).isEmpty();
  }

  @Test
  void a_second_reset_in_a_row_backs_off() {
    hello();
    hear(new Frame.Reset("h1", "AQA", false));
    take(new Input.Opened(state.link()));
    hear(new Frame.Reset("h2", "AQA", false));
    assertThat(state.phase()).isEqualTo(Phase.OFFLINE);
    assertThat(state.error()).extracting(SyncError::code).isEqualTo("reset");
  }

  @Test
  void an_id_that_an_earlier_release_stored_and_no_node_accepts_is_not_requested() {
    take(new Input.Want(Set.of(note(""), note("x".repeat(513)), note("n"))));
    hello();
    assertThat(last(Frame.Hello.class).want()).containsExactly(Filter.of("note", "n"));
  }
}
