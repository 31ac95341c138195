package dev.converge.node.changes;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.sync.gateway.SyncCursor;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RecentChangesTest {
  private static final ReplicaId A = new ReplicaId("a", 1);
  private static final ReplicaId B = new ReplicaId("b", 1);
  private static final KeySelection ALL = want("t|x", "t|y", "t|z");

  private final RecentChanges recent =
      new RecentChanges(2, VersionVector.empty().with(A, 10), Runnable::run);

  private static KeySelection want(String... keys) {
    return new KeySelection(new TreeSet<>(Set.of(keys)), new TreeSet<>());
  }

  private static KeySelection many(String... prefixes) {
    return new KeySelection(new TreeSet<>(), new TreeSet<>(Set.of(prefixes)));
  }

  private void row(ReplicaId origin, long lsn, String key) {
    LogEntry entry = new LogEntry.Event(key, new byte[0]);
    recent.committed(List.of(new LogRow(origin, lsn, VersionVector.empty(), entry, 0)));
  }

  private static VersionVector at(long a, long b) {
    return VersionVector.empty().with(A, a).with(B, b);
  }

  private static Optional<TreeSet<String>> keys(String... keys) {
    return Optional.of(new TreeSet<>(Set.of(keys)));
  }

  private Optional<TreeSet<String>> since(VersionVector place, KeySelection want) {
    return recent.since(place, want, "", 10).map(page -> new TreeSet<>(page.keys()));
  }

  private static Subscription subscribe(RecentChanges to, KeySelection want, Runnable signal) {
    List<Filter> filters =
        want.prefixes().stream().map(it -> Filter.all("t", it.substring(2))).toList();
    Subscription subscription =
        to.router()
            .subscribe(
                new Interest(want, filters, Interest.NO_RULES),
                (key, at) -> completedFuture(Optional.empty()),
                signal);
    subscription.start(VersionVector.empty());
    return subscription;
  }

  private static CompletableFuture<Void> next(RecentChanges in, KeySelection want) {
    CompletableFuture<Void> next = new CompletableFuture<>();
    subscribe(in, want, () -> next.complete(null));
    return next;
  }

  @Test
  void imported_rows_make_the_changes_of_a_subscription_unknown() {
    Subscription subscription = subscribe(recent, ALL, () -> {});
    recent.skipTo(at(10, 5));
    assertThat(subscription.after(at(10, 0)).join()).isEmpty();
    assertThat(subscription.after(at(10, 5)).join()).contains(List.of());
    row(A, 20, "t|x");
    assertThat(subscription.after(at(10, 5)).join()).isEmpty();
  }

  @Test
  void imported_rows_wake_all_who_wait_and_make_no_state_count_as_unchanged() {
    CompletableFuture<Void> waiting = next(recent, ALL);
    assertThat(recent.isUnchanged("t|x", at(10, 0))).isTrue();
    recent.skipTo(at(10, 5));
    assertThat(waiting).isDone();
    assertThat(recent.isUnchanged("t|x", at(10, 0))).isFalse();
  }

  @Test
  void a_copy_at_another_worker_wakes_and_lists_as_the_original_does() {
    RecentChanges copy = new RecentChanges(2, at(10, 0), Runnable::run);
    CompletableFuture<Void> anyRow = recent.nextRow(copy.upTo());
    CompletableFuture<Void> x = next(copy, want("t|x"));
    CompletableFuture<Void> z = next(copy, want("t|z"));
    assertThat(anyRow).isNotDone();

    row(A, 11, "t|x");
    row(B, 1, "t|y");
    copy.apply(recent.after(copy.upTo(), 10));

    assertThat(anyRow).isDone();
    assertThat(x).isDone();
    assertThat(z).isNotDone();
    assertThat(copy.upTo()).isEqualTo(at(11, 1));
    assertThat(copy.since(at(11, 0), ALL, "", 10)).contains(new KeyPage(List.of("t|y"), null));
  }

  @Test
  void a_copy_that_has_missed_too_much_takes_no_state_for_unchanged() {
    RecentChanges copy = new RecentChanges(2, at(10, 0), Runnable::run);
    row(A, 11, "t|x");
    row(A, 12, "t|y");

    copy.apply(recent.after(copy.upTo(), 1));

    assertThat(copy.upTo()).isEqualTo(at(12, 0));
    assertThat(copy.isUnchanged("t|z", at(10, 0))).isFalse();
  }

  @Test
  void tells_what_has_changed_behind_a_place() {
    row(A, 11, "t|x");
    row(B, 1, "t|y");
    assertThat(since(at(10, 0), ALL)).isEqualTo(keys("t|x", "t|y"));
    assertThat(since(at(11, 0), ALL)).isEqualTo(keys("t|y"));
    assertThat(since(at(10, 1), want("t|y"))).isEqualTo(keys());
    assertThat(recent.upTo()).isEqualTo(at(11, 1));
  }

  @Test
  void knows_that_it_does_not_know_what_is_long_ago_or_came_without_a_word() {
    assertThat(since(at(9, 0), ALL)).as("before it began").isEmpty();
    row(A, 11, "t|x");
    row(A, 12, "t|y");
    row(A, 13, "t|z");
    assertThat(since(at(10, 0), ALL)).as("the first was dropped").isEmpty();
    assertThat(since(at(11, 0), ALL)).isEqualTo(keys("t|y", "t|z"));
    row(A, 20, "t|x");
    assertThat(since(at(13, 0), ALL)).as("six rows were taken over at once").isEmpty();
    assertThat(since(at(19, 0), ALL)).isEqualTo(keys("t|x"));
  }

  @Test
  void wakes_who_waits_for_an_entity_and_nobody_else() {
    CompletableFuture<Void> x = next(recent, want("t|x", "t|z"));
    CompletableFuture<Void> gone = new CompletableFuture<>();
    subscribe(recent, want("t|x"), () -> gone.complete(null)).close();
    row(A, 11, "t|y");
    assertThat(x).isNotDone();
    row(A, 12, "t|x");
    assertThat(x).isDone();
    assertThat(gone).isNotDone();
  }

  @Test
  void knows_those_among_many_and_wakes_who_waits_for_them() {
    row(A, 11, "t|north/x");
    row(A, 12, "t|south/y");
    assertThat(since(at(10, 0), many("t|north/"))).isEqualTo(keys("t|north/x"));
    assertThat(since(at(10, 0), many("t|"))).isEqualTo(keys("t|north/x", "t|south/y"));
    assertThat(since(at(10, 0), many("t|o", "tt|"))).isEqualTo(keys());
    CompletableFuture<Void> north = next(recent, many("t|north/"));
    CompletableFuture<Void> gone = new CompletableFuture<>();
    subscribe(recent, many("t|north/"), () -> gone.complete(null)).close();
    row(A, 13, "t|south/z");
    assertThat(north).isNotDone();
    assertThat(since(at(11, 0), many("t|"))).as("the first was dropped").isPresent();
    row(A, 14, "t|north/new");
    assertThat(north).isDone();
    assertThat(gone).isNotDone();
  }

  @Test
  void a_checkpoint_is_read_by_every_node() {
    SyncCursor whole = new SyncCursor(SessionToken.of(at(3, 4)), null);
    SyncCursor part =
        new SyncCursor(
            SessionToken.of(at(3, 4)),
            new SyncCursor.Page(SessionToken.of(at(7, 7)), "note|ä.b|c", ""));
    SyncCursor many =
        new SyncCursor(
            SessionToken.of(at(3, 4)),
            new SyncCursor.Page(
                SessionToken.of(at(7, 7)),
                "note|a",
                SyncCursor.fingerprint(new TreeSet<>(Set.of("note|")))));
    for (SyncCursor one : List.of(SyncCursor.START, whole, part, many)) {
      assertThat(SyncCursor.parse(one.text())).isEqualTo(one);
    }
  }
}
