package dev.converge.node.index;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.index.internal.IndexService;
import dev.converge.node.testing.NodeFixture;
import dev.converge.pekko.EntityType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Pages of documents that take forty times as much heap as their JSON has bytes. */
@Tag("integration")
@Tag("any-partitions")
class DenseDocumentsTest {
  private static final int DOCUMENTS = 14;
  private static final int NUMBERS = 100_000;

  /** The documents exceed the budget. */
  @RegisterExtension
  static final NodeFixture NODE =
      new NodeFixture()
          .settings("converge.documents.note.resolver = field-merge")
          .settings("converge { indexes.note.by-n = [fields.n], memory.budget = 64 MiB }");

  private static final String SMALL_PATCH = "{'command':'patch','fields':{'small':true}}";
  private static final List<String> IDS =
      IntStream.range(0, DOCUMENTS)
          .mapToObj(i -> String.format(Locale.ROOT, "dense-%02d", i))
          .toList();

  @TempDir static Path folder;

  @BeforeAll
  static void start() throws Exception {
    NODE.start(folder.resolve("node"));
    await("the build")
        .until(() -> NODE.node().indexes().status().stream().allMatch(IndexStatus::ready));
    ObjectNode create = json("{'command':'patch','fields':{'n':1}}");
    ArrayNode numbers = create.withObjectProperty("fields").putArray("numbers");
    IntStream.range(0, NUMBERS).forEach(i -> numbers.add(i % 10));
    writeToAll(create);
  }

  private static void writeToAll(ObjectNode command) {
    IDS.forEach(id -> NODE.post("/v1/entities/note/" + id, command).expect(200));
    awaitAllFinal();
  }

  private static void awaitAllFinal() {
    for (String id : IDS) {
      await(id + " is final").until(() -> get("/v1/entities/note/" + id).path("final").asBoolean());
    }
  }

  private static JsonNode get(String path) {
    return NODE.get(path).expect(200).body();
  }

  /** Follows {@code next} until it has as many items as there are documents. */
  private static List<String> ids(
      String query, String parameter, String first, String field, int mostPerPage) {
    List<String> ids = new ArrayList<>();
    String[] cursor = {first};
    await("all pages of " + query)
        .until(() -> {
          JsonNode page = get(cursor[0].isEmpty() ? query : query + parameter + cursor[0]);
          assertThat(page.findValues("numbers").size())
              .as("the states of %s", page.findValuesAsText("id"))
              .isLessThanOrEqualTo(mostPerPage);
          for (JsonNode item : page.path(field)) {
            assertThat(item.findValue("numbers").size()).isEqualTo(NUMBERS);
            ids.add(item.path("id").asText());
            if (ids.size() == DOCUMENTS) {
              return true;
            }
          }
          cursor[0] = page.path("next").asText();
          return false;
        });
    return ids;
  }

  @Test
  void aListWithStatesEndsAfterAMillionValues() {
    assertThat(ids("/v1/entities/note?states=true", "&after=", "", "entities", 11)).isEqualTo(IDS);
    assertThat(NODE.list("/v1/entities/note?limit=5").path("ids"))
        .extracting(JsonNode::asText)
        .isEqualTo(IDS);
  }

  @Test
  void aBatchOmitsTheStatesAfterAMillionValues() {
    ObjectNode batch = json("{}");
    for (String id : IDS) {
      batch.withArrayProperty("commands").addObject().put("id", id).set("body", json(SMALL_PATCH));
    }
    JsonNode response = NODE.post("/v1/entities/note", batch).expect(200).body();
    assertThat(response.findValuesAsText("detail")).as("failed commands").isEmpty();
    assertThat(response.findValues("numbers").size()).isBetween(1, DOCUMENTS - 1);
    assertThat(response.findValues("version")).hasSize(DOCUMENTS);
  }

  @Test
  void aFeedPageCountsTheValuesOfItsEvents() {
    assertThat(ids("/v1/feed?limit=1000", "&from=", "start", "events", 2))
        .containsExactlyInAnyOrderElementsOf(IDS);
  }

  @Test
  void aFeedPageCountsTheStatesOfSmallEvents() {
    // The states of one entity share their heap and count once, so each gets exactly one event.
    awaitAllFinal();
    String beforePatches = get("/v1/feed?from=end").path("next").asText();
    writeToAll(json(SMALL_PATCH));
    assertThat(ids("/v1/feed?states=true", "&from=", beforePatches, "events", 3))
        .containsExactlyInAnyOrderElementsOf(IDS);
  }

  @Test
  void aQueryKeepsOnlyTheTextOfEachState() {
    EntityType<?, ?, ?> notes =
        NODE.node().types().stream()
            .filter(hosted -> hosted.type().name().equals("note"))
            .findFirst()
            .orElseThrow()
            .type();
    IndexService indexes = (IndexService) NODE.node().indexes();
    IndexQuery query = IndexQuery.by("by-n").equal(1).withStates();
    IndexPage page = indexes.findForResponse(notes, query).toCompletableFuture().join();
    assertThat(page.hits().stream().map(hit -> requireNonNull(hit.state()).getNodeType()))
        .containsOnly(JsonNodeType.POJO);

    JsonNode found = get("/v1/entities/note?index=by-n&equal=1&states=true&limit=1");
    assertThat(found.at("/entities/0/state"))
        .isEqualTo(get("/v1/entities/note/" + IDS.get(0)).path("state"));
  }
}
