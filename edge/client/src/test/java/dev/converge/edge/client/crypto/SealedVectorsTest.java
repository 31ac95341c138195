package dev.converge.edge.client.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.crypto.SealedDocument;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Runs {@code edge/vectors/sealed.json}, which is also the fixture of the stored form. */
class SealedVectorsTest {
  private static final EngineView<?, ?, ?> DOCUMENTS =
      new EngineView<>(
          new DocumentType(
              "patient",
              new DocumentPolicy(
                  DocumentPolicy.Resolver.FIELD_MERGE,
                  DocumentPolicy.OnDeleteUpdate.UPDATE_WINS,
                  DocumentPolicy.OnCreateCreate.MERGE)));

  @TestFactory
  Stream<DynamicTest> vectors() throws IOException {
    return Json.read(Files.readAllBytes(Path.of("../vectors/sealed.json")))
        .valueStream()
        .map(vector -> DynamicTest.dynamicTest(vector.get("name").asText(), () -> run(vector)));
  }

  private static void run(JsonNode vector) {
    JsonNode first = Json.object().put("command", "replace").set("fields", vector.get("stored"));
    SealedDocument document = after(vector, first);
    assertThat(document.value().get("fields")).isEqualTo(vector.get("fields"));
    assertThat(Json.tree(document.unreadable())).isEqualTo(vector.get("unreadable"));
    if (vector.has("refused")) {
      assertThatThrownBy(() -> document.seal(vector.get("command")))
          .hasMessageContaining(vector.get("refused").asText());
    } else if (vector.has("after")) {
      assertThat(after(vector, first, document.seal(vector.get("command"))).value().get("fields"))
          .isEqualTo(vector.get("after"));
    }
  }

  private static SealedDocument after(JsonNode vector, JsonNode... commands) {
    Keyring keys = Keyring.EMPTY;
    for (JsonNode entry : vector.get("keys")) {
      String id = entry.get("id").asText();
      SecretKey key = AesGcm.key(Base64.getDecoder().decode(entry.get("key").asText()));
      keys = keys == Keyring.EMPTY ? Keyring.of(id, key) : keys.reading(id, key);
    }
    Set<String> fields =
        vector.get("sealed").valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    EntityName name = new EntityName(vector.get("type").asText(), vector.get("id").asText());
    return new SealedDocument(
        new Sealing(new SealedFields(fields), keys),
        name,
        DOCUMENTS.look(name.id(), null, List.of(commands)).value());
  }

  @Test
  void equal_values_look_different_and_short_ones_equally_long() {
    Sealing all = new Sealing(new SealedFields(Set.of("*")), Keyring.of("k", AesGcm.newKey()));
    SealedDocument document =
        new SealedDocument(all, new EntityName("patient", "p1"), Json.object());
    assertThat(
            Stream.of(true, true, false)
                .map(flag ->
                    document
                        .seal(Json.tree(Map.of("command", "patch", "fields", Map.of("ill", flag))))
                        .at("/fields/ill")
                        .asText()))
        .doesNotHaveDuplicates()
        .allMatch(value -> value.matches("sealed:1:k:.{80}"));
  }
}
