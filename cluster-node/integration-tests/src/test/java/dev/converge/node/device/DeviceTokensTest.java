package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.ReadLevel;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.testing.Loopback;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Java devices whose tokens are rotated, widened, or replaced by those of another user. */
@Tag("integration")
@Timeout(60)
class DeviceTokensTest {
  private static final Peer SELF = Loopback.peer("node-1");
  private static final Map<String, Integer> FIELDS = Map.of("n", 1);

  /** No periodic sync and no poll of the supplier comes within a test's timeout. */
  private static final Settings SLOW = backoff(600_000);

  @TempDir static Path home;
  private static Issuer issuer;
  private static ConvergeNode node;

  @TempDir Path folder;
  private final AtomicReference<String> token = new AtomicReference<>("");

  @BeforeAll
  static void start() throws Exception {
    issuer = new Issuer();
    Files.write(
        home.resolve("tokens"),
        Stream.of("van", "van-2")
            .map(name -> new Principal(name, Role.WRITE, Scopes.ALL, Optional.empty()))
            .map(who -> Token.of(who, "token-of-" + who.name()).line())
            .toList());
    String settings =
        Loopback.closed(SELF, home.resolve("node"))
            + """
            converge {
              documents.job.resolver = field-merge
              security.tokens-file = "%s/tokens"
              security.jwt { issuer = "%s", audience = converge, roles = realm_access.roles, types = scopes }
            }
            """
                .formatted(home.toString().replace('\\', '/'), issuer.url());
    Path file = Files.writeString(home.resolve("node.conf"), settings);
    node = ConvergeNode.builder(ConfigLoader.load(file)).start();
  }

  @AfterAll
  static void stop() {
    node.stop();
    issuer.close();
  }

  private static Settings backoff(long millis) {
    return new Settings(
        millis, millis, 0.25, 600_000, 10, 50_000, 600_000, 100, 1 << 18, 5, 3_600_000);
  }

  private static String jwt(String subject, String... scopes) throws Exception {
    return issuer.sign(issuer.claims().subject(subject).claim("scopes", List.of(scopes)).build());
  }

  private EdgeConfig device() {
    return EdgeConfig.in(folder.toFile())
        .documents("job")
        .gateway("http://" + SELF.http())
        .settings(SLOW)
        .credential(token::get);
  }

  private static void sync(EdgeClient device) {
    assertThat(device.sync().join().error()).isNull();
  }

  private static void assertApplied(Written write) {
    assertThat(write.verdict().join().status()).isIn(Status.APPLIED, Status.SAFE);
  }

  /** Reopens the device with a token, sends a write, and returns the device's user. */
  private @Nullable String writeWith(String credential) {
    try (EdgeClient device = EdgeClient.open(device().credential(credential))) {
      Written write = device.document("job", device.newId("c/")).patch(FIELDS);
      sync(device);
      assertApplied(write);
      return device.status().user();
    }
  }

  private EdgeClient stoppedWith(String credential) {
    EdgeClient device = EdgeClient.open(device().credential(credential));
    await(() -> device.stopped().isPresent());
    assertThat(device.status().error()).extracting(SyncError::code).isEqualTo("wrong-user");
    return device;
  }

  private void bindAsRelease3(String user) throws Exception {
    EdgeClient.open(device()).close();
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("edge.db"));
        Statement sql = database.createStatement()) {
      sql.execute("INSERT OR REPLACE INTO meta VALUES ('user', '" + user + "')");
    }
  }

  @Test
  void aRotatedTokenIsNotAnotherUser() {
    writeWith("token-of-van");
    assertThat(writeWith("token-of-van-2")).isNull();
  }

  @Test
  void aJwtWithoutASubjectNamesNoUser() throws Exception {
    for (String client : List.of("till", "till-2")) {
      writeWith(
          issuer.sign(
              issuer
                  .claims()
                  .subject(null)
                  .claim("scopes", "job")
                  .claim("client_id", client)
                  .build()));
    }
  }

  @Test
  void aSubjectOwnsTheDirectoryAcrossStaticTokens() throws Exception {
    writeWith("token-of-van");
    assertThat(writeWith(jwt("ada", "job"))).isEqualTo("ada");
    assertThat(writeWith("token-of-van-2")).isEqualTo("ada");
    try (EdgeClient device = stoppedWith(jwt("bob", "job"))) {
      device.acceptNewUser();
      sync(device);
    }
    assertThat(writeWith("token-of-van")).isEqualTo("bob");
  }

  @Test
  void aTokenNameThatRelease3StoredIsDropped() throws Exception {
    bindAsRelease3("van");
    assertThat(writeWith("token-of-van-2")).isNull();
    assertThat(writeWith(jwt("ada", "job"))).isEqualTo("ada");
  }

  @Test
  void aSubjectThatRelease3StoredStays() throws Exception {
    bindAsRelease3("ada");
    stoppedWith(jwt("bob", "job")).close();
    writeWith(jwt("ada", "job"));
    assertThat(writeWith("token-of-van")).isEqualTo("ada");
  }

  @Test
  void aDirectoryBelongsToOneUserUntilThatSignsOut() throws Exception {
    try (EdgeClient phone = EdgeClient.open(device().credential(jwt("ada", "job")))) {
      sync(phone);
      phone.pause();
      phone.document("job", "of-ada").patch(Map.of("title", "a private note of Ada"));
    }
    try (EdgeClient phone = stoppedWith(jwt("bob", "job"))) {
      assertThat(phone.signOutDiscardingUnsent())
          .extracting(QueuedWrite::id)
          .containsExactly("of-ada");
      assertThat(phone.queue().all()).isEmpty();
    }
    assertThat(folder).isEmptyDirectory();
    try (EdgeClient phone = EdgeClient.open(device().credential(jwt("bob", "job")))) {
      phone.want("job", "of-");
      sync(phone);
      assertThat(phone.status().user()).isEqualTo("bob");
      assertThat(phone.entities()).isEmpty();
    }
  }

  @ParameterizedTest(name = "HTTP only: {0}")
  @ValueSource(booleans = {false, true})
  void aNewSubscriptionGetsTheNewestToken(boolean isHttpOnly) throws Exception {
    try (EdgeClient van = EdgeClient.open(device().credential("token-of-van"))) {
      assertApplied(van.document("job", "c/1").patch(FIELDS));
      van.signOutDiscardingUnsent();
    }
    token.set(jwt("ada", "job:b/"));
    try (EdgeClient device = EdgeClient.open(isHttpOnly ? device().httpOnly() : device())) {
      sync(device);
      token.set(jwt("ada", "job:b/", "job:c/"));
      device.want("job", "c/");
      sync(device);
      assertThat(device.entities("job", "c/")).isNotEmpty();
    }
  }

  @Test
  void aWriteOrReadIsDeniedOnlyToTheNewestToken() throws Exception {
    token.set(issuer.token("ada", "read"));
    try (EdgeClient device = EdgeClient.open(device())) {
      device.want("job", "tally/");
      sync(device);
      Written early = device.document("job", "tally/a").increment("n", 10);
      assertThat(early.verdict().join().rule()).isEqualTo("not-allowed");
      sync(device);

      token.set(jwt("ada", "job:tally/a"));
      device.document("job", "tally/a").increment("n", 1);
      assertApplied(device.document("job", "tally/a").increment("n", 2));
      sync(device);
      assertThat(device.queue().refused()).hasSize(1);
      assertThat(device.document("job", "tally/a").view().value().at("/fields/n").asInt())
          .isEqualTo(3);

      token.set(jwt("ada", "job:tally/"));
      assertThat(device.document("job", "tally/b").read(ReadLevel.strong()))
          .succeedsWithin(Duration.ofSeconds(30));
    }
  }

  @Test
  void aDenialCausesNoReconnectionWhileTheTokenIsTheSame() throws Exception {
    String narrow = jwt("ada", "job:b/");
    AtomicInteger calls = new AtomicInteger();
    EdgeConfig config =
        device()
            .settings(backoff(10))
            .credential(() -> {
              calls.incrementAndGet();
              return narrow;
            });
    try (EdgeClient device = EdgeClient.open(config)) {
      device.want("job", "c/");
      sync(device);
      AtomicInteger connections = new AtomicInteger();
      device.listen(
          news -> connections.addAndGet(news.equals(new News.Now(Phase.CONNECTING)) ? 1 : 0));
      int before = calls.get();
      await(() -> calls.get() >= before + 5);
      assertThat(connections).hasValue(0);
    }
  }
}
