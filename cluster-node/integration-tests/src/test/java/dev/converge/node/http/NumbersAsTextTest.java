package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.http.entity.EntityRoutes;
import dev.converge.node.http.entity.FakeEntities;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.http.store.RequestMemory;
import dev.converge.node.http.store.StoreRoutes;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whole numbers beyond the 53 bits of JavaScript, in streams. */
class NumbersAsTextTest {
  private static final String LARGE = "9007199254740993";

  private final ReplicatedStore store =
      new ReplicatedStore(
          "n1", () -> 1, new NodeClock(() -> 1_000), 1, StoreLimits.DEFAULT, Runnable::run);
  private final FakeEntities entities = new FakeEntities();
  private final Router router = new Router();
  private final Requests requests = new Requests(router);

  @BeforeEach
  void routes() throws Exception {
    HostedTypes types = new HostedTypes(List.of(new CounterType()));
    new StoreRoutes(store, new RequestMemory(System::nanoTime)).addTo(router);
    new EntityRoutes(entities, types, RuleCheck.NONE, Optional.empty(), Runnable::run)
        .addTo(router);
    assertThat(add("").status()).isEqualTo(200);
    entities.state = new BigInteger(LARGE);
  }

  @AfterEach
  void close() {
    requests.close();
    store.close();
  }

  private Requests.Answer add(String query) throws Exception {
    String body = "{'type':'gcounter','op':'increment','by':" + LARGE + "}";
    return requests.call("POST", "/v1/data/n" + query, body);
  }

  private SinkQueueWithCancel<ByteString> events(String uri) {
    return requests.events(uri, "Accept", "text/event-stream");
  }

  @Test
  void eachStreamShowsThemAsTextsToWhoAsksForThat() throws Exception {
    SinkQueueWithCancel<ByteString> entity = events("/v1/entities/counter/c/changes?numbers=text");
    while (entities.changes.getNumberOfSubscribers() == 0) {
      Thread.onSpinWait();
    }
    entities.changes.submit(entities.entity("c"));
    for (SinkQueueWithCancel<ByteString> each :
        List.of(
            entity,
            events("/v1/data/n/changes?numbers=text"),
            events("/v1/data?prefix=&numbers=text"))) {
      assertThat(Requests.next(each))
          .startsWith("id: ")
          .contains("\"value\":\"" + LARGE + "\"")
          .endsWith("}\n\n");
      each.cancel();
    }
  }

  @Test
  void aWrongWordIsRefusedBeforeAnythingIsDone() throws Exception {
    assertThat(add("?numbers=words").status()).isEqualTo(400);
    assertThat(requests.call("GET", "/v1/data/n", "").text()).contains("\"value\":" + LARGE);
  }
}
