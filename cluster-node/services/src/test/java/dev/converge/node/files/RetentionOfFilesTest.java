package dev.converge.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.internal.Sha256;
import dev.converge.node.config.internal.FileSettings;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** References that the collector does not find in a state. */
class RetentionOfFilesTest {
  private static final EntityKey JOB = new EntityKey("job", "1");
  private static final byte[] PHOTO = "photo".getBytes(UTF_8);
  private static final FileKey KEY = new FileKey(JOB, Sha256.hex(PHOTO));
  private static final Duration KEEP = Duration.ofDays(30);

  @TempDir private Path folder;

  /** A node with one file, which has been unused since day 0. */
  private static final class Node implements Catalog {
    final FileStore store;
    final LocalFiles local;
    final Collector collector;
    boolean isParked;
    long now;

    Node(Path folder) throws IOException {
      FileSettings settings = new FileSettings(true, Optional.empty(), 100, 100, 100, KEEP);
      FileStatistics statistics = new FileStatistics();
      WorkDirectory work = new WorkDirectory(folder.resolve("work"));
      store = new DirectoryStore(folder.resolve("files"));
      local = new LocalFiles(settings, store, work, this, statistics);
      collector = new Collector(store, work, local, this, statistics, KEEP, () -> now);
      local.upload(KEY, PHOTO.length, "ada", 0, PHOTO);
      collector.review(JOB);
    }

    @Override
    public boolean isErased(EntityKey entity) {
      return false;
    }

    @Override
    public Map<String, Long> referenced(EntityKey entity, Set<String> hashes) {
      return Map.of();
    }

    @Override
    public boolean hasUnreadEvents(EntityKey entity) {
      return isParked;
    }

    @Override
    public long finalMillis(EntityKey entity) {
      return now;
    }

    void commit(String event) {
      collector.committed(JOB, event.getBytes(UTF_8));
    }

    boolean hasFileOnDay(int day) throws IOException {
      now = Duration.ofDays(day).toMillis();
      collector.review(JOB);
      return store.size(KEY).isPresent();
    }
  }

  @Test
  void aReferenceThatCameAndWentBetweenReviewsRestartsThePeriod() throws IOException {
    Node node = new Node(folder);
    node.commit("a" + KEY.hash() + "0");
    assertThat(node.hasFileOnDay(31)).isTrue();
    assertThat(node.hasFileOnDay(60)).isTrue();
    assertThat(node.hasFileOnDay(61)).isFalse();
  }

  @Test
  void anEventAboutAnotherFileKeepsThePeriodAndThatFilesUpload() throws IOException {
    Node node = new Node(folder);
    FileKey other = new FileKey(JOB, Sha256.hex("another photo".getBytes(UTF_8)));
    node.local.upload(other, 13, "ada", 0, "another".getBytes(UTF_8));
    node.commit("$file:" + other.hash() + ":13");
    assertThat(node.hasFileOnDay(30)).isFalse();
    assertThat(node.local.upload(other, 13, "ada", 0, new byte[0])).isEqualTo(7);
  }

  @Test
  void thePeriodDoesNotRunWhileEventsCannotBeRead() throws IOException {
    Node node = new Node(folder);
    node.isParked = true;
    assertThat(node.hasFileOnDay(100)).isTrue();
    node.isParked = false;
    assertThat(node.hasFileOnDay(101)).isTrue();
    assertThat(node.hasFileOnDay(131)).isFalse();
  }

  @Test
  void tooManyMentionsAreReportedOnce() {
    Mentions mentions = new Mentions();
    for (int i = 0; i <= Mentions.MAX_FILES; i++) {
      mentions.add(new EntityKey("job", "j" + i), KEY.hash().getBytes(UTF_8));
    }
    assertThat(mentions.take().size()).isEqualTo(Mentions.MAX_FILES);
    assertThat(mentions.takeOverflow()).isTrue();
    assertThat(mentions.takeOverflow()).isFalse();
  }
}
