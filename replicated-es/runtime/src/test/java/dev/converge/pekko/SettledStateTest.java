package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.DocumentEvent;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.journal.history.HistoryMark;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of documents that have too few events for a snapshot. */
@Tag("integration")
class SettledStateTest {
  private static final EntityType<Document.Command, DocumentEvent, Document.State> TYPE =
      new DocumentType(
              "doc",
              new DocumentPolicy(
                  DocumentPolicy.Resolver.FIELD_MERGE,
                  DocumentPolicy.OnDeleteUpdate.UPDATE_WINS,
                  DocumentPolicy.OnCreateCreate.MERGE))
          .type();
  private static final String KEY = TYPE.key("d");
  private static final HistoryMark MARK = new HistoryMark(HistoryMark.SETTLED_STATE, 0, "");

  @TempDir Path folder;
  private final LongAdder rowsRead = new LongAdder();
  private TestCluster cluster;

  @BeforeEach
  void open() {
    cluster = new TestCluster(folder);
    cluster.logs = log -> RowCounting.of(log, "entityRows", rowsRead);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Node start(String name) {
    return cluster.start(name, Entities.Settings.DEFAULT, TYPE);
  }

  private Node restart(Node node) {
    node.close();
    Node again = start(node.name);
    cluster.settle();
    rowsRead.reset();
    return again;
  }

  private static void set(Node node, String field, String value) {
    join(
        node.get(TYPE, "d")
            .run(new Document.Command.Patch(Map.of(field, TextNode.valueOf(value)))));
  }

  private static Optional<byte[]> stored(Node node) {
    return node.database.content(KEY, MARK);
  }

  private static Document.State state(Node node) {
    return join(node.get(TYPE, "d").get()).state();
  }

  private Node writer() {
    Node node = start("n1");
    for (int i = 0; i < 40; i++) {
      set(node, "f" + i % 5, "v" + i);
    }
    eventually(() -> {
      cluster.settle();
      state(node);
      assertThat(stored(node)).isPresent();
    });
    return node;
  }

  @Test
  void a_read_after_a_restart_folds_only_the_newer_events() {
    Node node = writer();
    set(node, "f0", "newer");
    Document.State expected = state(node);

    node = restart(node);

    assertThat(state(node)).isEqualTo(expected);
    assertThat(rowsRead.sum()).isOne();
    assertThat(node.database.checkpoints(KEY)).as("nothing allows a compaction").isEmpty();
    assertThat(join(restart(node).get(TYPE, "d").history(0, 100)).events()).hasSize(41);
  }

  @Test
  void a_stored_journal_is_read_from_its_settled_state() throws IOException {
    try (InputStream journal = getClass().getResourceAsStream("/settled-state-1.db.gz")) {
      Files.copy(
          new GZIPInputStream(journal),
          Files.createDirectory(folder.resolve("n1")).resolve("journal.db"));
    }
    Node node = restart(start("n1"));

    assertThat(state(node).values()).hasSize(5).containsEntry("f4", TextNode.valueOf("v39"));
    assertThat(rowsRead.sum()).isZero();
  }

  @Test
  void the_first_read_at_a_peer_stores_it() {
    Node peer = start("n2");
    Document.State expected = state(writer());
    assertThat(state(peer)).isEqualTo(expected);
    eventually(() -> assertThat(stored(peer)).isPresent());

    assertThat(state(restart(peer))).isEqualTo(expected);
    assertThat(rowsRead.sum()).isZero();
  }

  @Test
  void an_event_that_precedes_it_is_folded_in_its_place() {
    try (TestCluster outside = new TestCluster(folder)) {
      Node late = outside.start("n2", TYPE);
      set(late, "f4", "overwritten");
      set(late, "other", "kept");
      Node node = restart(writer());

      cluster.ship(late, node);

      assertThat(state(node).values())
          .containsEntry("f4", TextNode.valueOf("v39"))
          .containsEntry("other", TextNode.valueOf("kept"));
    }
  }

  @Test
  void a_damaged_one_is_replaced_and_an_erased_one_is_gone() {
    Node writer = writer();
    Document.State expected = state(writer);
    join(writer.database.saveMark(KEY, MARK, new byte[] {1, 2, 3}));
    Node node = restart(writer);

    assertThat(state(node)).isEqualTo(expected);
    eventually(() -> assertThat(stored(node).orElseThrow()).hasSizeGreaterThan(3));

    join(node.entities.erase(TYPE, "d", "test", RunOptions.DEFAULT));
    eventually(() -> assertThat(stored(node)).isEmpty());
  }
}
