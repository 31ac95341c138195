package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.ReplicatedEntity;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator and a real node whose hook fails. */
@Tag("integration")
class HooksCommandTest {
  record Send(String text) {}

  private static final class Mailbox extends ReplicatedEntity<Send, Send, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Send> onCommand(Integer count, Send send) {
      return Effect.persist(send);
    }

    @Override
    public Integer onEvent(Integer count, Send send, EventContext context) {
      return count + 1;
    }
  }

  @TempDir Path folder;
  private final NodeGroup group = new NodeGroup(1);
  private final List<String> sent = new CopyOnWriteArrayList<>();
  private volatile boolean hangs = true;
  private final EntityType<Send, Send, Integer> type =
      EntityType.of("mail", Mailbox::new).withFinalHook(this::send);

  private CompletionStage<?> send(FinalEvent<Send> event) {
    if (hangs && event.id().startsWith("bad")) {
      return new CompletableFuture<>();
    }
    sent.add(event.outcome().event().payload().text());
    return CompletableFuture.completedFuture(null);
  }

  private NodeConfig config(String data) {
    return group
        .place(0, NodeConfig.builder("a").access(AccessConfig.ANONYMOUS_OPERATORS))
        .peers(List.of())
        .dataDir(folder.resolve(data))
        .build();
  }

  private NodeBuilder node(String data) {
    return ConvergeNode.builder(config(data))
        .settings(ConfigFactory.parseString("converge.entities.hook-timeout = 500ms"))
        .host(type);
  }

  private void write(ConvergeNode node, String id, String... texts) {
    for (String text : texts) {
      node.entities().get(type, id).run(new Send(text)).toCompletableFuture().join();
    }
  }

  /** Returns the exit code and the output. */
  private String run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--url", "http://" + group.peers().get(0).http()));
    StringWriter out = new StringWriter();
    int code =
        Main.commandLine(
                Main.class,
                _ -> {
                  throw new AssertionError("these commands start no node");
                })
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(all.toArray(String[]::new));
    return code + " " + out;
  }

  private static void eventually(ThrowingRunnable assertion) {
    Waits.await("the assertion").untilAsserted(assertion);
  }

  @Test
  void failing_hooks_are_listed_skipped_and_retried_and_survive_a_restore() throws Exception {
    Path backup = folder.resolve("backup");
    try (ConvergeNode node = node("first").start()) {
      assertThat(run("hooks")).startsWith("0 ").contains("failing entities: 0");
      write(node, "bad/1", "skipped", "kept");
      write(node, "bad 2", "dropped", "dropped too");
      write(node, "good", "once");
      eventually(() -> assertThat(run("hooks")).contains("entities: 2, waiting events: 4"));
      assertThat(run("hooks", "list")).startsWith("1 ").contains("bad/1", "a:1", "within 500 ms");

      assertThat(run("status")).startsWith("0 ").contains("a hook: mail/bad/1 ");
      assertThat(run("status", "--fail-on-alarm")).startsWith("1 ");

      assertThat(run("hooks", "skip")).startsWith("2 ");
      assertThat(run("hooks", "skip", "mail", "good")).startsWith("1 ").contains("skipped: 0");
      assertThat(run("hooks", "skip", "mail", "bad 2", "--all")).contains("skipped: 2");
      assertThat(run("hooks", "skip", "mail", "bad/1")).startsWith("0 ").contains("skipped: 1");
      assertThat(run("backup", "--out", backup.toString())).startsWith("0 ");
    }
    OfflineRestore.run(config("restored"), backup, BackupContents.check(backup), null);
    try (ConvergeNode node = node("restored").start()) {
      eventually(() -> assertThat(run("hooks")).contains("bad/1", "a:2"));
      assertThat(run("hooks", "retry")).startsWith("0 ").contains("retried: 1");
      hangs = false;
      assertThat(run("hooks", "retry", "mail", "bad/1")).contains("retried");
      eventually(() -> assertThat(node.entities().hooks().waiting()).isZero());
      assertThat(run("hooks")).startsWith("0 ");
      assertThat(run("status", "--fail-on-alarm")).startsWith("0 ");
    }
    assertThat(sent).containsExactly("once", "kept");
  }
}
