package dev.converge.node.store.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.pekko.NodeClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The values of deleted keys leave the store's file. */
class PurgerTest {
  private static final Writer WRITER = new Writer(ReplicaId.of("n1"), new NodeClock(() -> 1_000));

  @TempDir Path folder;
  private long now;

  /** A store whose saver and purger the test runs by hand. */
  private final class Running implements AutoCloseable {
    final StoreDatabase database = StoreDatabase.open(folder, false);
    final LocalStore store =
        new LocalStore(StoreLimits.DEFAULT, true, new Subscriptions(Runnable::run));
    final Purger purger;

    Running() {
      database.load(store);
      purger = new Purger(store, database, () -> now);
    }

    void add(String key, String element) throws SQLException {
      store.update(
          Key.of(key, StoreType.ORSET),
          (set, w) -> set.add(w.replica(), Element.of(element)),
          WRITER,
          false);
      save();
    }

    void delete(String key) throws SQLException {
      store.remove(key, WRITER, false);
      save();
    }

    void save() throws SQLException {
      for (LocalStore.BucketChanges taken : store.takeChanged()) {
        byte[] delta = BucketCodec.encode(Objects.requireNonNull(taken.unsaved().own()));
        database.write(List.of(new StoreDatabase.Change(taken, List.of(delta), List.of())));
        store.bucket(taken.bucket()).saved(taken.unsaved());
      }
    }

    void purge() {
      purger.run(() -> true);
      purger.run(() -> true);
    }

    @Override
    public void close() {
      database.close();
    }
  }

  private boolean filesHold(String text) throws IOException {
    return Files.readString(folder.resolve("store.db"), StandardCharsets.ISO_8859_1).contains(text)
        || Files.readString(folder.resolve("store.db-wal"), StandardCharsets.ISO_8859_1)
            .contains(text);
  }

  @Test
  void values_go_in_rounds_a_minute_apart_and_other_keys_stay() throws Exception {
    try (Running node = new Running()) {
      for (int i = 0; i < 300; i++) {
        node.add("kept-" + i, "kept");
        node.add("gone-" + i, "first secret");
      }
      node.add("later", "second secret");
      for (int i = 0; i < 300; i++) {
        node.delete("gone-" + i);
      }
      node.purge();
      await().until(() -> !filesHold("first secret"));

      node.delete("later");
      node.purge();
      assertThat(node.database.scrub()).succeedsWithin(Duration.ofMinutes(1));
      assertThat(filesHold("second secret")).isTrue();
      now += 60_000;
      node.purge();
      await().until(() -> !filesHold("second secret"));
    }
    try (Running node = new Running()) {
      assertThat(node.store.keys("", "", 1_000))
          .hasSize(300)
          .allMatch(entry -> entry.key().startsWith("kept-"));
    }
  }

  @Test
  void what_a_previous_process_deleted_goes_after_the_start() throws Exception {
    try (Running node = new Running()) {
      node.add("gone", "secret");
      node.delete("gone");
    }
    try (Running node = new Running()) {
      assertThat(filesHold("secret")).isTrue();
      node.purge();
      await().until(() -> !filesHold("secret"));
    }
  }

  @Test
  void a_start_purges_only_if_the_previous_process_left_something() throws Exception {
    try (Running node = new Running()) {
      node.add("gone", "secret");
      node.purger.finish();
    }
    try (Running node = new Running()) {
      node.purger.run(() -> {
        throw new AssertionError("a round has begun");
      });
      node.delete("gone");
      // Leaves the value in the file, but no trace of the deletion in the rows that are loaded.
      node.database.rewrite(List.of(Buckets.of("gone")));
      node.purger.finish();
    }
    try (Running node = new Running()) {
      assertThat(filesHold("secret")).isTrue();
      node.purge();
      await().until(() -> !filesHold("secret"));
    }
  }
}
