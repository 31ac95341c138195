package dev.converge.node.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.ListType;
import dev.converge.entity.internal.builtin.PathEdits;
import dev.converge.entity.internal.builtin.TextType;
import dev.converge.entity.internal.builtin.ValueType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The vectors that hold clients without these classes to the same results. */
class EntityVectorsTest {
  private static final Map<String, HostedType<?, ?, ?>> TYPES =
      Map.of(
          "note",
          JsonRig.documents(DocumentPolicy.Resolver.FIELD_MERGE),
          "counter",
          new CounterType(),
          "cart",
          new CartType(),
          "value",
          new ValueType(),
          "text",
          new TextType(),
          "list",
          new ListType());

  private static List<DynamicTest> vectors(String file, Consumer<JsonNode> run) throws IOException {
    return Json.read(Files.readAllBytes(Path.of("../../edge/vectors", file)))
        .valueStream()
        .map(vector ->
            DynamicTest.dynamicTest(vector.get("name").asText(), () -> run.accept(vector)))
        .toList();
  }

  private static void assertSame(Object actual, JsonNode expected) {
    assertThat(new String(Json.canonical(Json.tree(actual)), StandardCharsets.UTF_8))
        .isEqualTo(new String(Json.canonical(expected), StandardCharsets.UTF_8));
  }

  @TestFactory
  List<DynamicTest> predictions() throws IOException {
    return vectors(
        "predictions.json",
        vector -> {
          var rig =
              new JsonRig<>("a", Objects.requireNonNull(TYPES.get(vector.get("type").asText())));
          Runnable play = () -> vector.get("commands").forEach(command -> rig.run(1, 1, command));
          if (vector.has("refused")) {
            assertThatThrownBy(play::run).hasMessageContaining(vector.get("refused").asText());
          } else {
            play.run();
            assertSame(((ObjectNode) rig.shown()).without("runs"), vector.get("shows"));
          }
        });
  }

  @TestFactory
  List<DynamicTest> edits() throws IOException {
    return vectors(
        "edits.json",
        vector -> {
          Fields fields = Fields.of("the vector", vector);
          List<PathEdit> edits = PathEdits.between(fields.object("before"), fields.object("after"));
          assertSame(edits, vector.get("edits"));
          assertSame(PathEdits.apply(fields.object("before"), edits), vector.get("after"));
        });
  }
}
