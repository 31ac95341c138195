package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.checkpoint;
import static dev.converge.pekko.Deploys.compact;
import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.pay;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.EntityTroubleTest.Counter;
import dev.converge.pekko.FinalFeed.Page;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.Notes.Append;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The feed across compactions, rolling deploys and failing entities. */
class FeedOverTimeTest {
  private static final EntityType<Paid, Paid, Balance> LEDGER = Deploys.balance("ledger", 1);

  @TempDir Path folder;
  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static void note(Node node, String id) {
    join(node.get(Notes.TYPE, id).run(new Append("text")));
  }

  /** Reads a page from a cursor that has been stored as text. */
  private static Page page(Node node, FeedCursor from, int limit) {
    return join(node.entities.feed().page(FeedCursor.parse(from.text()), limit));
  }

  private static Result read(Node node, FeedCursor from, Predicate<EntityKey> wanted) {
    return join(node.entities.feed().read(from, 100, wanted));
  }

  private static List<String> ids(Page page) {
    return page.events().stream().map(one -> one.event().id()).toList();
  }

  @Test
  void a_reader_from_the_oldest_event_passes_the_holes_at_any_node_and_later_holes_are_an_error() {
    Node n1 = cluster.start("n1", Notes.TYPE, LEDGER);
    Node n2 = cluster.start("n2", Notes.TYPE, LEDGER);
    List<String> notes = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      notes.add("note " + i);
      note(n1, "note " + i);
    }
    pay(n1, LEDGER, 20);
    checkpoint(cluster, n1, LEDGER, 20);
    assertThat(compact(n1)).isEqualTo(20);
    pay(n1, LEDGER, 20);
    checkpoint(cluster, n2, LEDGER, 40);
    assertThat(compact(n2)).as("the nodes compact at different places").isEqualTo(40);

    assertThatThrownBy(() -> page(n1, FeedCursor.START, 10))
        .hasCauseInstanceOf(FeedGoneException.class)
        .hasMessageContainingAll("'states'", "'oldest'");
    Page page = page(n1, FeedCursor.OLDEST, 10);
    assertThat(page.truncated()).isTrue();
    List<String> read = new ArrayList<>(ids(page));
    for (int i = 0; !page.atEnd(); i++) {
      page = page(i % 2 == 0 ? n2 : n1, page.next(), 10);
      read.addAll(ids(page));
    }
    assertThat(read).filteredOn(id -> !id.equals(ID)).isEqualTo(notes);
    assertThat(n2.entities.ids(LEDGER, "", "", 10)).containsExactly(ID);
    assertThat(Deploys.state(n2, LEDGER).cents()).isEqualTo(40);
    FeedCursor end = page(n2, page.next(), 10).next();
    assertThat(page(n2, end, 10).truncated()).isFalse();

    pay(n1, LEDGER, 20);
    checkpoint(cluster, n2, LEDGER, 60);
    assertThat(compact(n2)).isEqualTo(20);
    assertThatThrownBy(() -> page(n2, end, 10)).hasCauseInstanceOf(FeedGoneException.class);
  }

  @Test
  void an_event_that_a_checkpoint_covers_is_not_skipped_silently() {
    Node node = cluster.start("n1", LEDGER);
    pay(node, LEDGER, 5);
    cluster.settle();
    FeedCursor cursor = page(node, FeedCursor.START, 10).next();
    HybridTimestamp keepFrom = node.clock.now();
    pay(node, LEDGER, 10);
    checkpoint(cluster, node, LEDGER, 15);
    VersionVector all = node.database.held();
    Retention retention = new Retention(node.clock.now(), all, all, keepFrom);
    assertThat(node.database.compact(retention, (key, base) -> true, null, "", 9).rows())
        .isEqualTo(5);

    // Compaction without housekeeping's rule, as in 5a07fdc5: the ten rows are kept, but nothing
    // before them from which their outcomes could be folded.
    assertThatThrownBy(() -> page(node, cursor, 20)).hasCauseInstanceOf(FeedGoneException.class);
    Result result = read(node, cursor, entity -> true);
    assertThat(result.unreadable()).hasSize(10).allMatch(one -> one.reason().contains("compacted"));
    assertThat(result.page().atEnd()).isTrue();
    Result remaining = read(node, FeedCursor.OLDEST, entity -> true);
    assertThat(remaining.page().truncated()).isTrue();
    assertThat(remaining.unreadable()).isEmpty();
  }

  @Test
  void the_feed_waits_for_a_type_that_only_another_node_has() {
    Node n1 = cluster.start("n1", Notes.TYPE, LEDGER);
    Node n2 = cluster.start("n2", Notes.TYPE);
    note(n1, "before");
    pay(n1, LEDGER, 1);
    note(n1, "after");
    cluster.settle();
    Page first = page(n2, FeedCursor.START, 10);
    assertThat(ids(first)).containsExactly("before");
    assertThat(ids(page(n1, first.next(), 10))).containsExactly(ID, "after");
    Result waiting = read(n2, first.next(), entity -> entity.type().equals("ledger"));
    assertThat(waiting.blocked()).contains("'ledger'");
    assertThat(waiting.page().next()).isEqualTo(first.next());
    assertThat(ids(read(n2, FeedCursor.START, entity -> entity.type().equals("notes")).page()))
        .containsExactly("before", "after");

    // A type that every node has dropped would block the feed for ever.
    deploy(cluster, n1, Notes.TYPE);
    Result rest = read(n2, first.next(), entity -> true);
    assertThat(ids(rest.page())).containsExactly("after");
    assertThat(rest.unreadable()).singleElement().matches(one -> one.entity().id().equals(ID));
  }

  @Test
  void the_feed_waits_for_an_event_of_newer_code() {
    var upgraded = Counter.type(2);
    Node n1 = cluster.start("n1", Notes.TYPE, upgraded);
    Node n2 = cluster.start("n2", Notes.TYPE, Counter.type(1));
    join(n1.get(upgraded, "newer").run(1));
    note(n1, "after");
    cluster.settle();
    Page first = page(n2, FeedCursor.START, 10);
    assertThat(ids(first)).isEmpty();
    assertThat(ids(page(n1, first.next(), 10))).containsExactly("newer", "after");
  }

  @Test
  void an_entity_that_cannot_be_folded_is_reported_and_does_not_stop_the_reader() {
    Node n1 = cluster.start("n1", Notes.TYPE, Fragile.CORRECTED);
    Node n2 = cluster.start("n2", Notes.TYPE, Fragile.TYPE);
    note(n1, "before");
    join(n1.get(Fragile.CORRECTED, "merged").run("onEvent:stack"));
    join(n1.get(Fragile.CORRECTED, "rejected").run("decode:runtime"));
    join(n1.get(Fragile.CORRECTED, "factory:linkage").run("word"));
    note(n1, "after");
    cluster.settle();

    // A page cannot report it, so it ends before the entity, and the next one fails.
    Page first = page(n2, FeedCursor.START, 10);
    assertThat(ids(first)).containsExactly("before");
    assertThat(first.atEnd()).isFalse();
    assertThatThrownBy(() -> page(n2, first.next(), 10)).hasCauseInstanceOf(FoldException.class);

    Result result = read(n2, FeedCursor.START, entity -> true);
    assertThat(ids(result.page())).containsExactly("before", "after");
    assertThat(result.unreadable())
        .extracting(one -> one.entity().id())
        .containsExactly("merged", "rejected", "factory:linkage");
    assertThat(result.unreadable().get(0).reason()).contains("StackOverflowError");
    Result notes = read(n2, FeedCursor.START, entity -> entity.type().equals("notes"));
    assertThat(ids(notes.page())).containsExactly("before", "after");
    assertThat(notes.unreadable()).isEmpty();
  }
}
