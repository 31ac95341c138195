package dev.converge.node.derived;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexHandoverTest {
  @TempDir private Path root;

  private IndexHandover at(String worker) {
    return new IndexHandover(
        root.resolve("shared"), 3, new DerivedFile(root.resolve(worker), "indexes"));
  }

  private Path file(String worker) {
    return root.resolve(worker).resolve("indexes.db");
  }

  private void write(String worker, String content) throws IOException {
    Files.createDirectories(root.resolve(worker));
    Files.writeString(file(worker), content);
  }

  @Test
  void theNextHostGetsTheFileInPlaceOfItsOwnAndNoLaterHostDoes() throws IOException {
    write("a", "new");
    write("b", "stale");
    write("c", "stale");

    at("a").leave(() -> true);
    at("b").take();
    at("c").take();

    assertThat(file("a")).doesNotExist();
    assertThat(file("b")).hasContent("new");
    assertThat(file("c")).doesNotExist();
  }

  @Test
  void aHostThatLosesItsLeaseDuringTheCopyLeavesNothing() throws IOException {
    write("a", "old");
    Iterator<Boolean> isHost = List.of(true, false).iterator();

    at("a").leave(isHost::next);

    assertThat(file("a")).doesNotExist();
    assertThat(root.resolve("shared/indexes/3")).isEmptyDirectory();
  }

  @Test
  void aFileWhoseLogHasChangesIsNotPassedOn() throws IOException {
    write("a", "incomplete");
    Files.writeString(root.resolve("a/indexes.db-wal"), "the rest");

    at("a").leave(() -> true);
    at("b").take();

    assertThat(root.resolve("a")).isEmptyDirectory();
    assertThat(file("b")).doesNotExist();
  }
}
