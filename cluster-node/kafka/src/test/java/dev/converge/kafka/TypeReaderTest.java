package dev.converge.kafka;

import static dev.converge.kafka.FeedPositionTest.APPLIED;
import static dev.converge.kafka.FeedPositionTest.entry;
import static dev.converge.kafka.FeedPositionTest.page;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Failover between nodes that a real cluster does not become on demand. */
class TypeReaderTest {
  private static final String ONE_EVENT = page("c1", entry(1, APPLIED));

  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  /** Adds a node that always gives this response. */
  private void node(int status, String body) throws IOException {
    node(() -> status, body);
  }

  private void node(IntSupplier status, String body) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] bytes = body.replace('\'', '"').getBytes(UTF_8);
          exchange.sendResponseHeaders(status.getAsInt(), bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
    server.start();
    servers.add(server);
  }

  private TypeReader reader() {
    String urls =
        servers.stream()
            .map(one -> "http://127.0.0.1:" + one.getAddress().getPort())
            .collect(joining(","));
    Settings settings = new Settings(ConnectorSettingsTest.valid(urls, "order"));
    return new TypeReader(
        "order",
        "c0",
        settings.urls().stream().map(url -> new FeedNode(url, settings)).toList(),
        settings);
  }

  @Test
  void another_node_delivers_what_some_cannot() throws Exception {
    node(502, "<html>Bad Gateway</html>");
    node(410, "{'detail':'compacted'}");
    node(200, page("c1", entry(1, "'decision':'unreadable','reason':'corrupt'")));
    node(200, ONE_EVENT);
    assertThat(reader().next()).extracting(SourceRecord::key).containsExactly("o1");
  }

  @Test
  void a_node_that_responds_but_has_nothing_new_is_left() throws Exception {
    node(200, "{'next':'c0','end':true,'events':[],'heldBackBy':['node-2']}");
    node(200, ONE_EVENT);
    TypeReader reader = reader();
    Child.await("the second node's event").until(() -> hasEvent(reader.next()));
  }

  @Test
  void a_node_with_old_code_is_left_for_one_that_has_just_restarted() throws Exception {
    AtomicBoolean isRestarting = new AtomicBoolean(true);
    node(() -> isRestarting.getAndSet(false) ? 503 : 200, ONE_EVENT);
    node(200, "{'next':'c0','end':true,'events':[],'heldBackBy':['node-2'],'blocked':'upgrade'}");
    TypeReader reader = reader();
    List<SourceRecord> records = new ArrayList<>();
    // Polls are at least 250 ms apart, so at most 21 precede the switch on any machine.
    for (int polls = 0; polls < 30 && !hasEvent(records); polls++) {
      records.addAll(reader.next());
    }
    assertThat(records).extracting(SourceRecord::key).contains("o1");
  }

  private static boolean hasEvent(List<SourceRecord> records) {
    return records.stream().anyMatch(one -> one.key().equals("o1"));
  }

  @Test
  void an_unavailable_cluster_fails_no_task_and_sends_no_heartbeat() throws Exception {
    node(503, "{'detail':'starting'}");
    assertThat(reader().next()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          410 | {'detail':'restored'}                    | reset its offsets
          400 | {'detail':'bad','parameter':'from'}      | reset its offsets
          400 | {'detail':'unknown','parameter':'type'}  | Correct converge.types
          401 | {'detail':'expired'}                     | Set converge.token
          404 | {'detail':'no route'}                    | Check that converge.urls
          """)
  void a_refusal_fails_the_task_with_its_remedy(int status, String body, String remedy)
      throws IOException {
    node(status, body);
    node(503, "{}");
    assertThatThrownBy(reader()::next)
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("type 'order'", "responded with " + status, remedy);
  }

  @Test
  void numbers_keep_all_their_digits() throws Exception {
    String number = "9".repeat(1_000) + "." + "1".repeat(999) + "0";
    node(200, page("c1", entry(1, "'decision':'state','event':null,'state':" + number)));
    assertThat((String) reader().next().get(0).value()).contains("\"state\":" + number + "}");
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 302, 403, 404})
  void the_page_of_a_proxy_fails_no_task(int status) throws Exception {
    node(status, "<html>Maintenance</html>");
    assertThat(reader().next()).isEmpty();
  }
}
