package dev.converge.node.backup;

import static dev.converge.node.testing.Requests.HTTP;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.internal.Sha256;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.files.DirectoryStore;
import dev.converge.node.files.FileKey;
import dev.converge.node.files.FileStore;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.journal.history.ExportedPage;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup of a node that lacks a file of its peer. */
@Tag("integration")
class CompleteBackupOfFilesTest {
  @TempDir private Path folder;

  @Test
  void aCompleteBackupHasTheFilesOfPeersOrFails() throws Exception {
    byte[] photo = new byte[600_000];
    new Random(1).nextBytes(photo);
    // Nothing references the file, so the first node never copies it.
    FileKey key = new FileKey(new EntityKey("note", "1"), Sha256.hex(photo));
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 2, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(
          new Deployment(
              Deployment.BUILT_IN.offers(),
              node -> node.settings(ConfigFactory.parseString("converge.files.enabled = on"))),
          0,
          1);
      cluster.settle();
      FileStore peer = storeIn(cluster.dataFolder(1));
      peer.put(key, Files.write(folder.resolve("photo"), photo));

      await("a backup with the file")
          .ignoreExceptions()
          .untilAsserted(() -> {
            try (InputStream restored = restoredFiles(cluster).open(key, 0)) {
              assertThat(Sha256.hex(restored.readAllBytes())).isEqualTo(key.hash());
            }
          });

      peer.delete(key);
      peer.put(key, Files.write(folder.resolve("damaged"), new byte[1]));
      await("a backup that fails")
          .untilAsserted(() ->
              assertThatThrownBy(() -> restoredFiles(cluster))
                  .hasMessageContaining("its copy is damaged"));
    }
  }

  private static FileStore storeIn(Path dataDir) {
    return new DirectoryStore(DirectoryStore.defaultDirectory(dataDir));
  }

  private FileStore restoredFiles(ClockedCluster cluster) throws IOException {
    Path target = Files.createTempDirectory(folder, "restored");
    Path backup = target.resolve("backup");
    HttpRequest request = HttpRequest.newBuilder(cluster.uri(0, "/v1/backup")).build();
    assertThat(HTTP.sendAsync(request, BodyHandlers.ofFile(backup)).join().statusCode())
        .isEqualTo(200);
    FileImport files = new FileImport(target);
    BackupContents.visit(
        backup,
        new BackupContents.Visitor() {
          @Override
          public void page(ExportedPage page) {}

          @Override
          public void store(List<StoreRow> rows) {}

          @Override
          public void attachment(FilePiece piece) throws IOException {
            files.add(piece);
          }
        });
    return storeIn(target);
  }
}
