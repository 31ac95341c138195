package dev.converge.node.cli;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.converge.node.cli.local.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The real command, with real workers and the installed PostgreSQL. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs setsid")
class LocalRegionsProcessTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path folder;

  private final int port = FreePorts.row(12, new Random());
  private final List<Launched> launched = new ArrayList<>();

  @AfterEach
  void nothingIsLeft() {
    launched.forEach(Launched::close);
    await().atMost(LIMIT).until(() -> !isPostgresRunning());
  }

  @Test
  void nodesCannotBeCombinedWithWorkers() throws Exception {
    Launched local = local("--nodes=3", "--workers=2");

    assertThat(local.awaitExit()).isEqualTo(2);
    assertThat(local.lines()).anyMatch(line -> line.contains("--nodes cannot be combined"));
  }

  @Test
  @Tag("full")
  void regionsReplicateRestartAWorkerAndKeepTheirDataUntilAFreshStart() throws Exception {
    Launched first = up("--regions=2");
    HttpRequest.Builder increment =
        counterAt(1)
            .header("content-type", "application/json")
            .header("Idempotency-Key", "once")
            .POST(BodyPublishers.ofString("{\"command\": \"increment\", \"by\": 7}"));
    awaitValue(increment, 7);
    awaitValue(counterAt(4), 7);

    Launched.kill("KILL", Long.toString(first.child("eu-1").pid()));
    first.awaitLine("eu-1 was terminated by SIGKILL").awaitLine("All workers are ready again.");
    awaitValue(counterAt(1), 7);

    first.signalGroup("INT");
    assertThat(first.awaitExit()).isEqualTo(130);
    assertThat(first.lines()).last().isEqualTo("All workers have stopped.");
    assertThat(isPostgresRunning()).isFalse();

    Launched second = up("--regions=2", "--workers=1");
    awaitValue(counterAt(2), 7);
    List<ProcessHandle> workers = second.children();
    second.signal("KILL");
    Launched.awaitGone(workers);
    await().atMost(LIMIT).until(() -> !isPostgresRunning());

    Launched third = up("--workers=1", "--fresh");
    awaitValue(counterAt(1), 0);
    assertThat(folder.resolve("us-shared")).doesNotExist();

    // After a kill, the server would still be stopping while the directory is deleted.
    third.signal("TERM");
    third.awaitExit();
    assertThat(isPostgresRunning()).isFalse();
  }

  private Launched up(String... options) throws IOException {
    Launched local = local(options).awaitLine("PostgreSQL");
    assumeFalse(
        local.lines().stream().anyMatch(line -> line.startsWith("Regions require PostgreSQL")),
        "PostgreSQL is not installed");
    return local.awaitLine("The cluster is up");
  }

  private Launched local(String... options) throws IOException {
    List<String> args = new ArrayList<>(List.of("local", "--data=" + folder, "--partitions=4"));
    args.addAll(List.of("--http-port=" + port, "--remote-port=" + (port + 4)));
    args.addAll(List.of(options));
    Launched local = Launched.runReal(args.toArray(new String[0]));
    launched.add(local);
    return local;
  }

  private HttpRequest.Builder counterAt(int worker) {
    URI url = URI.create("http://127.0.0.1:" + (port + worker - 1) + "/v1/entities/counter/a");
    return HttpRequest.newBuilder(url).timeout(LIMIT);
  }

  private void awaitValue(HttpRequest.Builder request, int value) {
    await()
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() ->
            assertThat(HTTP.send(request.build(), BodyHandlers.ofString()).body())
                .contains("\"state\":{\"value\":" + value + "}"));
  }

  private boolean isPostgresRunning() {
    return Files.exists(folder.resolve("local-postgresql/data/postmaster.pid"));
  }
}
