package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.NodeConfig;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Random;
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

  private final int port = FreePorts.row(2, new Random());
  private final HttpClient http = HttpClient.newHttpClient();

  private String ask(String path, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/" + path));
    if (!body.isEmpty()) {
      request
          .header("content-type", "application/json")
          .POST(BodyPublishers.ofString(body.replace('\'', '"')));
    }
    HttpResponse<String> answer = http.send(request.build(), BodyHandlers.ofString());
    return answer.statusCode() + " " + answer.body();
  }

  @Test
  void theFirstWriteAfterTheFirstStartRecordsItsAuthor(@TempDir Path data) throws Exception {
    var sum = EntityType.of("sum", Sum::new);
    NodeConfig config = NodeConfig.builder("a").dataDir(data).ports(port, port + 1).build();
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
        ConvergeNode.builder(NodeConfig.builder("a").dataDir(data).ports(port, port + 1).build())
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
