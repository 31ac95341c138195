package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchesTest extends DrivenDevice {
  private static final String LATER = "AQEGbm9kZS0xAAI";

  private void queueBatch(String... ids) {
    take(new Input.Batch(Stream.of(ids).map(id -> new Input.Command(note(id), 1, 128)).toList()));
  }

  private void queueBatchOfNewerSchema(String... ids) {
    take(new Input.Batch(Stream.of(ids).map(id -> new Input.Command(note(id), 2, 128)).toList()));
  }

  private void welcomeWithFirstSchema(String... further) {
    Set<String> can = new HashSet<>(Capabilities.GATEWAY);
    can.addAll(List.of(further));
    Map<String, Frame.Versions> types = Map.of("note", new Frame.Versions(1, 1));
    hear(
        new Frame.Welcome(1, "node-1", "s", time, types, List.of(), Limits.DEFAULT, 1L << 40, can));
  }

  private void connectAndWelcome() {
    hello();
    welcome(Set.of(), List.of(), null);
  }

  private static EntityState state(String id, String seen) {
    return EntityState.shown("note", id, seen, 5, Json.object());
  }

  private String seen(String id) {
    return Objects.requireNonNull(state.entities().get(note(id))).seen().text();
  }

  private List<Status> statuses() {
    return store.load().writes().stream().map(Queued::status).toList();
  }

  @Test
  void a_state_that_a_write_blocks_holds_back_its_batch_until_the_writes_pause() {
    take(new Input.WantAll(new EntityRange("note", "")));
    connectAndWelcome();
    states(state("a", PLACE), state("b", PLACE));
    long poll = last(Frame.Got.class).ask();
    write("a", Priority.NORMAL, 0);
    wakeWhenDue();
    List<EntityState> items =
        List.of(state("a", LATER).asTogether(), state("b", LATER).asTogether(), state("c", LATER));

    hear(new Frame.Changes(poll, items, LATER, 0, false));

    assertThat(List.of(seen("a"), seen("b"), seen("c"))).containsExactly(PLACE, PLACE, LATER);
    assertThat(state.isLoaded()).isTrue();
    applyAfter(1);
    Frame.Got again = last(Frame.Got.class);
    assertThat(again.from()).isEqualTo(PLACE);
    write("a", Priority.CRITICAL, 0);
    assertThat(sent).last().isSameAs(again);

    hear(new Frame.Changes(again.ask(), items, LATER, 0, false));

    assertThat(List.of(seen("a"), seen("b"))).containsOnly(LATER);
    assertThat(state.checkpoint()).isEqualTo(LATER);
  }

  @Test
  void a_batch_goes_whole_beyond_a_slow_down_and_again_with_a_part_that_had_no_effect() {
    queueBatch("a", "b", "c");
    write("d", Priority.NORMAL, 0);
    connectAndWelcome();
    hear(new Frame.Slow(1, 2));
    answer(name -> name.number() == 2 ? Verdict.none(name) : Verdict.applied(name, PLACE));
    take(new Input.Lost(state.link(), "cut", 0));
    time += 10;

    connectAndWelcome();

    assertThat(sent).filteredOn(Frame.Write.class::isInstance).hasSize(2);
    assertThat(batch()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void a_write_that_waits_for_an_upgrade_does_not_block_the_states_for_ever() {
    take(new Input.WantAll(new EntityRange("note", "")));
    connectAndWelcome();
    states(state("a", PLACE), state("b", PLACE));
    queueBatchOfNewerSchema("a", "c");
    wakeWhenDue();
    take(new Input.Lost(state.link(), "cut", 0));
    time += 10;
    hello();
    welcomeWithFirstSchema();

    for (int blocked = 0; blocked <= 4; blocked++) {
      assertThat(seen("b")).isEqualTo(PLACE);
      states(state("a", LATER).asTogether(), state("b", LATER).asTogether());
      if (state.phase() != Phase.SYNCING) {
        wakeWhenDue();
      }
    }

    assertThat(List.of(seen("a"), seen("b"))).containsExactly(PLACE, LATER);
    assertThat(state.isLoaded()).isFalse();
  }

  @Test
  void under_access_rules_a_batch_that_waits_for_an_upgrade_holds_up_only_its_entities() {
    queueBatchOfNewerSchema("a", "b");
    write("b", Priority.NORMAL, 0);
    write("c", Priority.NORMAL, 0);
    hello();

    // Writes to a type that grants groups keep their order with all others.
    welcomeWithFirstSchema(Capabilities.GROUPS, Capabilities.GRANTS, Capabilities.grants("note"));

    assertThat(batch()).containsExactly(4L);
  }

  @Test
  void a_rollback_holds_every_part() {
    queueBatch("a", "b");
    connectAndWelcome();
    answer(name -> name.number() == 2 ? Verdict.none(name) : Verdict.applied(name, LATER));

    hear(new Frame.Reset("", PLACE, true));

    assertThat(statuses()).containsExactly(Status.ASKED, Status.ASKED);
  }

  @Test
  void an_erasure_refuses_an_unsent_batch_and_leaves_a_sent_one_to_the_gateway() {
    queueBatch("a", "b");
    connectAndWelcome();
    queueBatch("a", "c");

    hear(
        new Frame.Changes(
            99, List.of(EntityState.erased("note", "a", PLACE, 0, "asked")), PLACE, 0, false));

    assertThat(statuses())
        .containsExactly(Status.SENDING, Status.SENDING, Status.REFUSED, Status.REFUSED);
    take(new Input.Lost(state.link(), "cut", 0));
    connectAndWelcome();
    assertThat(last(Frame.Write.class).items())
        .extracting(WriteItem::command)
        .containsExactly(
            new BatchPart(0, 2, Json.object()).wrapper(), new BatchPart(1, 2, COMMAND).wrapper());
    answer(name -> name.number() == 1 ? Verdict.none(name) : Verdict.applied(name, PLACE));
    assertThat(statuses()).startsWith(Status.SAFE, Status.APPLIED);
  }

  @Test
  void a_part_that_is_refused_for_its_emptied_command_names_the_erasure() {
    queueBatch("a", "b");
    connectAndWelcome();
    hear(
        new Frame.Changes(
            99, List.of(EntityState.erased("note", "a", PLACE, 0, "asked")), PLACE, 0, false));
    take(new Input.Lost(state.link(), "cut", 0));
    connectAndWelcome();

    answer(name -> Verdict.refused(name, name.number() == 1 ? "command" : "batch", "no command"));

    assertThat(statuses()).containsExactly(Status.REFUSED, Status.REFUSED);
    assertThat(store.load().writes()).extracting(Queued::rule).containsExactly("erased", "batch");
  }

  @Test
  void a_batch_that_gets_its_messages_rejected_is_held_whole() {
    queueBatch("a", "b", "c");
    for (int i = 0; i < Settings.DEFAULT.maxTries(); i++) {
      time += 600_000;
      connectAndWelcome();
      if (sent.get(sent.size() - 1) instanceof Frame.Got) {
        states(); // it fetches first after several failed uploads
      }
      assertThat(batch()).containsExactly(1L, 2L, 3L);
      hear(Frame.Problem.of(Frame.Problem.TOO_LARGE, "too many writes"));
    }

    assertThat(statuses()).hasSize(3).containsOnly(Status.ASKED);
  }
}
