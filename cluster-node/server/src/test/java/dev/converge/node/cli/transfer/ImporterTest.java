package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Fixtures.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.converge.client.ConvergeClient;
import dev.converge.node.cli.transfer.ProgressFile.Progress;
import dev.converge.node.entity.CartType;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An import against a scripted server, for the failures that a real node has only by accident. */
class ImporterTest {
  private static final String ROWS = "id,command,item\na,remove,1\na,add,2\na,add,3\nb,add,4\n";

  @TempDir Path folder;
  private HttpServer server;
  private final StringWriter output = new StringWriter();
  private final List<String> applied = new CopyOnWriteArrayList<>();
  private volatile ToIntFunction<String> statusOfItem = item -> 200;
  private volatile int maxCommands = 1_000;
  private volatile int listStatus = 200;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/v1/entities/cart", this::handle);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void handle(HttpExchange exchange) throws IOException {
    if (exchange.getRequestMethod().equals("GET")) {
      respond(exchange, listStatus, problem(listStatus));
      return;
    }
    JsonNode commands = Json.read(exchange.getRequestBody().readAllBytes()).path("commands");
    if (commands.size() > maxCommands) {
      respond(exchange, 413, problem(413));
      return;
    }
    ObjectNode body = Json.object();
    ArrayNode results = body.putArray("results");
    for (JsonNode command : commands) {
      String item = command.path("body").path("item").asText();
      int status = statusOfItem.applyAsInt(item);
      if (status == 200) {
        applied.add(item);
        exchange.getResponseHeaders().set("Converge-Context", "token");
      }
      results.add(status == 200 ? Json.object().put("id", "any") : problem(status));
    }
    respond(exchange, 200, body);
  }

  private static ObjectNode problem(int status) {
    return Json.object().put("status", status).put("detail", "cause " + status);
  }

  private static void respond(HttpExchange exchange, int status, JsonNode body) throws IOException {
    byte[] bytes = Json.write(body);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private Path write(String rows) throws IOException {
    return Files.writeString(folder.resolve("rows.csv"), rows);
  }

  private boolean run(Path file, int retrySeconds, String... arguments) throws IOException {
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (ConvergeClient client = ConvergeClient.of(url)) {
      Endpoint endpoint =
          new Endpoint(
              client,
              "the node",
              "cart",
              Fixtures.description(new CartType()),
              Duration.ofSeconds(retrySeconds),
              Fixtures.terminal(output, true));
      return Importer.run(endpoint, file, Fixtures.options(arguments));
    }
  }

  /** Leaves an import whose first batch, of items 1 and 4, is complete. */
  private Path interrupted() throws IOException {
    Path file = write(ROWS);
    statusOfItem = item -> item.equals("1") || item.equals("4") ? 200 : 503;
    assertThatThrownBy(() -> run(file, 0)).hasMessageContainingAll("Line 3", "cause 503", "resume");
    statusOfItem = item -> 200;
    return file;
  }

  @Test
  void a_row_that_fails_temporarily_is_not_overtaken_by_later_rows_of_its_entity()
      throws IOException {
    AtomicBoolean hasFailed = new AtomicBoolean();
    statusOfItem = item -> item.equals("1") && !hasFailed.getAndSet(true) ? 503 : 200;
    assertThat(run(write(ROWS), 30)).isTrue();
    assertThat(applied).containsExactly("4", "1", "2", "3");
    assertThat(output.toString()).contains("Imported rows: 4, rejected: 0.", "\r\033[K");
    assertThat(folder.resolve("rows.csv.progress")).doesNotExist();
  }

  @Test
  void a_node_that_reports_no_outcomes_gives_no_invented_counts() throws IOException {
    assertThat(run(write(ROWS), 0)).isTrue();
    assertThat(output.toString())
        .contains("Created: 0, changed: 0, unchanged: 0, skipped: 0.", "unknown effect: 4");
  }

  @Test
  void a_request_that_is_too_large_is_split() throws IOException {
    maxCommands = 1;
    assertThat(run(write(ROWS), 0)).isTrue();
    assertThat(applied).containsExactly("1", "4", "2", "3");
  }

  @Test
  void a_file_that_was_saved_in_another_style_resumes_without_repeating_completed_batches()
      throws IOException {
    interrupted();
    assertThat(run(write(ROWS.replace(',', ';').replace("\n", "\r\n\r\n")), 0)).isTrue();
    assertThat(applied).containsExactly("1", "4", "2", "3");
  }

  @Test
  void resuming_stops_for_changed_rows_another_cluster_and_expired_keys() throws IOException {
    Path file = interrupted();
    write(ROWS + "c,add,5\n");
    assertThatThrownBy(() -> run(file, 0)).hasMessageContainingAll("twice", "rows.csv.progress");
    write(ROWS);
    listStatus = 503;
    assertThatThrownBy(() -> run(file, 0)).hasMessageContaining("another cluster");
    Files.setLastModifiedTime(
        folder.resolve("rows.csv.progress"),
        FileTime.from(Instant.now().minus(Duration.ofDays(31))));
    assertThatThrownBy(() -> run(file, 0)).hasMessageContaining("expired");
    assertThat(applied).containsExactly("1", "4");
  }

  @Test
  void rejected_rows_are_reported_once_across_a_resumption() throws IOException {
    Path file = write(ROWS);
    statusOfItem =
        item ->
            switch (item) {
              case "1" -> 200;
              case "4" -> 422;
              default -> 503;
            };
    assertThatThrownBy(() -> run(file, 0)).isInstanceOf(TransferException.class);
    Path rejects = folder.resolve("rows.csv.rejected.csv");
    Files.writeString(rejects, Files.readString(rejects) + "from a batch that was not recorded");
    statusOfItem = item -> item.equals("3") ? 410 : 200;
    assertThat(run(file, 0)).isFalse();
    assertThat(Files.readString(rejects).replace("\"", "").lines().toList())
        .containsExactly(
            CsvRecords.BYTE_ORDER_MARK + "_line,_reason,id,command,item",
            "5,cause 422,b,add,4",
            "4,cause 410,a,add,3");
    assertThat(output.toString()).contains("Imported rows: 2, rejected: 2.");
  }

  @Test
  void the_rejects_file_never_replaces_another_file() throws IOException {
    Path file = write(ROWS);
    Path other = Files.writeString(folder.resolve("other.csv"), "precious");
    assertThatThrownBy(() -> run(file, 0, "--rejects", other.toString()))
        .hasMessageContaining("overwritten");
    assertThat(other).hasContent("precious");
  }

  @Test
  void version_1_of_the_progress_file_stays_readable() throws IOException {
    String fixture =
        json("{'version':1,'fingerprint':'f','batches':3,'rejected':2,'rejectsBytes':90,")
            + json("'context':'c','finished':true}");
    ProgressFile file = new ProgressFile(Files.writeString(folder.resolve("progress"), fixture));
    Progress progress = new Progress("f", 3, 2, 90, "c", true, RowCounts.NONE);
    assertThat(file.read()).isEqualTo(progress);
    file.write(progress);
    assertThat(file.path()).hasContent(fixture.replace("}", json(",'standardReading':true}")));
    String counts = json(",'rows':{'created':1,'changed':2,'unchanged':3,'skipped':4}}");
    Files.writeString(file.path(), fixture.replace("}", counts));
    assertThat(file.read())
        .isEqualTo(new Progress("f", 3, 2, 90, "c", true, new RowCounts(1, 2, 3, 4)));
    Files.writeString(file.path(), fixture.replace(":1,", ":2,"));
    assertThatThrownBy(file::read).hasMessageContaining("not a progress file of this release");
  }
}
