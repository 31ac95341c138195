package dev.converge.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.internal.Sha256;
import dev.converge.node.config.internal.FileSettings;
import dev.converge.node.files.FileException.Reason;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityUnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads, quotas and deletion on one node, with a fake catalog. */
class LocalFilesTest {
  private static final EntityKey JOB = new EntityKey("job", "../a/b");
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final FileSettings SETTINGS =
      new FileSettings(true, Optional.empty(), 10, 15, 25, Duration.ofDays(30));

  @TempDir private Path folder;
  private final FakeCatalog catalog = new FakeCatalog();
  private long now = 1_000 * DAY;

  private static final class FakeCatalog implements Catalog {
    final Map<String, Long> references = new HashMap<>();
    boolean isErased;
    boolean isAvailable = true;
    long finalMillis;

    @Override
    public boolean isErased(EntityKey entity) {
      return isErased;
    }

    @Override
    public Map<String, Long> referenced(EntityKey entity, Set<String> hashes) {
      if (!isAvailable) {
        throw new EntityUnavailableException("the partition is closed", null);
      }
      return references;
    }

    @Override
    public long finalMillis(EntityKey entity) {
      return finalMillis;
    }
  }

  /** One run of a node. All nodes share the directory {@code files}. */
  private final class Node {
    final FileStatistics statistics = new FileStatistics();
    final FileStore store = new DirectoryStore(folder.resolve("files"));
    final LocalFiles local;
    final Collector collector;
    final Upkeep upkeep;
    Custody custody = Custody.ALL;

    Node(String name) {
      WorkDirectory work = new WorkDirectory(folder.resolve(name));
      Duration keep = SETTINGS.keepUnused();
      List<DirectoryStore> former = List.of(new DirectoryStore(folder.resolve("former")));
      local = new LocalFiles(SETTINGS, store, work, catalog, statistics);
      collector = new Collector(store, work, local, catalog, statistics, keep, () -> now);
      upkeep =
          new Upkeep(
              store, former, () -> custody, work, local, collector, statistics, keep, () -> now);
    }

    long send(String content, String sender, long offset, String piece) throws IOException {
      return local.upload(key(JOB, content), content.length(), sender, offset, bytes(piece));
    }

    FileKey put(EntityKey entity, String content) throws IOException {
      local.upload(key(entity, content), content.length(), "ada", 0, bytes(content));
      return key(entity, content);
    }

    String read(FileKey key, long offset) throws IOException {
      try (InputStream in = store.open(key, offset)) {
        return new String(in.readAllBytes(), UTF_8);
      }
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static FileKey key(EntityKey entity, String content) {
    return new FileKey(entity, Sha256.hex(bytes(content)));
  }

  private static FileException rejection(Reason reason, ThrowingCallable call) {
    return assertThatExceptionOfType(FileException.class)
        .isThrownBy(call)
        .matches(error -> error.reason() == reason, reason.name())
        .actual();
  }

  private List<Path> allFiles() throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      return paths.filter(Files::isRegularFile).toList();
    }
  }

  private void pass(long days, boolean isFinal) {
    now += days * DAY;
    catalog.finalMillis = isFinal ? now : catalog.finalMillis;
  }

  @Test
  void anUploadResumesAfterARestartAndIsInvisibleUntilComplete() throws IOException {
    assertThat(new Node("a").send("abcdef", "ada", 0, "abc")).isEqualTo(3);

    Node node = new Node("a");
    assertThat(node.store.size(key(JOB, "abcdef"))).isEmpty();
    assertThat(node.send("abcdef", "ada", 0, "")).isEqualTo(3);
    assertThat(rejection(Reason.WRONG_OFFSET, () -> node.send("abcdef", "ada", 0, "abc")).offset())
        .isEqualTo(3);
    assertThat(node.send("abcdef", "ada", 3, "def")).isEqualTo(6);
    assertThat(node.send("abcdef", "ada", 3, "def")).as("a repeated last piece").isEqualTo(6);
    assertThat(node.read(key(JOB, "abcdef"), 2)).isEqualTo("cdef");
  }

  @Test
  void anEmptyFileIsStored() throws IOException {
    Node node = new Node("a");
    assertThat(node.store.size(node.put(JOB, ""))).hasValue(0);
  }

  @Test
  void wrongContentIsDiscardedWithoutHarmToAnotherSender() throws IOException {
    Node node = new Node("a");
    node.send("abcdef", "ada", 0, "abc");
    rejection(Reason.WRONG_HASH, () -> node.send("abcdef", "bob", 0, "xxxxxx"));
    rejection(Reason.WRONG_HASH, () -> node.send("abcdef", "bob", 0, "abcdefg"));
    assertThat(node.send("abcdef", "bob", 0, "")).isZero();
    assertThat(node.send("abcdef", "ada", 3, "def")).isEqualTo(6);
    assertThat(node.statistics.usedBytes()).isEqualTo(6);
  }

  @Test
  void limitsRejectAnUploadBeforeItsFirstByteButNotACopyFromAPeer() throws IOException {
    Node node = new Node("a");
    assertThat(rejection(Reason.TOO_LARGE, () -> node.send("a".repeat(11), "ada", 0, "")))
        .hasMessageContaining("converge.files.max-size");
    node.put(JOB, "a".repeat(10));
    assertThat(rejection(Reason.QUOTA_EXCEEDED, () -> node.send("b".repeat(6), "ada", 0, "")))
        .hasMessageContaining("converge.files.entity-quota");
    node.put(new EntityKey("job", "2"), "a".repeat(10));

    Node restarted = new Node("a");
    restarted.upkeep.run();
    EntityKey third = new EntityKey("job", "3");
    assertThat(rejection(Reason.QUOTA_EXCEEDED, () -> restarted.put(third, "cccccc")))
        .hasMessageContaining("converge.files.quota");
    assertThat(restarted.local.copy(key(third, "cccccc"), 6, 0, bytes("cccccc"))).isEqualTo(6);
  }

  @Test
  void anUnusedFileIsKeptForThirtyDaysOfFinalTime() throws IOException {
    Node node = new Node("a");
    FileKey key = node.put(JOB, "photo");
    node.collector.review(JOB);
    pass(29, true);
    node.collector.review(JOB);
    pass(100, false);
    node.collector.review(JOB);
    assertThat(node.store.size(key)).isPresent();

    pass(0, true);
    new Node("a").upkeep.run();
    assertThat(allFiles()).isEmpty();
  }

  @Test
  void aReferenceThatReturnsRestartsThePeriod() throws IOException {
    Node node = new Node("a");
    FileKey key = node.put(JOB, "photo");
    node.collector.review(JOB);
    pass(20, true);
    catalog.references.put(key.hash(), 5L);
    node.collector.review(JOB);
    catalog.references.clear();
    node.collector.review(JOB);
    pass(20, true);
    node.collector.review(JOB);
    assertThat(node.store.size(key)).isPresent();
  }

  @Test
  void nothingIsDeletedWhileTheEntityCannotBeRead() throws IOException {
    Node node = new Node("a");
    FileKey key = node.put(JOB, "photo");
    node.upkeep.run();
    pass(31, true);
    catalog.isAvailable = false;
    node.upkeep.run();
    assertThat(node.store.size(key)).isPresent();
  }

  @Test
  void erasureDeletesCompleteAndPartialFilesAndRejectsMore() throws IOException {
    Node node = new Node("a");
    node.upkeep.run();
    node.put(JOB, "photo");
    node.send("abcdef", "ada", 0, "abc");
    catalog.isErased = true;
    node.upkeep.changed(JOB);
    node.upkeep.run();
    assertThatThrownBy(() -> node.send("abcdef", "ada", 0, "abc"))
        .isInstanceOf(EntityErasedException.class);
    assertThat(allFiles()).isEmpty();
    assertThat(node.statistics.usedBytes()).isZero();
  }

  @Test
  void onlyTheHostOfAnEntityCountsAndDeletesItsFiles() throws IOException {
    new Node("shared").put(JOB, "photo");
    Node worker = new Node("shared");
    worker.upkeep.run();
    assertThat(worker.statistics.usedBytes()).isEqualTo(5);

    worker.custody = Custody.NONE;
    catalog.isErased = true;
    worker.upkeep.changed(JOB);
    worker.upkeep.run();
    assertThat(worker.statistics.usedBytes()).isZero();
    assertThat(worker.store.size(key(JOB, "photo"))).isPresent();

    worker.custody = Custody.ALL;
    worker.upkeep.run();
    assertThat(allFiles()).isEmpty();
  }

  @Test
  void nodesThatShareADirectoryShareOnlyCompleteFiles() throws IOException {
    Node first = new Node("a");
    Node second = new Node("b");
    first.send("abcdef", "ada", 0, "abc");
    assertThat(second.send("abcdef", "ada", 0, "")).isZero();
    FileKey key = second.put(JOB, "abcdef");
    assertThat(first.send("abcdef", "ada", 0, "")).isEqualTo(6);
    assertThat(first.read(key, 0)).isEqualTo("abcdef");
  }

  @Test
  void filesInTheFirstLayoutAreMovedToAConfiguredDirectory() throws IOException {
    String name = Sha256.hex(bytes("job/../a/b"));
    Path entity = folder.resolve("former/v1/" + name.substring(0, 2) + "/" + name);
    Files.createDirectories(entity);
    Files.writeString(entity.resolve("entity"), "job/../a/b");
    Files.writeString(entity.resolve(key(JOB, "photo").hash()), "photo");

    Node node = new Node("a");
    node.upkeep.run();
    assertThat(node.read(key(JOB, "photo"), 0)).isEqualTo("photo");
    assertThat(entity).doesNotExist();
  }
}
