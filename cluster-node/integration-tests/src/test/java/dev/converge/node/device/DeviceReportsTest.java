package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.await;
import static dev.converge.node.device.OneGateway.offline;
import static dev.converge.node.device.OneGateway.settle;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.OfflineException;
import dev.converge.edge.client.QueueStatistics;
import dev.converge.edge.client.ReadLevel;
import dev.converge.edge.client.View;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Settings;
import dev.converge.node.json.Json;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The answers of a real client and its node to applications and operators. */
class DeviceReportsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final long HOUR = 3_600_000;

  /** No live states and no timers: the device syncs only when it is asked to. */
  private static final Settings ON_DEMAND =
      new Settings(HOUR, HOUR, 0, HOUR, HOUR, 0, 60_000, 500, 1 << 18, 5, HOUR);

  private static OneGateway gateway;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    gateway = new OneGateway(folder);
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  private static int price(CompletableFuture<View> read) {
    assertThat(read).succeedsWithin(LIMIT);
    return read.join().value().at("/fields/price").asInt();
  }

  private static String setPrice(EdgeClient shop, int price) {
    shop.document("note", "tea").patch(Map.of("price", price));
    settle(shop);
    return shop.document("note", "tea").token();
  }

  @Test
  void each_read_level_asks_the_gateway_only_when_it_has_to() {
    try (EdgeClient shop = offline(gateway.device("shop"));
        EdgeClient till =
            offline(
                gateway.device("reader").settings(ON_DEMAND).read("note", ReadLevel.strong()))) {
      EdgeDocument tea = till.document("note", "tea");
      String first = setPrice(shop, 1);
      settle(till);
      String second = setPrice(shop, 2);
      assertThat(price(tea.read(ReadLevel.session()))).isEqualTo(1);
      assertThat(price(tea.read(ReadLevel.eventual(Duration.ofHours(1))))).isEqualTo(1);
      assertThat(price(tea.read(ReadLevel.causal(first)))).isEqualTo(1);
      assertThat(price(tea.read(ReadLevel.causal(second)))).isEqualTo(2);
      setPrice(shop, 3);
      assertThat(price(tea.read(ReadLevel.eventual(Duration.ZERO)))).isEqualTo(3);
      setPrice(shop, 4);
      assertThat(price(tea.read())).as("strong, by its type").isEqualTo(4);

      till.pause();
      String unseen = setPrice(shop, 5);
      assertThat(price(tea.read(ReadLevel.eventual(Duration.ZERO)))).isEqualTo(4);
      for (ReadLevel level : List.of(ReadLevel.strong(), ReadLevel.causal(unseen))) {
        assertThat(tea.read(level))
            .failsWithin(LIMIT)
            .withThrowableThat()
            .withCauseInstanceOf(OfflineException.class);
      }
    }
  }

  @Test
  void a_network_that_returns_starts_a_sync_whose_counts_are_told() throws Exception {
    try (EdgeClient phone = offline(gateway.device("counted").settings(ON_DEMAND))) {
      settle(phone);
      phone.networkChanged(false);
      JsonNode add = Json.tree(Map.of("command", "add", "item", "tea"));
      phone.entity("cart", "closed").write(add);
      phone.document("note", "counted").patch(Map.of("title", "tea"));
      phone.document("note", "counted").delete();
      gateway.call("POST", "/v1/entities/cart/closed", add.toString());
      gateway.call("POST", "/v1/entities/cart/closed", "{\"command\":\"checkout\"}");
      assertThat(phone.queue().statistics())
          .extracting(QueueStatistics::phase, QueueStatistics::pending)
          .containsExactly(Phase.OFFLINE, 3);

      List<News> news = new CopyOnWriteArrayList<>();
      phone.listen(news::add);
      phone.networkChanged(true);
      await(() ->
          news.stream().anyMatch(one -> one instanceof News.Synced sync && sync.error() == null));
      assertThat(news).contains(new News.Synced(3, 2, 0, 1, null));
      assertThat(phone.queue().statistics())
          .extracting(
              QueueStatistics::pending,
              QueueStatistics::synced,
              QueueStatistics::failed,
              QueueStatistics::total)
          .containsExactly(0, 2, 1, 3);
    }
    assertThat(
            gateway.call("GET", "/v1/entities/note/counted", "").at("/state/deleted").asBoolean())
        .isTrue();
    try (InputStream in = URI.create(gateway.url() + "/metrics").toURL().openStream()) {
      assertThat(
              new String(in.readAllBytes(), UTF_8)
                  .replace("\"", "")
                  .lines()
                  .filter(line -> line.matches("converge_sync\\S+ [1-9].*"))
                  .map(line -> line.split(" ")[0]))
          .contains(
              "converge_sync_latency_seconds_count{tenant=}",
              "converge_sync_apply_seconds_count",
              "converge_sync_behind_rows_count",
              "converge_sync_failures_total",
              "converge_sync_verdicts_total{is=refused}",
              "converge_sync_bytes_total{direction=down,stage=sent}");
    }
  }

  @Test
  void both_ends_log_the_session_the_convergence_and_why_a_write_lost() throws Exception {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    List<Logger> loggers =
        Stream.of("dev.converge.edge", "dev.converge.node.sync")
            .map(name -> (Logger) LoggerFactory.getLogger(name))
            .toList();
    loggers.forEach(logger -> logger.addAppender(log));
    loggers.forEach(logger -> logger.setLevel(Level.TRACE));
    try (EdgeClient phone = offline(gateway.device("logged").settings(ON_DEMAND))) {
      phone.document("note", "logged").patch(Map.of("title", "tea"));
      settle(phone);
      gateway.call(
          "POST", "/v1/entities/note/logged", "{\"command\":\"patch\",\"fields\":{\"cups\":2}}");
      phone.document("note", "logged").delete();
      settle(phone);
    } finally {
      loggers.forEach(logger -> logger.detachAppender(log));
      loggers.forEach(logger -> logger.setLevel(null));
    }
    ILoggingEvent atNode =
        log.list.stream()
            .filter(line -> line.getFormattedMessage().contains("writes=1 convergence_timestamp="))
            .findFirst()
            .orElseThrow();
    assertThat(atNode.getKeyValuePairs().get(0).key).isEqualTo("sync_session_id");
    String sync = "sync=" + atNode.getKeyValuePairs().get(0).value;
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anyMatch(line ->
            line.matches(sync + " device=logged node=node-1 up=1 .* convergence_timestamp=.*"))
        .anyMatch(line -> line.matches(sync + " sent \\d+ bytes as \\d+"))
        .anyMatch(
            line -> line.matches("sync=.* seen=.*node-1.* why=.*the deletion is concurrent.*"));
  }
}
