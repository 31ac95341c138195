package dev.converge.node.changes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.replica.entity.storage.FastPath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeRouterTest {
  private static final Filter JOBS = Filter.all("job", "");
  private static final String KEY = "job|a";

  private final ChangeRouter router = new ChangeRouter(100, at(1));
  private final Map<VersionVector, CompletableFuture<Optional<JsonNode>>> states = new HashMap<>();
  private final Set<String> woken = new HashSet<>();
  private long position = 1;
  private int reads;

  private static VersionVector at(long lsn) {
    return VersionVector.empty().with(new ReplicaId("a", 1), lsn);
  }

  private CompletableFuture<Optional<JsonNode>> state(VersionVector at) {
    return states.computeIfAbsent(at, first -> new CompletableFuture<>());
  }

  private void setTeam(long lsn, String team) {
    state(at(lsn)).complete(Optional.of(JsonNodeFactory.instance.objectNode().put("team", team)));
  }

  private static Filter ofTeam(String team) {
    return JOBS.where("closed", List.of(NullNode.instance))
        .where("team", List.of(TextNode.valueOf(team)));
  }

  private Subscription subscribe(String name, Filter filter, Set<String> groups, long seen) {
    StateSource source =
        (key, at) -> {
          reads++;
          return state(at);
        };
    Interest interest = new Interest(KeySelection.of(List.of(filter)), List.of(filter), groups);
    Subscription subscription = router.subscribe(interest, source, () -> woken.add(name));
    subscription.start(at(seen));
    return subscription;
  }

  /** Subscribes a hundred teams, of which the first has the entity. */
  private List<Subscription> teams() {
    setTeam(1, "t0");
    return IntStream.range(0, 100)
        .mapToObj(i -> subscribe("t" + i, ofTeam("t" + i), Set.of("g"), 1))
        .toList();
  }

  /** Returns who is woken by a change in the group {@code g}. */
  private Set<String> change(String key, String... regrouped) {
    woken.clear();
    List<Runnable> later = new ArrayList<>();
    router.advance(at(++position), Map.of(key, Set.of("g")), Set.of(regrouped), later);
    later.forEach(Runnable::run);
    return woken;
  }

  private Set<String> assign(String team) {
    setTeam(position + 1, team);
    return change(KEY);
  }

  @Test
  void aDefectInAReadIsCountedAndWakesEverybody() {
    teams();
    long before = FastPath.CONDITION_VALUES.unexpectedFailures();
    state(at(2)).completeExceptionally(new IllegalStateException("a defect"));
    assertThat(change(KEY)).hasSize(100);
    assertThat(FastPath.CONDITION_VALUES.unexpectedFailures()).isEqualTo(before + 1);
  }

  @Test
  void aChangeWakesOnlyTheMembersOfItsGroupsWhoSelectIt() {
    for (String group : List.of("g", "h")) {
      for (String id : List.of("a", "b")) {
        subscribe(group + " id " + id, Filter.of("job", id), Set.of(group), 1);
        subscribe(group + " prefix " + id, Filter.all("job", id), Set.of(group), 1);
      }
    }

    assertThat(change(KEY)).containsOnly("g id a", "g prefix a");
    assertThat(reads).isZero();
  }

  @Test
  void aChangeWakesOnlyTheOldAndTheNewValueAndIsReadOnce() {
    teams();

    assertThat(assign("t0")).containsOnly("t0");
    assertThat(assign("t1")).containsOnly("t0", "t1");
    assertThat(assign("nobody")).containsOnly("t1");
    assertThat(assign("nobody")).isEmpty();
    assertThat(reads).isEqualTo(5);
  }

  @Test
  void aStateThatCannotBeReadWakesAllValuesBeforeAndAfter() {
    teams();
    state(at(2)).completeExceptionally(new IllegalStateException("damaged"));

    assertThat(change(KEY)).hasSize(100);
    assertThat(assign("t1")).hasSize(100);
    assertThat(assign("t1")).containsOnly("t1");
  }

  @Test
  void noCursorPassesAChangeWhoseStateIsStillBeingRead() {
    Subscription next = teams().get(1);
    Subscription plain = subscribe("plain", JOBS, Set.of("g"), 1);
    change(KEY);

    assertThat(plain.after(at(1))).isCompletedWithValue(Optional.of(List.of(KEY)));
    CompletableFuture<Optional<List<String>>> keys = next.after(at(1));
    setTeam(2, "t1");
    assertThat(keys.join()).contains(List.of(KEY));
  }

  @Test
  void valuesAreNotRememberedAcrossAChangeThatNobodyTested() {
    List<Subscription> first = teams();
    assign("t1");
    first.forEach(Subscription::close);
    assertThat(router.hasSubscriptions()).isFalse();
    assign("t2");
    teams();

    assertThat(assign("t3")).containsOnly("t2", "t3");
  }

  @Test
  void conditionsApplyOnlyOnceTheRouterHasWhatTheDeviceSawElsewhere() {
    teams();
    Subscription ahead = subscribe("ahead", ofTeam("elsewhere"), Set.of("g"), 2);
    ahead.after(at(1));

    assertThat(assign("t0")).contains("ahead");
    ahead.after(at(2));
    assertThat(assign("t0")).containsOnly("t0");
  }

  @Test
  void anEntityThatWasSentAheadOfTheRouterIsProposedAgain() {
    Subscription reader = teams().get(7);
    reader.recheck(KEY, at(2));
    assertThat(reader.after(at(1)).join()).contains(List.of());

    assertThat(assign("t0")).containsOnly("t0", "t7");
    assertThat(reader.after(at(1)).join()).contains(List.of(KEY));
  }

  @Test
  void keysStayUntilACursorPassesThemAndAnOlderOneIsThenUnknown() {
    Subscription one = subscribe("one", JOBS, Set.of("g"), 1);
    change(KEY);

    assertThat(one.after(at(1)).join()).contains(List.of(KEY));
    assertThat(one.after(at(1)).join()).contains(List.of(KEY));
    assertThat(one.after(at(2)).join()).contains(List.of());
    assertThat(one.after(at(1)).join()).isEmpty();
  }

  @Test
  void theMembersOfARegroupedGroupHaveToList() {
    Subscription former = subscribe("former", JOBS, Set.of("h"), 1);
    subscribe("other", JOBS, Set.of("i"), 1);

    assertThat(change(KEY, "h")).containsOnly("former");
    assertThat(former.after(at(1)).join()).isEmpty();
    assertThat(former.after(at(2)).join()).contains(List.of());
  }

  @Test
  void aSlowSubscriberLapsesAndCostsNothingUntilItStartsAgain() {
    Subscription slow = subscribe("slow", JOBS, Set.of("g"), 1);
    IntStream.rangeClosed(0, Subscription.MOST_KEYS).forEach(i -> change(KEY + i));
    assertThat(router.hasSubscriptions()).isFalse();

    slow.start(at(1));
    assertThat(slow.after(at(1)).join()).isEmpty();
    IntStream.rangeClosed(0, Subscription.MOST_CHANGES)
        .forEach(i -> assertThat(change(KEY)).containsOnly("slow"));
    assertThat(change(KEY)).isEmpty();
  }

  @Test
  void aUserWithThousandsOfGroupsStillGetsOnlyWhatTheFiltersName() {
    Set<String> groups = new HashSet<>(Set.of("g"));
    IntStream.range(0, 3_000).forEach(i -> groups.add("g" + i));
    List<Filter> filters = List.of(ofTeam("t0"), Filter.all("task", ""));
    Interest interest = new Interest(KeySelection.of(filters), filters, groups);
    assertThat(interest.routes(true)).hasSameSizeAs(groups);
    router.subscribe(interest, (key, at) -> state(at), () -> woken.add("many")).start(at(1));

    assertThat(change(KEY)).containsOnly("many");
    assertThat(change("note|a")).isEmpty();
  }
}
