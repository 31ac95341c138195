package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Keyring;
import dev.converge.edge.client.internal.store.MemoryStore;
import java.io.File;
import java.util.HashMap;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ValidatorTest {
  private final EdgeClient phone =
      new EdgeClient(
          EdgeConfig.in(new File("unused"))
              .documents("job")
              .sealed("job", Keyring.of("k", AesGcm.newKey()), "hours"),
          new MemoryStore("phone"),
          ScriptedGateway.unreachable(),
          null);

  @AfterEach
  void close() {
    phone.close();
  }

  private static Map<String, String> errors(JsonNode fields) {
    Map<String, String> errors = new HashMap<>();
    if (!fields.has("title")) {
      errors.put("", "title is required");
    }
    if (fields.path("hours").asInt() > 8) {
      errors.put("/hours", "must be at most 8");
    }
    return errors;
  }

  private static void assertInvalid(ThrowingCallable write, String... paths) {
    assertThatThrownBy(write)
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal -> {
              assertThat(refusal.code()).isEqualTo(RefusedException.INVALID);
              assertThat(refusal.errors()).containsOnlyKeys(paths);
            });
  }

  @Test
  void an_invalid_write_is_neither_queued_nor_shown() {
    phone.validate("job", ValidatorTest::errors);
    EdgeDocument job = phone.document("job", phone.newId(""));
    assertInvalid(() -> job.patch(Map.of("hours", 9)), "", "/hours");
    job.patch(Map.of("title", "roof", "hours", 8));
    assertInvalid(() -> job.increment("hours", 1), "/hours");
    assertInvalid(() -> job.unset("title"), "");
    assertThat(phone.queue().all()).hasSize(1);
    assertThat(job.view().value().at("/fields/hours").asInt()).isEqualTo(8);
    assertThat(job.delete().view().value().path("deleted").asBoolean()).isTrue();
  }

  @Test
  void an_invalid_document_stays_editable_except_for_its_invalid_values() {
    EdgeDocument job = phone.document("job", "old");
    job.patch(Map.of("hours", 12));
    phone.validate("job", ValidatorTest::errors);
    assertThat(job.set("state", "done").view().pending()).isEqualTo(2);
    assertInvalid(() -> job.set("hours", 11), "/hours");
  }

  @Test
  void a_patch_of_a_document_that_is_not_loaded_need_not_have_the_required_fields() {
    phone.validate("job", ValidatorTest::errors);
    EdgeDocument job = phone.document("job", "elsewhere");
    assertInvalid(() -> job.set("hours", 9), "/hours");
    assertThat(job.set("hours", 2).view().pending()).isEqualTo(1);
  }

  @Test
  void only_documents_have_validators() {
    assertThatThrownBy(() -> phone.validate("text", ValidatorTest::errors))
        .hasMessageContaining("requires a document type");
  }
}
