package dev.converge.node.region;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.EventFields;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.RuledNode;
import dev.converge.node.access.RuledRegion;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.wire.LogEntry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user creates an entity whose only event is a discarded attempt, through another worker. */
@Tag("integration")
class DiscardedAttemptsInRegionTest {
  private static final String JOBS = "/v1/entities/job";
  private static final String CREATE = "{\"command\": \"patch\", \"fields\": {\"team\": \"t\"}}";

  @TempDir Path folder;

  @Test
  void theRuleForCreationAppliesAndNoListHasTheEntityBefore() throws Exception {
    try (RuledRegion eu = new RuledRegion(folder, "eu")) {
      eu.workers.settings("converge.documents.job.resolver = linearizable");
      eu.workers.start(1, 2).awaitBalanced();
      int partition = eu.partitionAt(2);
      String applied = eu.workers.idIn(partition, "applied-");
      String discarded = eu.workers.idIn(partition, "discarded-");
      eu.invite("ann", "t", partition);
      eu.assign(applied, "t");
      copyAsDiscarded(eu, applied, discarded);
      String ann = eu.tokenOf("ann");

      for (String token : List.of(ann, RuledNode.OPERATOR)) {
        await("the list")
            .untilAsserted(
                () -> assertThat(eu.send(1, token, "GET", JOBS, "").body()).contains(applied));
        assertThat(eu.send(1, token, "GET", JOBS, "").body()).doesNotContain(discarded);
      }
      assertThat(eu.send(1, RuledNode.OPERATOR, "GET", JOBS + "/" + discarded, "").body())
          .contains("\"version\":{}");
      for (int status : new int[] {200, 412}) {
        var response =
            eu.send(1, ann, "POST", JOBS + "/" + discarded, CREATE, "If-None-Match", "*");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
      }
      assertThat(eu.send(1, RuledNode.OPERATOR, "GET", JOBS, "").body()).contains(discarded);
    }
  }

  /** Stores an attempt as a region recovers it after its suspension. */
  private static void copyAsDiscarded(RuledRegion eu, String from, String to) {
    JournalDatabase journal = eu.workers.partitions(2).of(from).database();
    EventRecord it =
        ((LogEntry.Event) journal.entityRows("job|" + from, 0, 1, 1).get(0).entry()).record();
    EventFields fields = EventFields.NONE.voided();
    HybridTimestamp time =
        new HybridTimestamp(System.currentTimeMillis() + 10_000, 0); // after each watermark
    int version = it.schemaVersion();
    byte[] hash =
        ContentHash.of(it.dot(), time, it.context(), version, null, fields, it.payload()).bytes();
    EventRecord attempt =
        new EventRecord(it.dot(), time, it.context(), version, null, fields, hash, it.payload());
    journal.write("job|" + to, List.of(attempt)).toCompletableFuture().join();
  }
}
