package dev.converge.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.EntityKey;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.replication.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerFilesTest {
  @TempDir private Path folder;
  private final Map<String, PeerQuestions.Answerer> topics = new HashMap<>();

  private final PeerFiles peers =
      new PeerFiles(
          new PeerQuestions() {
            @Override
            public Set<String> peers() {
              return Set.of("peer");
            }

            @Override
            public CompletionStage<byte[]> ask(
                String peer, String topic, byte[] question, Duration limit) {
              return topics.containsKey(topic)
                  ? topics.get(topic).answer(question)
                  : CompletableFuture.failedFuture(new IllegalStateException("unknown topic"));
            }

            @Override
            public void answer(String topic, Answerer answerer) {
              topics.put(topic, answerer);
            }
          });

  private void put(FileStore store, String id, String digit) throws IOException {
    Path content = Files.writeString(folder.resolve("content"), digit);
    store.put(new FileKey(new EntityKey("job", id), digit.repeat(64)), content);
  }

  @Test
  void onlyShardsInWhichThePeerHasOtherFilesNeedAList() throws Exception {
    FileStore here = new DirectoryStore(folder.resolve("here"));
    FileStore there = new DirectoryStore(folder.resolve("there"));
    peers.serve(there, Runnable::run, key -> {});
    for (FileStore store : List.of(here, there)) {
      put(store, "same", "a");
      put(store, "same", "b");
      put(store, "more", "a");
    }
    put(here, "only-here", "a");
    assertThat(peers.differingShards("peer", here)).isEmpty();

    put(there, "more", "b");
    put(there, "only-there", "a");
    assertThat(peers.differingShards("peer", here))
        .flatMap(there::entities)
        .containsExactlyInAnyOrder(
            new EntityKey("job", "more"), new EntityKey("job", "only-there"));
  }

  @Test
  void aPeerThatIsLostDuringTheComparisonIsNotListed() {
    topics.put(
        "files-shards-1", _ -> CompletableFuture.failedFuture(PeerException.interrupted("peer")));

    assertThatThrownBy(() -> peers.differingShards("peer", new DirectoryStore(folder)))
        .hasMessage("peer is unreachable or has restarted");
  }

  @Test
  void allShardsNeedAListIfThePeerSendsNoDigests() throws Exception {
    assertThat(peers.differingShards("peer", new DirectoryStore(folder))).hasSize(FileStore.SHARDS);
  }
}
