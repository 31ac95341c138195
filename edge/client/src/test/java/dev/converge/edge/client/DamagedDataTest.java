package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.store.Damage;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that has lost something: what can be read of the queue goes on. */
class DamagedDataTest {
  private static final int WRITES = 200;
  private static final int PAGE = 4_096;

  @TempDir Path folder;

  private EdgeClient open(ScriptedGateway gateway) {
    return EdgeClient.open(EdgeConfig.in(folder.toFile()).documents("note"), gateway);
  }

  private Path write() {
    ScriptedGateway nobody = new ScriptedGateway(item -> Verdict.none(item.name()));
    nobody.isThere = false;
    try (EdgeClient phone = open(nobody)) {
      for (int i = 1; i <= WRITES; i++) {
        phone.document("note", "n" + i % 7).patch(Map.of("text", "<" + i + ">" + "x".repeat(300)));
      }
    }
    return folder.resolve("edge.db");
  }

  /** Zeros in place of the page where that text stands. */
  private static void spoil(Path file, String text) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
    assertThat(at).isPositive();
    int page = at / PAGE * PAGE;
    Arrays.fill(bytes, page, page + PAGE, (byte) 0);
    Files.write(file, bytes);
  }

  @Test
  void writes_beside_a_page_that_cannot_be_read_are_taken_over_and_sent() throws Exception {
    spoil(write(), "<100>");
    ScriptedGateway gateway = gateway();
    try (EdgeClient phone = open(gateway)) {
      Damage damage = phone.damage().orElseThrow();
      assertThat(damage.writes()).isBetween(WRITES - 15, WRITES - 1);
      assertThat(damage.isWhole()).isFalse();
      assertThat(damage.file()).exists();
      assertThat(phone.sync().get(60, TimeUnit.SECONDS).error()).isNull();
      assertThat(phone.queue().all())
          .hasSize(damage.writes())
          .allMatch(write -> write.status() == Status.APPLIED);
      List<String> sent = gateway.taken.stream().map(DamagedDataTest::text).toList();
      assertThat(sent).contains("<1>", "<" + WRITES + ">").doesNotContain("<100>");
    }
    try (EdgeClient phone = open(gateway())) {
      assertThat(phone.damage()).as("it is whole now").isEmpty();
    }
  }

  private static ScriptedGateway gateway() {
    return new ScriptedGateway(item -> Verdict.applied(item.name(), "AQEGbm9kZS0xAAE"));
  }

  private static String text(WriteItem item) {
    String text = item.command().at("/fields/text").asText();
    return text.substring(0, text.indexOf('>') + 1);
  }

  @Test
  void a_file_that_is_no_database_any_more_is_put_aside() throws Exception {
    Path file = write();
    byte[] nonsense = "nonsense".repeat(10_000).getBytes(StandardCharsets.UTF_8);
    Files.write(file, nonsense);
    try (EdgeClient phone = open(new ScriptedGateway(item -> Verdict.none(item.name())))) {
      Damage damage = phone.damage().orElseThrow();
      assertThat(damage.writes()).isZero();
      assertThat(damage.isWhole()).isFalse();
      assertThat(damage.file()).hasBinaryContent(nonsense);
      phone.document("note", "n1").patch(Map.of("text", "it goes on"));
    }
  }
}
