package dev.converge.edge.client.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.client.core.DrivenDevice;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.pekko.SessionToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A device under access rules holds only what its user may read. */
class GroupsTest extends DrivenDevice {
  private static final Set<String> CAN = Set.of(Capabilities.GROUPS, Capabilities.HISTORY);

  private static String token(long position) {
    return SessionToken.of(VersionVector.of(Map.of(ReplicaId.of("node-1"), position))).text();
  }

  private static EntityState noteIn(String id, String... groups) {
    return EntityState.shown("note", id, token(5), 5, COMMAND).withGroups(List.of(groups));
  }

  private static Frame.Access access(String... groups) {
    return new Frame.Access(List.of(groups), "grants");
  }

  private void changes(
      Frame.@Nullable Access access, @Nullable List<Frame.Sum> sums, List<EntityState> items) {
    hear(new Frame.Changes(last(Frame.Got.class).ask(), items, PLACE, 0, false, access, sums));
  }

  private void load(EntityState... notes) {
    take(new Input.WantAll(new EntityRange("note", "team/")));
    take(new Input.Want(Set.of(note("opened"))));
    hello();
    welcome(CAN, List.of(), "ann");
    changes(access("a", "b"), null, List.of(notes));
  }

  private Set<String> held() {
    Set<String> ids = new TreeSet<>();
    store
        .load()
        .entities()
        .forEach((name, known) -> {
          if (known.time() != 0) {
            ids.add(name.id());
          }
        });
    return ids;
  }

  @Test
  void a_lost_group_takes_its_states_also_after_a_restart_and_leaves_the_queue() {
    load(noteIn("team/1", "a"), noteIn("team/2", "a", "b"), noteIn("opened", "a"));
    state = start("r2");
    hello();
    welcome(CAN, List.of(), "ann");
    long ask = last(Frame.Got.class).ask();
    write("team/1", Priority.NORMAL, 0);
    hear(new Frame.Changes(ask, List.of(), PLACE, 0, false, access("b"), null));
    assertThat(held()).containsExactly("team/2");
    assertThat(state.isFetched(note("opened"))).as("loaded and absent").isTrue();
    assertThat(state.error(note("opened"))).isNull();
    assertThat(state.queue().open()).hasSize(1);
  }

  @Test
  void the_next_poll_starts_at_once_after_a_page_with_only_groups_or_sums() {
    load(noteIn("team/1", "a"), noteIn("team/2", "b"));
    long first = last(Frame.Got.class).ask();
    changes(access("b"), null, List.of());
    assertThat(last(Frame.Got.class).ask()).isEqualTo(first + 1);
    changes(access(), List.of(), List.of());
    changes(null, List.of(), List.of());
    assertThat(last(Frame.Got.class).ask()).isEqualTo(first + 3);
    assertThat(last(Frame.Got.class).delay()).isPositive();
  }

  @Test
  void a_poll_that_ends_early_and_empty_is_followed_by_a_sync_after_a_pause() {
    load(noteIn("team/1", "a"));
    int before = sent.size();
    changes(null, null, List.of());
    assertThat(sent).hasSize(before);
    assertThat(state.wakeAt()).isEqualTo(time + Settings.DEFAULT.firstBackoff());
  }

  @Test
  void an_area_is_not_fetched_while_a_new_group_is_listed_also_after_a_restart() {
    load(noteIn("team/1", "a"));
    assertThat(state.isFetched(note("team/3"))).isTrue();
    List<EntityState> page = List.of(noteIn("team/2", "c"));
    hear(
        new Frame.Changes(
            last(Frame.Got.class).ask(), page, PLACE, 0, true, access("a", "c"), null));
    assertThat(state.isFetched(note("team/3"))).isFalse();
    state = start("r2");
    assertThat(state.isFetched(note("team/3"))).isFalse();
    hello();
    welcome(CAN, List.of(), "ann");
    changes(null, null, List.of());
    assertThat(state.isFetched(note("team/3"))).isTrue();
  }

  @Test
  void the_same_state_with_other_groups_replaces_them() {
    load(noteIn("team/1", "a"));
    changes(null, null, List.of(noteIn("team/1", "b")));
    changes(access("b"), null, List.of());
    assertThat(held()).containsExactly("team/1");
  }

  @Test
  void a_departure_counts_only_from_a_gateway_that_has_seen_the_state() {
    load(noteIn("opened", "a"));
    changes(null, null, List.of(EntityState.gone("note", "opened", token(4))));
    assertThat(held()).containsExactly("opened");
    changes(null, null, List.of(EntityState.gone("note", "opened", token(9))));
    assertThat(held()).isEmpty();
    write("opened", Priority.NORMAL, 0);
    assertThat(state.queue().open().get(0).seen()).isEqualTo(SessionToken.EMPTY);
  }

  @Test
  void a_write_carries_the_token_and_is_finished_although_its_author_cannot_read_it() {
    load();
    write("team/new", Priority.NORMAL, 0);
    wakeWhenDue();
    assertThat(last(Frame.Write.class).access()).isEqualTo("grants");
    answer(name -> Verdict.applied(name, token(7)));
    changes(null, null, List.of());
    take(new Input.Wake(true));
    assertThat(last(Frame.Got.class).behind().get(0).ids()).contains("team/new");
    changes(null, null, List.of(EntityState.gone("note", "team/new", token(7))));
    assertThat(state.queue().of(note("team/new"))).noneMatch(Queued::isOnTop);
  }

  @Test
  void suspects_are_named_in_pages_until_all_are_judged() {
    load(
        IntStream.range(1_000, 2_200)
            .mapToObj(i -> noteIn("team/" + i, "a"))
            .toArray(EntityState[]::new));
    take(new Input.Wake(true));
    changes(null, List.of(), List.of());
    assertThat(last(Frame.Got.class).holds().get(0).ids()).hasSize(Frame.Got.MAX_HOLDS);
    assertThat(last(Frame.Got.class).digest()).isNull();
    changes(null, null, List.of(EntityState.gone("note", "team/1000", token(9))));
    assertThat(last(Frame.Got.class).holds().get(0).ids()).hasSize(200);
    changes(null, null, List.of());
    assertThat(state.phase()).isEqualTo(Phase.IDLE);
    assertThat(held()).hasSize(1_199).doesNotContain("team/1000");
  }

  @ParameterizedTest
  @CsvSource({"folder, other, 1", "job, n, 1", "job, other, 2", "note, n, 2"})
  void anAppliedWriteIsResentBeforeTheLaterOnesThatItMayPermit(String type, String id, long first) {
    Set<String> can =
        Set.of(Capabilities.GROUPS, Capabilities.GRANTS, Capabilities.grants("folder"));
    take(new Input.Command(new EntityName(type, id), 1, 128));
    hello();
    welcome(can, List.of(), "ann");
    applyAfter(1);
    write("n", Priority.NORMAL, 0);
    state = start("r2");
    hello();
    welcome(can, List.of(), "ann");
    assertThat(batch()).first().isEqualTo(first);
  }

  @Test
  void a_reset_forgets_the_token_and_the_next_groups_take_the_states_of_lost_ones() {
    load(noteIn("team/1", "a"));
    hear(new Frame.Reset("other", null, false));
    assertThat(store.load().facts().access()).isEqualTo(new Frame.Access(List.of("a", "b"), ""));
    assertThat(held()).containsExactly("team/1");
    take(new Input.Opened(state.link()));
    welcome(CAN, List.of(), "ann");
    changes(access("b"), null, List.of());
    assertThat(held()).isEmpty();
  }

  @TestFactory
  Stream<DynamicTest> vectors() throws IOException {
    return FrameCodec.json(Files.readAllBytes(Path.of("..", "vectors", "groups.json")))
        .valueStream()
        .map(vector -> DynamicTest.dynamicTest(vector.get("name").asText(), () -> check(vector)));
  }

  private void check(JsonNode vector) {
    Map<EntityName, TrackedEntity> entities = new HashMap<>();
    for (JsonNode one : vector.get("held")) {
      TrackedEntity known =
          new TrackedEntity(SessionToken.parse(token(5)), one.get("time").asLong(), false);
      entities.put(name(one), known.withGroups(texts(one.get("groups"))));
    }
    Contents contents =
        new Contents(
            "phone", List.of(), entities, Map.of(), null, 0, 0, ClusterFacts.NONE, Map.of());
    Moment now = new Moment(1, 1, 0);
    SyncStep turn =
        new SyncStep(DeviceState.of(Settings.DEFAULT, state.self(), contents, 0, now), now);
    if (vector.has("access")) {
      Groups.changed(turn, new Frame.Access(texts(vector.get("access")), ""));
    }
    if (vector.has("sums")) {
      List<Filter> want = vector.get("want").valueStream().map(GroupsTest::filter).toList();
      Groups.compare(turn, want, vector.get("sums").valueStream().map(GroupsTest::sum).toList());
    }
    Map<EntityName, List<String>> expected = new HashMap<>();
    vector.get("kept").forEach(one -> expected.put(name(one), texts(one.get("groups"))));
    Map<EntityName, List<String>> kept = new HashMap<>();
    turn.entities.forEach((name, known) -> {
      if (!known.equals(TrackedEntity.ABSENT)) {
        kept.put(name, known.groups());
      }
    });
    assertThat(kept).isEqualTo(expected);
    List<String> suspects = new ArrayList<>();
    turn.connection.suspects().forEach(name -> suspects.add(name.type() + "|" + name.id()));
    assertThat(suspects).isEqualTo(texts(vector.get("suspects")));
  }

  private static EntityName name(JsonNode json) {
    return new EntityName(json.get("t").asText(), json.get("k").asText());
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }

  private static Filter filter(JsonNode json) {
    String type = json.get("type").asText();
    return json.has("ids")
        ? new Filter(type, new TreeSet<>(texts(json.get("ids"))))
        : Filter.all(type, json.get("prefix").asText());
  }

  private static Frame.Sum sum(JsonNode json) {
    return new Frame.Sum(
        json.get("group").asText(), json.get("filter").asInt(), json.get("sum").asLong());
  }

  @Test
  void aHeldWriteThatAnotherGatewayHasAppliedIsSentBeforeLaterOnes() {
    write("a", Priority.NORMAL, 0);
    connect();
    applyAfter(1);
    write("a", Priority.NORMAL, 0);
    state = start("r2");
    connect();
    for (long number : List.of(2L, 1L)) {
      assertThat(batch()).containsExactly(number);
      answer(name -> new Verdict(name, Verdict.Is.WAIT, null, Verdict.HELD, "waits", null, 500));
    }
    states();
    wakeWhenDue();
    assertThat(batch()).containsExactly(1L, 2L);
  }
}
