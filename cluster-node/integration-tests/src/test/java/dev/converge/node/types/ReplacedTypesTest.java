package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.EntityClient;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.NodeFixture;
import dev.converge.node.testing.Requests;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A custom type replaces the built-in type of its name, and neither reads the other's events. */
@Tag("integration")
class ReplacedTypesTest {
  private final NodeFixture node = new NodeFixture();

  @TempDir private Path directory;

  /** Has the field of the built-in counter's event, so it could read that without an error. */
  record Added(long by) {}

  static final class Tally extends ReplicatedEntity<Added, Added, Long> {
    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Effect<Added> onCommand(Long state, Added command) {
      return Effect.persist(command);
    }

    @Override
    public Long onEvent(Long state, Added event, EventContext context) {
      return state + event.by();
    }
  }

  @AfterEach
  void stop() {
    node.afterAll(null);
  }

  private static EntityType<Added, Added, Long> tally(String name) {
    return EntityType.of(name, Added.class, id -> new Tally());
  }

  private void start() throws Exception {
    node.start(directory.resolve("data"));
  }

  private void add(String type) {
    node.post("/v1/entities/" + type + "/x", Json.object().put("command", "added").put("by", 2))
        .expect(200);
  }

  @Test
  void aCustomTypeReplacesTheBuiltInOneAndMustStayOnceItHasData() throws Exception {
    start();
    node.building(builder -> builder.serve(tally("cart")).host(tally("counter")));
    start();
    add("cart");
    node.get("/v1/entities/counter/x").expect(404);
    start();
    assertThat(node.get("/v1/entities/cart/x").body().path("state").toString()).contains("2");

    node.building(builder -> builder);
    assertThatThrownBy(this::start)
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll("'cart' were written by a custom type", "Deploy");

    node.building(builder -> builder.serve(tally("cart")));
    start();
    node.get("/v1/entities/counter/x").expect(200);
  }

  @Test
  void aHostedTypeNamedCounterDoesNotStopAClientWithManyTokens() throws Exception {
    node.settings("converge.documents.note {}").building(builder -> builder.host(tally("counter")));
    start();
    try (ConvergeClient client =
        ConvergeClient.builder().nodes(List.of(URI.create(node.url()))).build()) {
      Command patch = Command.of("patch").with("fields", Map.of("n", 1));
      EntityClient notes = client.entities("note");
      IntStream.range(0, 1_000)
          .mapToObj(i -> notes.run("n" + i, patch).toCompletableFuture())
          .toList()
          .forEach(CompletableFuture::join);
      assertThat(notes.get("n0").toCompletableFuture().join().state().at("/fields/n").asInt())
          .isOne();
    }
    String tokens =
        String.join(",", Collections.nCopies(256, node.get("/v1/entities/note/n0").context()));
    Requests.send(node.request("/v1/entities/counter/-").header("Converge-Context", tokens))
        .expect(204);
  }

  @Test
  void aDocumentTypeReplacesTheBuiltInOne() throws Exception {
    node.settings("converge.documents.cart {}");
    start();
    assertThat(node.get("/v1/entities/cart/x").body().path("state").has("fields")).isTrue();
  }

  @Test
  void storedEventsOfTheBuiltInTypeAreNotReadSilently() throws Exception {
    start();
    node.post("/v1/entities/counter/x", Json.object().put("command", "increment")).expect(200);
    node.post(
            "/v1/entities/text/x",
            Json.object().put("command", "splice").put("index", 0).put("text", "a"))
        .expect(200);

    node.building(builder -> builder.serve(tally("counter")));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(this::start)
          .isInstanceOf(StartupException.class)
          .hasMessageContainingAll("'counter' were written by the built-in type", "Rename");
    }

    node.building(builder -> builder.serve(tally("text")));
    start();
    assertThat(node.log())
        .anyMatch(line -> line.matches("ERROR .*'text' were written by the built-in type.*"));
    assertThat(node.get("/v1/entities/counter/x").body().at("/state/value").asInt()).isOne();
  }
}
