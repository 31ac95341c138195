package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.entity.CounterType;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.wire.Forms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node of a release and one of today in one cluster, until the old one is replaced. */
@Tag("integration")
class MixedVersionsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String PROFILE = "/v1/entities/profile/p";
  private static final String TEXT = "/v1/entities/text/t";
  private static final String HISTORY = "/v1/entities/counter/c/history";

  /** Today's classes stand beside jars of other versions of Pekko's modules in this module. */
  private static final Config RAW = ConfigFactory.parseString("pekko.fail-mixed-versions = off");

  private final int port = FreePorts.row(4, new Random());
  private final JsonHttp first = new JsonHttp("http://" + http(1));
  private final JsonHttp second = new JsonHttp("http://" + http(2));

  @TempDir private Path folder;

  private Endpoint http(int node) {
    return new Endpoint("127.0.0.1", port + 2 * node - 2);
  }

  private Endpoint remote(int node) {
    return new Endpoint("127.0.0.1", port + 2 * node - 1);
  }

  private NodeConfig config(int node) {
    int other = 3 - node;
    return new NodeConfig(
        "node-" + node,
        folder.resolve("node-" + node),
        http(node),
        remote(node),
        List.of(new Peer("node-" + other, remote(other), http(other))),
        1 << 20,
        false,
        Map.of(
            "profile",
            new NodeConfig.DocumentTypeConfig(
                NodeConfig.Resolver.FIELD_MERGE,
                NodeConfig.OnDeleteUpdate.UPDATE_WINS,
                NodeConfig.OnCreateCreate.MERGE)),
        EntitiesConfig.DEFAULT,
        DatabaseConfig.H2_FILE, // the old version comes back to it
        true,
        List.of());
  }

  private static void write(JsonHttp node, String entity, int by) {
    node.post("/v1/entities/counter/" + entity, Map.of("command", "increment", "by", by))
        .expectSuccess();
    node.post("/v1/data/visits", Map.of("type", "gcounter", "op", "increment", "by", by))
        .expectSuccess();
  }

  /** What is asked for, once it is so; what it is in the end, if it never is. */
  private static void await(Supplier<String> asked, String expected) {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!asked.get().contains(expected) && System.nanoTime() < end) {
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
    assertThat(asked.get()).contains(expected);
  }

  private void awaitBoth(String path, String expected) {
    for (JsonHttp node : List.of(first, second)) {
      await(() -> node.get(path).body().toString(), expected);
    }
  }

  private ReleasedNode startFirstRelease(int node) {
    try {
      return ReleasedNode.start(Release.FIRST, config(node));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aPeerOfTheFirstReleaseIsRefusedWithTheUpgradeStepAndItsDataStillOpens() throws Exception {
    Release.FIRST.requireJars();
    CompletableFuture<ReleasedNode> starting =
        CompletableFuture.supplyAsync(() -> startFirstRelease(1));
    ReleasedNode old = startFirstRelease(2);
    try {
      ReleasedNode upgraded = starting.join();
      try {
        await(() -> first.get("/v1/replicas").body().toString(), "\"refusesWrites\":null");
        write(first, "c", 1);
        awaitBoth("/v1/entities/counter/c", "\"value\":1");
        awaitBoth("/v1/entities/counter/c", "\"final\":true");
      } finally {
        upgraded.close();
      }
      ConvergeNode today = ConvergeNode.start(config(1), RAW);
      try (today) {
        await(this::printed, "upgrade all nodes from release 1 to release 2");
        write(first, "c", 10);
        write(second, "c", 100);
        assertThat(today.cluster().member("node-2").orElseThrow().reachable()).isFalse();

        old.close();
        ConvergeNode replaced = ConvergeNode.start(config(2), RAW);
        try (replaced) {
          awaitBoth("/v1/replicas", "\"written\":" + Forms.AUTOMATIC);
          agreeOn(111, 111);
        }
      }
    } finally {
      old.kill();
    }
  }

  @Test
  void aMixedClusterAgreesOnTheFirstFormatUntilTheHoldEnds() throws Exception {
    NodeConfig other = config(2).toBuilder().database(DatabaseConfig.DEFAULT).build();
    ReleasedNode old = ReleasedNode.start(Release.SECOND, other, "converge.upgrade.hold = on");
    try {
      ConvergeNode today =
          ConvergeNode.start(config(1).toBuilder().database(DatabaseConfig.DEFAULT).build(), RAW);
      try (today) {
        awaitBoth("/v1/replicas", "\"refusesWrites\":null");
        write(first, "c", 1);
        write(second, "c", 10);
        agreeOn(11, 11);
        first.post(TEXT, Map.of("command", "splice", "index", 0, "text", "hello")).expectSuccess();
        first
            .post(PROFILE, Map.of("command", "patch", "fields", Map.of("visits", 1)))
            .expectSuccess();
        Map<String, Object> edit = Map.of("op", "increment", "path", "visits", "value", 2);
        first.post(PROFILE, Map.of("command", "edit", "edits", List.of(edit))).expectSuccess();
        awaitBoth(PROFILE, "\"visits\":3");
        awaitBoth(TEXT, "\"text\":\"hello\"");
        assertThat(first.get("/v1/replicas").body().path("forms").toString())
            .isEqualTo("{\"written\":1,\"held\":false,\"read\":{\"node-1\":6,\"node-2\":1}}");
        assertThat(second.get("/v1/replicas").body().at("/forms/written").asInt()).isEqualTo(1);

        old.close();
        write(first, "c", 100);
        ConvergeNode replaced = ConvergeNode.start(other, RAW);
        try (replaced) {
          awaitBoth("/v1/replicas", "\"written\":" + Forms.AUTOMATIC);
          write(first, "c", 1_000);
          write(second, "c", 10_000);
          agreeOn(11_111, 11_111);
          awaitBoth(PROFILE, "\"visits\":3");
          awaitBoth(TEXT, "\"text\":\"hello\"");
        }
      }
    } finally {
      old.kill();
    }
  }

  /** Returns the commit that {@code multinode-tests/beside} has built, or else releases. */
  static List<Release> formerVersions() {
    String lib = System.getProperty("converge.former");
    return lib == null ? RollingReplacementTest.releases() : List.of(Release.in(Path.of(lib)));
  }

  /** Each node runs on what the other version wrote. */
  @ParameterizedTest
  @MethodSource("formerVersions")
  void aFormerCommitAndTodayAgreeThereAndBack(Release former) throws Exception {
    NodeConfig config = config(1).toBuilder().database(DatabaseConfig.DEFAULT).build();
    // With a secret, the versions have only the link in common.
    String secret = "converge.link.secret = the-secret-of-both-versions";
    Config raw = ConfigFactory.parseString(secret).withFallback(RAW);
    ReleasedNode other =
        ReleasedNode.start(
            former, config(2).toBuilder().database(DatabaseConfig.DEFAULT).build(), secret);
    try {
      ConvergeNode today = ConvergeNode.start(config, raw);
      try {
        awaitBoth("/v1/replicas", "\"written\":" + Forms.AUTOMATIC);
        write(first, "c", 1);
        write(second, "c", 10);
        today
            .entities()
            .get(new CounterType().type(), "c")
            .run(new CounterType.Add(BigInteger.valueOf(100)), RunOptions.DEFAULT.by("shop"))
            .toCompletableFuture()
            .join();
        agreeOn(111, 11);
        // This event names its resolver settings, in a field that the former version may not know.
        first.post(PROFILE, Map.of("command", "patch", "fields", Map.of("new", 1))).expectSuccess();
        second
            .post(PROFILE, Map.of("command", "patch", "fields", Map.of("old", 2)))
            .expectSuccess();
        awaitBoth(PROFILE, "{\"new\":1,\"old\":2}");
        assertThat(first.get(HISTORY).body().toString()).contains("\"by\":\"shop\"");
      } finally {
        today.stop();
      }
      ReleasedNode back = ReleasedNode.start(former, config, secret);
      try {
        write(first, "c", 1_000);
        write(second, "c", 10_000);
        agreeOn(11_111, 11_011);
        awaitBoth(PROFILE, "{\"new\":1,\"old\":2}");
      } finally {
        back.close();
      }
      ConvergeNode again = ConvergeNode.start(config, raw);
      try {
        write(second, "c", 100_000);
        agreeOn(111_111, 111_011);
        assertThat(first.get(HISTORY).body().toString()).contains("\"by\":\"shop\"");
      } finally {
        again.stop();
      }
    } finally {
      other.close();
    }
  }

  private void agreeOn(int entity, int value) {
    awaitBoth("/v1/entities/counter/c", "\"value\":" + entity + "}");
    awaitBoth("/v1/entities/counter/c", "\"final\":true");
    awaitBoth("/v1/data/visits", "\"value\":" + value + "}");
    assertThat(first.get("/v1/entities/counter/c").body())
        .isEqualTo(second.get("/v1/entities/counter/c").body());
  }

  private String printed() {
    try {
      return Files.readString(folder.resolve("node-2.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
