package dev.converge.projection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalFeed.FeedErasure;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FinalFeed.Page;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.FinalFeed.ResultWithStates;
import dev.converge.pekko.FinalFeed.Unreadable;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChangePageTest {
  private static final ReplicaId NODE = ReplicaId.of("node-1");
  private static final EntityKey NOTE = new EntityKey("note", "a");

  private static HybridTimestamp time(int n) {
    return new HybridTimestamp(n, 0);
  }

  private static FeedCursor cursor(int n) {
    return new FeedCursor(new FeedPlace(time(n), NODE, n), VersionVector.empty());
  }

  private static FeedEvent event(int n, Decision<String> decision, @Nullable Dot duplicateOf) {
    ReplicatedEvent<String> event =
        ReplicatedEvent.of(
            new Dot(NODE, n),
            time(n),
            CausalContext.empty(),
            1,
            null,
            EventFields.NONE,
            "event " + n,
            new byte[0]);
    Folded<String> outcome = new Folded<>(event, decision, List.of(), duplicateOf, true);
    return new FeedEvent(cursor(n), new FinalEvent<>(NOTE.type(), NOTE.id(), outcome));
  }

  private static Change<String, String> applied(int n, String event) {
    return new Change.Event<>(
        cursor(n).text(), "a", event, "after " + n, new Dot(NODE, n), time(n));
  }

  private static ChangePage<String, String> page(
      List<FeedEvent> events, List<FeedErasure> erasures, List<Unreadable> unreadable, int next) {
    List<Object> states =
        events.stream().<Object>map(one -> "after " + one.event().dot().sequence()).toList();
    Result result =
        new Result(new Page(events, erasures, cursor(next), true, false), unreadable, null);
    return ChangePage.ofEvents(cursor(1).text(), new ResultWithStates(result, states));
  }

  @Test
  void onlyEventsWithAnEffectAndErasuresAreDeliveredInTheOrderOfTheFeed() {
    Erasure erasure = new Erasure(new Dot(NODE, 1), time(4), "on request");
    List<FeedEvent> events =
        List.of(
            event(2, Decision.apply(), null),
            event(3, Decision.discard("lost"), null),
            event(5, Decision.replace("merged", "both count"), null),
            event(6, Decision.apply(), new Dot(NODE, 2)));
    FeedErasure erased = new FeedErasure(cursor(4), 2, new EntityKey("note", "b"), erasure);

    assertThat(page(events, List.of(erased), List.of(), 6).changes())
        .isEqualTo(
            List.<Change<String, String>>of(
                applied(2, "event 2"),
                new Change.Erased<String, String>(cursor(4).text(), "b", erasure),
                applied(5, "merged"),
                new Change.Progress<String, String>(cursor(6).text())));
  }

  @Test
  void anIdleFeedStoresNoOffset() {
    assertThat(page(List.of(), List.of(), List.of(), 1).changes()).isEmpty();
  }

  @Test
  void aPageEndsBeforeAnUnreadableEventAndStoresNoOffsetBeyondIt() {
    ChangePage<String, String> page =
        page(
            List.of(event(2, Decision.apply(), null), event(4, Decision.apply(), null)),
            List.of(),
            List.of(new Unreadable(cursor(3), NOTE, new Dot(NODE, 3), "onEvent threw")),
            4);

    assertThat(page.changes()).isEqualTo(List.of(applied(2, "event 2")));
    assertThat(page.failure()).contains("note/a", "onEvent threw");
  }

  @Test
  void aPageEndsBeforeAnUnreadableFirstState() {
    VersionVector none = VersionVector.empty();
    List<FirstStates.Entry> entries =
        List.of(
            new FirstStates.Entry("s1.a", NOTE, time(1), none, "text", null),
            new FirstStates.Entry(
                "s1.b", new EntityKey("note", "b"), time(1), none, null, "threw"));
    ChangePage<String, String> page =
        ChangePage.ofStates("states", new FirstStates(entries, cursor(1).text(), false, null));

    assertThat(page.changes()).extracting(change -> change.offset()).containsExactly("s1.a");
    assertThat(page.failure()).contains("note/b", "threw");
  }
}
