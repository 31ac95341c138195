package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeBuilderTest {
  record Add(long by) {}

  private static final class Sum extends ReplicatedEntity<Add, Add, Long> {
    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Effect<Add> onCommand(Long sum, Add add) {
      return Effect.persist(add);
    }

    @Override
    public Long onEvent(Long sum, Add add, EventContext context) {
      return sum + add.by();
    }
  }

  private final Peer self = Loopback.peer("a");

  private String ask(String path, String body) throws Exception {
    HttpResponse<String> answer =
        Requests.text(self.http(), body.isEmpty() ? "GET" : "POST", "/v1/" + path, body);
    return answer.statusCode() + " " + answer.body();
  }

  @Test
  void theFirstWriteAfterTheFirstStartRecordsItsAuthor(@TempDir Path data) throws Exception {
    var sum = EntityType.of("sum", Sum::new);
    NodeConfig config = Loopback.config(self, data).build();
    try (ConvergeNode node = ConvergeNode.builder(config).serve(sum).start()) {
      RunOptions byAda = RunOptions.DEFAULT.by("ada");
      node.entities().get(sum, "x").run(new Add(1), byAda).toCompletableFuture().join();

      assertThat(ask("entities/sum/x/history", "")).contains("\"ada\"");
    }
  }

  @Test
  void servesOnlyTheTypesItIsToldToAndFreesEverythingWhenClosed(@TempDir Path data)
      throws Exception {
    var open = EntityType.of("open", Sum::new).withStates();
    var inner = EntityType.of("inner", Sum::new);
    NodeBuilder builder =
        ConvergeNode.builder(Loopback.config(self, data).build())
            .host(inner)
            .host(open)
            .serve(open);
    try (ConvergeNode node = builder.start()) {
      assertThat(ask("entities/open/x", "{'command':'add','by':5}"))
          .startsWith("200")
          .contains("\"state\":5");
      assertThat(ask("entities/open/x", "{'command':'add','by':5,'bye':1}"))
          .startsWith("400")
          .contains("bye");
      assertThat(ask("entities/open/x/history", "")).contains("{\"by\":5}");
      assertThat(ask("openapi.json", "")).contains("OpenAdd");
      assertThat(ask("entities/inner/x", "")).startsWith("404");
      assertThat(
              node.entities().get(inner, "x").run(new Add(1)).toCompletableFuture().join().state())
          .isEqualTo(1);
    }
    try (RestartingNode again = builder.startRestarting()) {
      assertThat(again.node().entities().get(open, "x").get().toCompletableFuture().join().state())
          .isEqualTo(5);
    }
  }
}
