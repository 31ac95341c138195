package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.node.json.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The behavior of queries on which applications without indexes rely. */
class QueryCompatibilityTest {
  private static final Query JOBS = Query.of("job");

  @TempDir Path folder;

  private EdgeClient open() {
    EdgeClient phone =
        EdgeClient.open(
            EdgeConfig.in(folder.toFile()).documents("job"), ScriptedGateway.unreachable());
    phone.pause();
    return phone;
  }

  @Test
  void a_missing_value_does_not_equal_null() {
    try (EdgeClient phone = open()) {
      phone.document("job", "null").replace(Map.of("site", Json.object().putNull("floor")));
      phone.document("job", "missing").replace(Map.of("title", "pump"));
      Query query = JOBS.equal("fields.site.floor", NullNode.instance);
      assertThat(phone.query(query)).extracting(Query.Row::id).containsExactly("null");
      phone.index("job", List.of(List.of("fields.site.floor")));
      assertThat(phone.query(query)).extracting(Query.Row::id).containsExactly("null");
      assertThat(phone.count(query)).isEqualTo(1);
    }
  }

  @Test
  void a_watch_reports_each_change_in_its_prefix_and_tests_all_entities_again() throws Exception {
    try (EdgeClient phone = open()) {
      phone.document("job", "a").patch(Map.of("due", 5));
      AtomicInteger today = new AtomicInteger();
      BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
      phone.watchQuery(
          JOBS.where(job -> job.at("/fields/due").asInt() < today.get()),
          rows -> sizes.add(rows.size()));
      assertThat(sizes.poll(30, TimeUnit.SECONDS)).isEqualTo(0);
      phone.document("job", "b").patch(Map.of("due", 50));
      assertThat(sizes.poll(30, TimeUnit.SECONDS)).isEqualTo(0);
      today.set(10);
      phone.document("job", "b").patch(Map.of("due", 60));
      Integer size = sizes.poll(30, TimeUnit.SECONDS);
      while (size != null && size == 0) {
        size = sizes.poll(30, TimeUnit.SECONDS);
      }
      assertThat(size).isEqualTo(1);
    }
  }
}
