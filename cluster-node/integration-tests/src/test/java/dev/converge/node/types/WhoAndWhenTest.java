package dev.converge.node.types;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.typesafe.config.ConfigUtil;
import dev.converge.client.Batch;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.FeedEntry;
import dev.converge.client.FeedQuery;
import dev.converge.client.HistoryEntry;
import dev.converge.client.ProblemException;
import dev.converge.client.Queued;
import dev.converge.client.Write;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.Platform;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.internal.store.SqlDatabase;
import dev.converge.node.NodeBuilder;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.node.region.TestRegion;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.node.types.Expense.Approve;
import dev.converge.pekko.EntityType;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The user whom a server names, and the time at which a device wrote. */
@Tag("integration")
class WhoAndWhenTest {
  private static final String SECRET = "a-secret-that-is-long-enough-for-";
  private static final String ADA = "Åda & co";
  private static final Command APPROVE = Command.of(new Approve());
  private static final Duration OFFLINE = Duration.ofDays(3);

  @TempDir Path folder;

  private String settings() throws IOException {
    Path tokens = folder.resolve("tokens.conf");
    Files.write(
        tokens,
        List.of(line("shop", Role.WRITE), line("till", Role.WRITE), line("ops", Role.OPERATE)));
    return "converge.security { on-behalf-of = [shop], tokens-file = %s }"
        .formatted(ConfigUtil.quoteString(tokens.toString()));
  }

  private static String line(String name, Role role) {
    return Token.of(new Principal(name, role, Scopes.ALL, Optional.empty()), SECRET + name).line();
  }

  private static NodeBuilder serving(NodeBuilder node) {
    return node.serve(HostedType.of(Expense.TYPE))
        .serve(
            HostedType.of(
                EntityType.of("permit", Expense::new)
                    .withModules(Expense.MODULE)
                    .withStates()
                    .linearizable()));
  }

  private static ConvergeClient client(URI node, String name) {
    return ConvergeClient.builder().nodes(List.of(node)).token(SECRET + name).build();
  }

  private static HistoryEntry last(ConvergeClient client, String type, String id) {
    return done(client.entities(type).events(id, -1, 1)).getFirst();
  }

  private static ProblemException problem(CompletionStage<?> call) {
    Throwable error = done(call.handle((_, thrown) -> thrown));
    return (ProblemException) (error instanceof ProblemException ? error : error.getCause());
  }

  @Test
  void aNodeRecordsBoth() throws IOException {
    try (ClusterTestKit cluster =
            ClusterTestKit.builder(1)
                .settings(settings())
                .configure(WhoAndWhenTest::serving)
                .start();
        ConvergeClient shop = client(cluster.uri(1), "shop")) {
      namesUsers(cluster.uri(1), "u1", "u2", "u3");
      timesDevices(cluster.uri(1), "d1", "d2");

      done(shop.entities("escrow").run("tea", Command.of("add").with("amount", 5)));
      done(
          shop.onBehalfOf(ADA)
              .run(
                  new Batch()
                      .add("permit", "p", APPROVE)
                      .add("expense", "e", APPROVE)
                      .add("escrow", "tea", Command.of("take").with("amount", 1))));
      assertThat(
              List.of(
                  last(shop, "permit", "p"),
                  last(shop, "expense", "e"),
                  last(shop, "escrow", "tea")))
          .allSatisfy(it -> assertThat(it.onBehalfOf()).contains(ADA));

      List<FeedEntry> feed = new CopyOnWriteArrayList<>();
      try (var _ = shop.feed(FeedQuery.from("start"), feed::add)) {
        await("the feed")
            .untilAsserted(() -> {
              assertThat(feed)
                  .filteredOn(it -> it.event().id().equals("u2"))
                  .map(FeedEntry::onBehalfOf)
                  .containsExactly(Optional.of(ADA));
              assertThat(feed)
                  .filteredOn(it -> it.event().id().equals("d1"))
                  .map(FeedEntry::deviceTime)
                  .containsExactly(last(shop, "expense", "d1").deviceTime());
            });
      }
      var stored =
          done(cluster.node(1).entities().get(Expense.TYPE, "d1").history(0, 1))
              .events()
              .getFirst()
              .event();
      assertThat(last(shop, "expense", "d1").deviceTime())
          .contains(Instant.ofEpochMilli(stored.deviceTime()));
    }
  }

  @Test
  void aRegionRecordsBothForThePartitionsOfAnotherWorker() throws Exception {
    try (TestRegion region = new TestRegion(folder.resolve("eu"), "eu", 2)) {
      region.settings(settings()).building(WhoAndWhenTest::serving).start(0, 1).awaitBalanced();
      namesUsers(region.http(0), region.idAt(1, "a"), region.idAt(1, "b"), region.idAt(1, "c"));
      timesDevices(region.http(0), region.idAt(1, "e"), region.idAt(1, "f"));
    }
  }

  private static void namesUsers(URI node, String single, String bulk, String batched) {
    try (ConvergeClient shop = client(node, "shop");
        ConvergeClient till = client(node, "till");
        ConvergeClient ops = client(node, "ops")) {
      ConvergeClient ada = shop.onBehalfOf(ADA);
      Write keyed = Write.DEFAULT.key("k");
      done(ada.entities("expense").run(single, APPROVE, keyed));
      done(ada.entities("expense").run(single, APPROVE, keyed));
      done(ada.newSession().entities("expense").batch(List.of(new Queued(bulk, APPROVE))));
      done(
          ada.run(
              new Batch()
                  .add("counter", batched, Command.of("increment"))
                  .add("expense", batched, APPROVE)));
      for (String id : List.of(single, bulk, batched)) {
        assertThat(done(shop.entities("expense").events(id, 0, 9)))
            .singleElement()
            .satisfies(it -> {
              assertThat(it.by()).contains("shop");
              assertThat(it.onBehalfOf()).contains(ADA);
              assertThat(it.deviceTime()).isEmpty();
            });
      }

      assertThat(
              problem(shop.onBehalfOf("bob").entities("expense").run(single, APPROVE, keyed))
                  .status())
          .isEqualTo(422);
      assertThat(problem(shop.onBehalfOf("x".repeat(65)).entities("expense").run(single, APPROVE)))
          .hasMessageContaining("1 to 64 bytes");
      ConvergeClient forged = till.onBehalfOf(ADA);
      for (var call :
          List.of(
              forged.entities("expense").run(single, APPROVE),
              forged.entities("expense").batch(List.of(new Queued(single, APPROVE))),
              forged.run(new Batch().add("expense", single, APPROVE)))) {
        assertThat(problem(call).status()).isEqualTo(403);
        assertThat(problem(call))
            .hasMessageContainingAll("'till'", "converge.security.on-behalf-of");
      }

      done(ops.onBehalfOf("bob").entities("expense").run(single, APPROVE));
      done(shop.entities("expense").run(single, APPROVE));
      assertThat(done(shop.entities("expense").events(single, 0, 9)))
          .map(it -> it.by().orElseThrow() + " " + it.onBehalfOf().orElse("-"))
          .containsExactly("shop " + ADA, "ops bob", "shop -");
    }
  }

  /** The device's clock is a year slow, and three days pass on it before it syncs. */
  private void timesDevices(URI node, String single, String batched) {
    AtomicLong passed = new AtomicLong();
    Platform slow =
        new Platform() {
          @Override
          public SqlDatabase openDatabase(File file) {
            return JVM.openDatabase(file);
          }

          @Override
          public long steadyMillis() {
            return JVM.steadyMillis() + passed.get();
          }

          @Override
          public long wallMillis() {
            return JVM.wallMillis() - Duration.ofDays(365).toMillis() + passed.get();
          }
        };
    EdgeConfig config =
        EdgeConfig.in(folder.resolve("phone").toFile())
            .platform(slow)
            .type(HostedType.of(Expense.TYPE))
            .credential(SECRET + "till");
    try (EdgeClient phone = EdgeClient.open(config.gateway(node.toString()));
        ConvergeClient shop = client(node, "shop")) {
      phone.pause();
      Written alone = phone.entity(Expense.TYPE, single).write(new Approve());
      Written batch =
          phone.batch(b -> {
            b.entity("counter", batched).write(Json.object().put("command", "increment"));
            b.entity(Expense.TYPE, batched).write(new Approve());
          });
      passed.set(OFFLINE.toMillis());
      phone.resume();
      done(alone.verdict());
      done(batch.verdict());
      Instant now = Instant.now();
      for (String id : List.of(single, batched)) {
        HistoryEntry entry = last(shop, "expense", id);
        assertThat(entry.time()).isCloseTo(now, within(1, ChronoUnit.HOURS));
        assertThat(entry.deviceTime().orElseThrow())
            .isCloseTo(now.minus(OFFLINE), within(1, ChronoUnit.HOURS));
      }
    }
  }
}
