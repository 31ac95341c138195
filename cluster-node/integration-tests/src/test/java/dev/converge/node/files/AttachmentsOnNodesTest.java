package dev.converge.node.files;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Requests.HTTP;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.internal.Sha256;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routes of files on three nodes. */
@Tag("integration")
@Tag("any-partitions")
class AttachmentsOnNodesTest {
  private static final int PIECE = 500_000;

  private static final Deployment WITH_FILES =
      new Deployment(
          Deployment.BUILT_IN.offers(),
          node -> node.settings(ConfigFactory.parseString("converge.files.enabled = on")));

  @SuppressWarnings("NullAway.Init")
  private static ClockedCluster cluster;

  /** A file whose content depends only on its size. */
  private record Photo(String entity, int size) {
    byte[] bytes() {
      byte[] bytes = new byte[size];
      new Random(size).nextBytes(bytes);
      return bytes;
    }

    FileKey key() {
      return new FileKey(EntityKey.of(entity), Sha256.hex(bytes()));
    }

    JsonNode patch() {
      return json(
          "{'command':'patch','fields':{'photo':{'$file':'%s','size':%s}}}", key().hash(), size);
    }

    HttpRequest.Builder request(int node) {
      return HttpRequest.newBuilder(
          cluster.uri(node, "/v1/entities/" + entity + "/files/" + key().hash()));
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT);
    cluster.start(WITH_FILES, 0, 1, 2);
  }

  @AfterEach
  void heal() {
    cluster.running().forEach(node -> cluster.node(node).faults().heal());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static HttpResponse<byte[]> send(HttpRequest.Builder request) {
    return HTTP.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
  }

  private static HttpResponse<byte[]> append(int node, Photo photo, int offset, byte[] bytes) {
    return send(
        photo
            .request(node)
            .header("Upload-Offset", Integer.toString(offset))
            .method("PATCH", BodyPublishers.ofByteArray(bytes)));
  }

  private static Photo referenced(String entity, int size) {
    Photo photo = new Photo(entity, size);
    cluster.write(0, entity, photo.patch()).expect(200);
    cluster.replicate();
    return photo;
  }

  private static void upload(int node, Photo photo) {
    for (int offset = 0; offset < photo.size(); offset += PIECE) {
      byte[] piece =
          Arrays.copyOfRange(photo.bytes(), offset, Math.min(photo.size(), offset + PIECE));
      assertThat(append(node, photo, offset, piece).statusCode()).isEqualTo(200);
    }
  }

  private static boolean isSafe(int node, Photo photo) {
    return Json.read(append(node, photo, 0, new byte[0]).body()).required("safe").asBoolean();
  }

  private static boolean isOnDisk(int node, Photo photo) throws IOException {
    Path directory = DirectoryStore.defaultDirectory(cluster.dataFolder(node));
    return new DirectoryStore(directory).size(photo.key()).isPresent();
  }

  /** Looks at the disks, because a download would make a node fetch the file. */
  private static void awaitOnAllDisks(Photo photo, boolean isPresent) {
    for (int node : cluster.running()) {
      await(photo + " at node " + node)
          .until(() -> {
            if (isPresent && isOnDisk(0, photo)) {
              isSafe(0, photo); // as a device does, which repeats an offer that was lost
            }
            return isOnDisk(node, photo) == isPresent;
          });
    }
  }

  private static void assertProblem(HttpResponse<byte[]> response, int status, String name) {
    assertThat(Json.read(response.body()).path("type").asText()).isEqualTo("/problems/" + name);
    assertThat(response.statusCode()).isEqualTo(status);
  }

  @Test
  void anUploadIsCheckedAndServedByEveryNodeAsADownload() {
    assertProblem(
        append(0, new Photo("note/checked", 100), 0, new byte[1]), 409, "file-not-referenced");
    Photo photo = referenced("note/checked", 100);
    assertProblem(append(0, photo, 0, new byte[100]), 422, "wrong-hash");
    assertThat(append(0, photo, 0, Arrays.copyOf(photo.bytes(), 40)).statusCode()).isEqualTo(200);
    assertProblem(append(0, photo, 0, new byte[1]), 409, "wrong-offset");
    await("the answers of all peers")
        .untilAsserted(() -> assertProblem(send(photo.request(1)), 404, "file-missing"));
    HttpRequest.Builder head = photo.request(0).method("HEAD", BodyPublishers.noBody());
    await("the offset")
        .untilAsserted(
            () -> assertThat(send(head).headers().firstValue("Upload-Offset")).hasValue("40"));

    append(0, photo, 40, Arrays.copyOfRange(photo.bytes(), 40, 100));
    await("a majority").until(() -> isSafe(0, photo));
    await("the file at another node")
        .untilAsserted(() -> assertThat(send(photo.request(2)).body()).isEqualTo(photo.bytes()));
    HttpResponse<byte[]> part = send(photo.request(2).header("Range", "bytes=10-19"));
    assertThat(part.statusCode()).isEqualTo(206);
    assertThat(part.body()).isEqualTo(Arrays.copyOfRange(photo.bytes(), 10, 20));
    assertThat(part.headers().firstValue("Content-Range")).hasValue("bytes 10-19/100");
    assertThat(part.headers().firstValue("X-Content-Type-Options")).hasValue("nosniff");
    assertThat(part.headers().firstValue("Content-Disposition")).hasValue("attachment");
    HttpRequest scrape = HttpRequest.newBuilder(cluster.uri(0, "/metrics")).build();
    assertThat(HTTP.sendAsync(scrape, BodyHandlers.ofString()).join().body())
        .containsPattern("converge_files_failures_total\\{.*reason=\"wrong-hash\".*} 1");
  }

  @Test
  void duringANetworkPartitionAFileIsUnavailableAndNotSafe() {
    Photo photo = referenced("note/partitioned", 200);
    cluster.node(0).faults().cut(Set.of(cluster.name(1), cluster.name(2)));
    HttpResponse<byte[]> uploaded = append(0, photo, 0, photo.bytes());
    assertThat(Json.read(uploaded.body()))
        .hasToString("{\"offset\":200,\"size\":200,\"complete\":true,\"safe\":false}");
    assertProblem(send(photo.request(1)), 503, "unavailable");

    heal();
    awaitOnAllDisks(photo, true);
    await("a majority").until(() -> isSafe(0, photo));
  }

  @Test
  void bothSidesOfAnOpenConflictKeepTheirFiles() {
    String entity = "contract/disputed";
    String seen = cluster.write(0, entity, new Photo(entity, 1).patch()).expect(200).context();
    List<Photo> sides = List.of(new Photo(entity, 300), new Photo(entity, 301));
    sides.forEach(side -> cluster.write(0, entity, side.patch(), seen));
    for (Photo side : sides) {
      upload(0, side);
      assertThat(send(side.request(0)).body()).isEqualTo(side.bytes());
    }
  }

  @Test
  void erasureDeletesTheFilesOnAllNodes() {
    Photo photo = referenced("note/erased", 400);
    upload(0, photo);
    awaitOnAllDisks(photo, true);
    cluster.post(1, "/v1/entities/note/erased/erase", json("{'reason':'asked'}"), "").expect(200);
    awaitOnAllDisks(photo, false);
    assertProblem(send(photo.request(0)), 410, "erased");
    assertProblem(append(0, photo, 0, photo.bytes()), 410, "erased");
  }

  @Test
  void onlyFilesWithoutAnyReferenceAreCollected() throws IOException {
    Photo removed = referenced("note/removed", 500);
    Photo deleted = referenced("note/deleted", 501);
    for (Photo photo : List.of(removed, deleted)) {
      upload(0, photo);
      awaitOnAllDisks(photo, true);
    }
    cluster.write(0, deleted.entity(), json("{'command':'delete'}")).expect(200);
    cluster.write(0, removed.entity(), new Photo(removed.entity(), 1).patch()).expect(200);
    for (int node : cluster.running()) {
      WorkDirectory work = new WorkDirectory(cluster.dataFolder(node).resolve("files-work"));
      await("the mark").until(() -> !work.unusedSince(removed.key().entity()).isEmpty());
    }
    assertProblem(send(deleted.request(0)), 404, "file-missing");

    cluster.pass(Duration.ofDays(31));
    await("collection")
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          cluster.pass(Duration.ofHours(2)); // starts a sweep
          return !isOnDisk(0, removed) && !isOnDisk(1, removed) && !isOnDisk(2, removed);
        });
    assertThat(isOnDisk(0, deleted)).isTrue();
  }

  @Test
  void aBackupRestoresTheFilesAndJoiningNodesCopyThem() throws Exception {
    Photo photo = referenced("note/restored", 2_500_000);
    upload(0, photo);
    cluster.backUpAndRestore(0, WITH_FILES);
    for (int node : cluster.running()) {
      await("the file at node " + node).until(() -> isOnDisk(node, photo));
      assertThat(send(photo.request(node)).body()).isEqualTo(photo.bytes());
    }
  }
}
