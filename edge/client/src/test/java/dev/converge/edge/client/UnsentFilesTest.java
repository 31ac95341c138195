package dev.converge.edge.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Unsent files of an entity that the user may no longer read. */
@Tag("integration")
@Timeout(120)
class UnsentFilesTest {
  private static final Settings QUICK =
      new Settings(5, 20, 0, 30_000, 1_000, 25_000, 30_000, 500, 1 << 18, 5, 86_400_000);
  private static final byte[] PHOTO = {1, 2, 3};

  @TempDir Path folder;
  private final Semaphore requests = new Semaphore(0);
  private final HttpServer server;

  UnsentFilesTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    byte[] problem = "{\"type\": \"/problems/not-found\"}".getBytes(UTF_8);
    server.createContext(
        "/v1/entities/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(404, problem.length);
            exchange.getResponseBody().write(problem);
          }
          requests.release();
        });
    server.start();
  }

  @AfterEach
  void close() {
    server.stop(0);
  }

  private EdgeClient open(ScriptedGateway gateway) {
    return EdgeClient.open(
        EdgeConfig.in(folder.toFile())
            .documents("job")
            .gateway("http://127.0.0.1:" + server.getAddress().getPort())
            .settings(QUICK),
        gateway);
  }

  private void awaitAttempts() throws InterruptedException {
    requests.drainPermits();
    assertThat(requests.tryAcquire(3, 60, TimeUnit.SECONDS)).as("further attempts").isTrue();
  }

  @Test
  void a_file_stays_readable_and_reported_after_a_loss_of_access() throws InterruptedException {
    ScriptedGateway gateway =
        new ScriptedGateway(item -> Verdict.applied(item.name(), NodeStates.token(1)));
    try (EdgeClient phone = open(gateway)) {
      EdgeDocument job = phone.document("job", "a");
      JsonNode reference = job.attach("photos", PHOTO, "image/png");
      phone.sync().join();
      gateway.safe = gateway.taken.stream().map(WriteItem::name).toList();
      gateway.states = List.of(NodeStates.document("job", "a", 2, Map.of("title", "pump")));
      phone.sync().join();
      gateway.states = List.of();
      Frame.Access none = new Frame.Access(List.of(), "");
      phone.loop.received(
          phone.loop.state().link(),
          List.of(new Frame.Changes(Long.MAX_VALUE, List.of(), "AQA", 0, false, none, null)));
      awaitAttempts();
      assertThat(phone.uploads()).hasSize(1);
      assertThat(String.valueOf(phone.uploads().get(0).error())).startsWith("not-found");
      assertThat(job.file(reference).join()).isEqualTo(PHOTO);
      phone.dropUpload(phone.uploads().get(0));
      assertThat(phone.uploads()).isEmpty();
    }
  }

  @Test
  void a_sign_out_reports_each_unsent_file_once() {
    ScriptedGateway gateway =
        new ScriptedGateway(item -> Verdict.applied(item.name(), NodeStates.token(1)));
    try (EdgeClient phone = open(gateway)) {
      JsonNode reference = phone.document("job", "a").attach("photos", PHOTO, "image/png");
      phone.sync().join();
      gateway.safe = gateway.taken.stream().map(WriteItem::name).toList();
      phone.sync().join();
      phone.pause();
      assertThatThrownBy(phone::signOut).hasMessageContaining("0 writes and 1 files are unsent");
      phone.document("job", "b").attach("photos", PHOTO, "image/png");

      List<QueuedWrite> lost = phone.signOutDiscardingUnsent();
      assertThat(lost)
          .extracting(write -> write.id() + " " + write.command().path("command").asText())
          .containsExactly("b edit", "a ~file");
      assertThat(lost.get(1).command().path("$file")).isEqualTo(reference.path("$file"));
    }
  }

  @Test
  void the_file_of_a_refused_write_stays_until_the_write_is_dropped() throws InterruptedException {
    try (EdgeClient phone =
        open(new ScriptedGateway(item -> Verdict.refused(item.name(), "command", "no")))) {
      phone.document("job", "a").attach("photos", PHOTO, "image/png");
      phone.sync().join();
      awaitAttempts();
      assertThat(phone.uploads()).hasSize(1);
      phone.queue().drop(phone.queue().refused().get(0).number());
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
      while (!phone.uploads().isEmpty() && deadline - System.nanoTime() > 0) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      }
      assertThat(phone.uploads()).isEmpty();
    }
  }
}
