package dev.converge.node.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.rules.internal.CelRulesProvider;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.EntitySource;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the context and the name of a write can reveal to its author. */
@Tag("integration")
@Timeout(120)
class DisclosureTest {
  private static ConvergeNode node;
  private static AccessRules rules;
  private static EntitySource entities;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    Map<String, Object> own =
        Map.of(
            "converge.node.name", "a",
            "converge.node.data-dir", directory.toString(),
            "converge.documents.page.resolver", "last-writer-wins",
            "converge.access.page.readers", "['user:ann', 'user:bob']",
            "converge.access.page.create", "user.id == 'ann'",
            "converge.access.page.update", "user.id != 'eve'",
            "converge.access.page.history", "user.id == 'ann'");
    LoadedConfig config = ConfigLoader.load(ConfigFactory.parseMap(own));
    node = ConvergeNode.builder(config).withoutHttp().start();
    entities = node.entities()::get;
    rules =
        new CelRulesProvider()
            .compile(config.node().rules(), config.node().documents(), node.types(), () -> false);
    await().atMost(Duration.ofSeconds(60)).until(node::isReady);
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  @SuppressWarnings("unchecked") // its own parser makes its commands
  private static HostedType<Object, Object, Object> page() {
    return (HostedType<Object, Object, Object>)
        node.types().stream()
            .filter(it -> it.type().name().equals("page"))
            .findFirst()
            .orElseThrow();
  }

  private static EntityAnswer<Object> patch(
      String user, String id, String values, RunOptions options) {
    String json = ("{'command':'patch','fields':{" + values + "}}").replace('\'', '"');
    Fields fields = Fields.of("the command", Json.read(json.getBytes(UTF_8)));
    Object command = page().command(fields.text("command"), fields);
    return rules
        .guard(page(), id, User.of(user, List.of()), entities)
        .run(command, options)
        .toCompletableFuture()
        .join();
  }

  private static String valuesOf(EntityAnswer<Object> answer) {
    return ((Document.State) answer.state()).values().toString();
  }

  @Test
  void anOldContextRestoresOldValuesOnlyForAReaderOfTheHistory() {
    RunOptions old =
        RunOptions.DEFAULT.withSeen(patch("ann", "old", "'secret':1", RunOptions.DEFAULT).token());
    patch("ann", "old", "'secret':null,'title':2", RunOptions.DEFAULT);

    assertThat(valuesOf(patch("bob", "old", "'note':3", old))).isEqualTo("{note=3, title=2}");
    assertThat(valuesOf(patch("ann", "old", "'note':4", old))).isEqualTo("{note=4, secret=1}");
  }

  private static RunOptions named(String content) {
    return RunOptions.DEFAULT.withRequest(new OriginId("name"), content.getBytes(UTF_8));
  }

  @Test
  void onlyAReaderLearnsThatARequestNameIsInUse() {
    // Events have the hashes of their commands only once the cluster has formed.
    AtomicInteger attempts = new AtomicInteger();
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> {
          String id = "named" + attempts.incrementAndGet();
          patch("ann", id, "'title':1", named("first"));
          assertThatThrownBy(() -> patch("bob", id, "'title':2", named("second")))
              .hasCauseInstanceOf(RequestReusedException.class);
        });

    assertThatThrownBy(() -> patch("eve", "named" + attempts.get(), "'title':2", named("second")))
        .hasCauseInstanceOf(AccessDeniedException.class);
  }
}
