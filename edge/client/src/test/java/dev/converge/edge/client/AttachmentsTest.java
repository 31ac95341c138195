package dev.converge.edge.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Keyring;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.json.Json;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(120)
class AttachmentsTest {
  private static final Settings QUICK =
      new Settings(5, 20, 0, 30_000, 1_000, 25_000, 30_000, 500, 1 << 18, 5, 86_400_000);
  private static final String JOB = "north/j 1";

  @TempDir Path folder;
  private final FileServer server = new FileServer();
  private ScriptedGateway gateway = ScriptedGateway.unreachable();

  @AfterEach
  void close() {
    server.close();
  }

  private EdgeConfig config() {
    return EdgeConfig.in(folder.toFile())
        .documents("job")
        .gateway(server.address())
        .settings(QUICK);
  }

  /** Opens a paused device. No state confirms its writes, so they stay in its view. */
  private EdgeClient open(EdgeConfig config) {
    gateway = new ScriptedGateway(item -> Verdict.applied(item.name(), NodeStates.token(1)));
    EdgeClient phone = EdgeClient.open(config, gateway);
    phone.pause();
    return phone;
  }

  private static byte[] photo(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.getAsBoolean()) {
      assertThat(deadline - System.nanoTime()).as("time left for the condition").isPositive();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  private static void upload(EdgeClient phone) {
    phone.resume();
    await(() -> phone.uploads().isEmpty());
  }

  /** Lists the stored attachments; directories may disappear meanwhile. */
  private List<File> copies() {
    List<File> copies = new ArrayList<>();
    File[] directories = folder.resolve("attachments").toFile().listFiles();
    for (File directory : directories == null ? new File[0] : directories) {
      File[] files = directory.listFiles((parent, name) -> !name.startsWith("entity"));
      copies.addAll(files == null ? List.of() : List.of(files));
    }
    return copies;
  }

  @Test
  void a_file_that_was_attached_offline_arrives_after_a_restart_and_two_disconnects() {
    byte[] photo = photo(1_000_000);
    JsonNode reference;
    try (EdgeClient phone = open(config())) {
      phone.limitFileCache(0);
      EdgeDocument job = phone.document("job", JOB);
      reference = job.attach("photos", photo, "image/jpeg");
      assertThat(job.view().value().at("/fields/photos/0/size").asInt()).isEqualTo(photo.length);
      assertThat(job.file(reference).join()).isEqualTo(photo);
    }
    server.disconnects.set(2);
    try (EdgeClient phone = open(config())) {
      upload(phone);
      assertThat(server.stored(reference.path("$file").asText())).isEqualTo(photo);
      assertThat(server.disconnects).hasValue(0);
      assertThat(server.received).hasValueLessThan(photo.length * 11 / 10);
    }
  }

  @Test
  void the_cache_evicts_the_least_recently_used_and_a_download_resumes() {
    try (EdgeClient phone = open(config())) {
      EdgeDocument job = phone.document("job", JOB);
      JsonNode first = job.attach("photos", photo(50_000), "image/png");
      JsonNode second = job.attach("photos", photo(60_000), "image/png");
      upload(phone);
      job.file(first).join();
      phone.limitFileCache(100_000);
      assertThat(job.file(first).join()).isEqualTo(photo(50_000));
      assertThat(server.downloads).hasValue(0);
      server.disconnects.set(1);
      assertThat(job.file(second).join()).isEqualTo(photo(60_000));
      assertThat(server.downloads).hasValue(2);
      assertThat(copies()).hasSize(1);
    }
  }

  @Test
  void an_exceeded_quota_is_reported_and_loses_nothing() {
    server.isFull = true;
    try (EdgeClient phone = open(config())) {
      JsonNode reference = phone.document("job", JOB).attach("photos", photo(100), "image/png");
      phone.resume();
      await(() -> String.valueOf(phone.uploads().get(0).error()).startsWith("quota-exceeded"));
      server.isFull = false;
      upload(phone);
      assertThat(server.stored(reference.path("$file").asText())).isEqualTo(photo(100));
    }
  }

  @Test
  void a_file_that_was_not_uploaded_and_a_value_that_is_no_reference_are_errors() {
    try (EdgeClient phone = open(config())) {
      phone.resume();
      EdgeDocument job = phone.document("job", JOB);
      JsonNode missing = Json.object().put("$file", "a".repeat(64)).put("size", 1);
      assertThatThrownBy(() -> job.file(missing).join())
          .cause()
          .isInstanceOfSatisfying(
              EdgeException.class, error -> assertThat(error.code()).isEqualTo("file-missing"));
      assertThatThrownBy(() -> job.file(Json.object().put("$file", "../edge.db").put("size", 1)))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void files_leave_with_their_reference_their_entity_an_erasure_and_a_sign_out() {
    try (EdgeClient phone = open(config())) {
      EdgeDocument job = phone.document("job", JOB);
      JsonNode first = job.attach("photos", photo(10), "image/png");
      job.attach("photos", photo(20), "image/png");
      phone.document("job", "erased").attach("photos", photo(30), "image/png");
      phone.document("job", "kept").attach("photos", photo(40), "image/png");
      upload(phone);
      job.detach("photos", first);
      await(() -> copies().size() == 3);
      phone.leave("job", JOB);
      await(() -> copies().size() == 2);
      gateway.states =
          List.of(EntityState.erased("job", "erased", NodeStates.token(2), 2, "asked"));
      phone.sync().join();
      await(() -> copies().size() == 1);
      phone.signOutDiscardingUnsent();
      assertThat(folder.resolve("attachments")).doesNotExist();
    }
  }

  @Test
  void a_file_of_a_sealed_field_leaves_the_device_encrypted() {
    byte[] scan = "a confidential scan".getBytes(ISO_8859_1);
    try (EdgeClient phone =
        open(config().sealed("job", Keyring.of("k", AesGcm.newKey()), "scans"))) {
      EdgeDocument job = phone.document("job", JOB);
      JsonNode reference = job.attach("scans", scan, "text/plain");
      String hash = reference.path("$file").asText();
      upload(phone);
      assertThat(new String(server.stored(hash), ISO_8859_1)).doesNotContain("confidential");
      assertThat(phone.queue().all().get(0).command().toString())
          .contains("$file:" + hash + ":" + (scan.length + AesGcm.OVERHEAD))
          .doesNotContain(reference.path("key").asText());
      phone.limitFileCache(0);
      assertThat(job.file(job.view().value().at("/fields/scans/0")).join()).isEqualTo(scan);
    }
  }

  @Test
  void a_storage_key_encrypts_the_files_that_are_already_there() throws IOException {
    byte[] scan = "a confidential scan".getBytes(ISO_8859_1);
    JsonNode reference;
    try (EdgeClient phone = open(config())) {
      reference = phone.document("job", JOB).attach("scans", scan, "text/plain");
    }
    server.isFull = true;
    try (EdgeClient phone = open(config().storageKey(AesGcm.newKey()))) {
      assertThat(copies()).hasSize(1);
      assertThat(Files.readString(copies().get(0).toPath(), ISO_8859_1))
          .doesNotContain("confidential");
      assertThat(phone.document("job", JOB).file(reference).join()).isEqualTo(scan);
    }
  }
}
