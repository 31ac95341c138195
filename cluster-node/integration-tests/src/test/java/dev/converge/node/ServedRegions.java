package dev.converge.node;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.region.TestRegion;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.testing.Alarms;
import dev.converge.pekko.EntityType;
import dev.converge.projection.Change;
import dev.converge.projection.ConvergeSource;
import dev.converge.projection.JdbcProjections;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The regions {@code eu}, of two workers, and {@code us}, of one, with access rules, files and
 * alarms. Each ring adds 1 to the counter {@link #RINGS}, which {@code eu} projects into a table.
 */
final class ServedRegions implements AutoCloseable {
  static final int PARTITIONS = 4;
  static final String RINGS = "rings";
  static final long QUOTA = 3_000_000;
  static final EntityType<CounterType.Add, CounterType.Added, BigInteger> COUNTER =
      new CounterType().type();
  static final EntityType<Alarms.Change, Alarms.Change, Alarms.Alarm> ALARM =
      Alarms.TYPE.onFinal(
          "count",
          Alarms.Ring.class,
          (ring, at) -> at.run(COUNTER, RINGS, new CounterType.Add(BigInteger.ONE)));

  /** A plugin has no constructor parameters. */
  private static volatile String readModel = "";

  final Issuer issuer = new Issuer();
  final TestRegion eu;
  final TestRegion us;

  /** Inserts a row for each change of a counter, so that a duplicate shows in the sum. */
  public static final class RingsProjection implements ActorPlugin {
    @Override
    public Config settings() {
      return JdbcProjections.settings("postgres-dialect");
    }

    @Override
    public void start(ActorSystem<Void> system, ConvergeNode node) {
      JdbcProjections.startSingleton(
          system,
          RINGS,
          ConvergeSource.of(node.entities(), COUNTER),
          ServedRegions::connect,
          RingsProjection::apply);
    }

    private static void apply(Connection connection, Change<CounterType.Added, BigInteger> change)
        throws SQLException {
      try (PreparedStatement insert = connection.prepareStatement("INSERT INTO added VALUES (?)")) {
        if (change instanceof Change.FirstState<CounterType.Added, BigInteger> first) {
          insert.setLong(1, first.state().longValueExact());
          insert.executeUpdate();
        } else if (change instanceof Change.Event<CounterType.Added, BigInteger> event) {
          insert.setLong(1, event.event().by().longValueExact());
          insert.executeUpdate();
        }
      }
    }
  }

  ServedRegions(Path folder) throws Exception {
    createReadModel();
    Path plugins = Files.createDirectories(folder.resolve("plugins"));
    try (JarOutputStream jar =
        new JarOutputStream(Files.newOutputStream(plugins.resolve("rings.jar")))) {
      jar.putNextEntry(new JarEntry("META-INF/services/" + ActorPlugin.class.getName()));
      jar.write(RingsProjection.class.getName().getBytes(UTF_8));
    }
    Principal operator = new Principal("ops", Role.OPERATE, Scopes.ALL, Optional.empty());
    Files.write(folder.resolve("tokens"), List.of(Token.of(operator, RuledNode.OPERATOR).line()));
    String settings =
        """
        converge {
          files { enabled = on, quota = %s }
          edge.telemetry.hot = 0s
          timers.takeover-delay = 500ms
          entities { plugins = %s, archive = archive }
          security { tokens-file = %s, jwt { issuer = "%s", audience = converge } }
        }
        """
            .formatted(
                QUOTA,
                ConfigUtil.quoteString(plugins.toString()),
                ConfigUtil.quoteString(folder.resolve("tokens").toString()),
                issuer.url());
    eu = new TestRegion(folder, "eu", PARTITIONS).settings(settings + RuledNode.RULES);
    us = new TestRegion(folder, "us", PARTITIONS).settings(settings + RuledNode.RULES);
    eu.building(node -> node.serve(ALARM).withActorPlugins());
    us.building(node -> node.serve(ALARM));
    TestRegion.connect(eu, us);
  }

  void start() throws Exception {
    us.launch(1);
    eu.start(2, 1); // the projection begins on the oldest, which a test stops
    us.awaitBalanced();
  }

  private static void createReadModel() {
    readModel = TestPostgres.newDatabase();
    TestPostgres.execute(readModel, "CREATE TABLE added (amount BIGINT)");
  }

  private static Connection connect() throws SQLException {
    return DriverManager.getConnection(readModel, "postgres", "");
  }

  static long projectedRings() throws SQLException {
    try (Connection connection = connect();
        Statement query = connection.createStatement();
        ResultSet sum = query.executeQuery("SELECT sum(amount) FROM added")) {
      sum.next();
      return sum.getLong(1);
    }
  }

  static HttpResponse<byte[]> send(
      URI worker, String token, String method, String path, byte[] body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(worker.resolve(path))
            .timeout(RuledNode.LIMIT)
            .header("Authorization", "Bearer " + token)
            .method(method, BodyPublishers.ofByteArray(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
  }

  static byte[] ok(HttpResponse<byte[]> response) {
    assertThat(response.statusCode())
        .as(() -> response.uri() + ": " + new String(response.body(), UTF_8))
        .isEqualTo(200);
    return response.body();
  }

  static byte[] get(URI worker, String token, String path) {
    return ok(send(worker, token, "GET", path, new byte[0]));
  }

  /** Posts JSON, with single quotes, as the operator. */
  static void post(URI worker, String path, String json) {
    byte[] body = json.replace('\'', '"').getBytes(UTF_8);
    ok(send(worker, RuledNode.OPERATOR, "POST", path, body, "Content-Type", "application/json"));
  }

  static void patch(URI worker, String entity, String fields) {
    post(worker, "/v1/entities/" + entity, "{'command':'patch','fields':{" + fields + "}}");
  }

  @Override
  public void close() {
    eu.close();
    us.close();
    issuer.close();
  }
}
