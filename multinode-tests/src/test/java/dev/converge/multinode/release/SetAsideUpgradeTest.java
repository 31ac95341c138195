package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.multinode.suite.JsonHttp.Answer;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.DerivedType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testkit.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entity that concurrent writes have damaged under 0.5.0, through a rolling upgrade. */
@Tag("integration")
public class SetAsideUpgradeTest {
  private static final String ACCOUNT = "/v1/entities/account/a";

  /** A deposit, or a withdrawal if it is negative. */
  public record Change(long amount) {}

  /** Throws for an overdraft, as a class for one writer may. */
  public static final class Account extends ReplicatedEntity<Change, Change, Long> {
    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Effect<Change> onCommand(Long balance, Change change) {
      return Effect.persist(change);
    }

    @Override
    public Long onEvent(Long balance, Change change, EventContext context) {
      if (balance + change.amount() < 0) {
        throw new IllegalStateException("overdrawn");
      }
      return balance + change.amount();
    }
  }

  /** The plugin, which both releases load. */
  public static final class AccountType extends DerivedType<Change, Change, Long> {
    public AccountType() {
      super(EntityType.of("account", Account::new).withStates());
    }
  }

  private final NodeGroup group = new NodeGroup(2);
  private final JsonHttp first = http(0);
  private final JsonHttp second = http(1);

  @TempDir private Path folder;

  private JsonHttp http(int node) {
    return new JsonHttp("http://" + group.peers().get(node).http());
  }

  private NodeConfig config(int node) {
    return group.config(node).dataDir(folder.resolve("node-" + node)).build();
  }

  private ReleasedNode released(int node) throws IOException {
    return released(Release.FIFTH, node);
  }

  private ReleasedNode released(Release release, int node) throws IOException {
    String plugins = "converge.entities.plugins = \"" + folder.resolve("plugins") + "\"";
    return ReleasedNode.start(release, config(node), plugins);
  }

  private void upgraded(int node) throws StartupException {
    upgraded(node, new AccountType());
  }

  private void upgraded(int node, HostedType<?, ?, ?> type) throws StartupException {
    group.add(
        node,
        ConvergeNode.builder(config(node))
            .settings(ConfigFactory.parseString("pekko.fail-mixed-versions = off"))
            .serve(type)
            .start());
  }

  private void writePlugin() throws IOException {
    Path jar = Files.createDirectories(folder.resolve("plugins")).resolve("account.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (Class<?> type : SetAsideUpgradeTest.class.getNestMembers()) {
        String name = type.getName().replace('.', '/') + ".class";
        out.putNextEntry(new JarEntry(name));
        try (InputStream in = type.getResourceAsStream("/" + name)) {
          in.transferTo(out);
        }
      }
      out.putNextEntry(new JarEntry("META-INF/services/" + HostedType.class.getName()));
      out.write(AccountType.class.getName().getBytes(UTF_8));
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofMinutes(2)).untilAsserted(assertion);
  }

  private static Answer change(JsonHttp node, long amount) {
    return node.post(ACCOUNT, Map.of("command", "change", "amount", amount));
  }

  private static void awaitBalance(JsonHttp node, long balance) {
    eventually(
        () -> assertThat(node.get(ACCOUNT).body().path("state").asLong()).isEqualTo(balance));
  }

  private Answer dismiss() {
    JsonNode conflict = first.get(ACCOUNT + "/conflicts").body().at("/conflicts/0");
    return first.post(
        "/v1/conflicts/" + conflict.path("id").asText(), Map.of("choose", "as-it-is"));
  }

  @Test
  @SuppressWarnings("try") // the released nodes are used through HTTP
  void theUpgradeMakesItReadableAndTheOlderNodeServesNoOtherState() throws Exception {
    Release.FIFTH.requireJars();
    writePlugin();
    try {
      try (ReleasedNode staying = released(1)) {
        try (ReleasedNode leaving = released(0)) {
          change(first, 100).expectSuccess();
          awaitBalance(second, 100);
          first.post("/v1/faults/partition", Map.of("from", List.of("node-2"))).expectSuccess();
          change(first, -70).expectSuccess();
          change(second, -70).expectSuccess();
          first.delete("/v1/faults").expectSuccess();
          for (JsonHttp node : List.of(first, second)) {
            eventually(() -> assertThat(node.get(ACCOUNT).status()).isEqualTo(500));
          }
        }

        upgraded(0);
        awaitBalance(first, 30);
        eventually(() -> assertThat(group.node(0).isReady()).isTrue());
        change(first, 100).expectSuccess();
        eventually(
            () -> assertThat(second.get(ACCOUNT + "/history").body().path("events")).hasSize(4));
        assertThat(second.get(ACCOUNT).status()).isEqualTo(500);
        assertThat(dismiss().body().toString()).contains("format version 5, which node-2 cannot");
      }

      upgraded(1);
      awaitBalance(second, 130);
      eventually(() -> assertThat(dismiss().status()).isEqualTo(200));
      eventually(
          () -> assertThat(second.get(ACCOUNT + "/conflicts").body().path("conflicts")).isEmpty());
      awaitBalance(second, 130);
    } finally {
      group.running().forEach(group::stop);
    }
  }

  @Test
  @SuppressWarnings("try") // the released nodes are used through HTTP
  void aLinearizableTypeRunsNoCommandBesideANodeThatCouldHaveTheOption() throws Exception {
    Release.SIXTH.requireJars();
    writePlugin();
    var type = new DerivedType<>(new AccountType().type().linearizable()) {};
    try {
      try (ReleasedNode staying = released(Release.SIXTH, 1)) {
        upgraded(0, type);
        eventually(() -> assertThat(group.node(0).isReady()).isTrue());

        eventually(
            () ->
                assertThat(change(first, 1).body().toString())
                    .contains("linearizable on this node but not on node-2", "not-done"));
        assertThat(first.get("/v1/status").body().path("alarms").toString())
            .contains("linearizable-mismatch", "node-2");
        eventually(
            () ->
                assertThat(second.get("/v1/status").body().path("typeDifferences").toString())
                    .contains("linearizable"));
        change(second, 100).expectSuccess();
      }
      upgraded(1, type);

      eventually(() -> assertThat(change(first, 0).status()).isEqualTo(200));
      awaitBalance(second, 100);
    } finally {
      group.running().forEach(group::stop);
    }
  }

  @Test
  @SuppressWarnings("try") // the released nodes are used through HTTP
  void aLinearizableTypeRunsNoCommandBesideAnOlderNode() throws Exception {
    Release.FIFTH.requireJars();
    writePlugin();
    var type = new DerivedType<>(new AccountType().type().linearizable()) {};
    try {
      try (ReleasedNode staying = released(1)) {
        try (ReleasedNode leaving = released(0)) {
          change(first, 100).expectSuccess();
          awaitBalance(second, 100);
        }
        upgraded(0, type);
        eventually(
            () ->
                assertThat(change(first, -70).body().toString())
                    .contains("has not run", "format version 5, which node-2 cannot"));
        assertThat(first.get(ACCOUNT + "?read=linearizable&timeout=1s").status()).isEqualTo(503);
        change(second, -10).expectSuccess();
        awaitBalance(first, 90);
      }
      upgraded(1, type);
      eventually(
          () -> assertThat(second.get(ACCOUNT + "?read=linearizable").status()).isEqualTo(200));
      assertThat(
              Stream.of(first, second)
                  .map(
                      node ->
                          CompletableFuture.supplyAsync(
                              () -> change(node, -70), task -> new Thread(task).start()))
                  .toList())
          .extracting(it -> it.join().status())
          .containsOnlyOnce(200);
      for (JsonHttp node : List.of(first, second)) {
        assertThat(node.get(ACCOUNT + "?read=linearizable").body().path("state").asLong())
            .isEqualTo(20);
        assertThat(node.get(ACCOUNT + "/conflicts").body().path("conflicts")).isEmpty();
      }
    } finally {
      group.running().forEach(group::stop);
    }
  }
}
