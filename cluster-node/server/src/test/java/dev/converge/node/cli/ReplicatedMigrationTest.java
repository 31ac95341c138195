package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.entity.Cart;
import dev.converge.node.entity.CartEvent;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Loopback;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.migration.MigrationAdapter;
import dev.converge.pekko.migration.OldEvent;
import dev.converge.pekko.migration.OldPayload;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Journals that stock Pekko has written on three replicas migrate to equal states. For the long
 * form, set {@code -Dtests.migrated-events=100000}.
 */
@Tag("integration")
class ReplicatedMigrationTest {
  private static final int EVENTS =
      Integer.getInteger(
          "tests.migrated-events", Boolean.getBoolean("tests.full") ? 100_000 : 1_200);
  private static final int CARTS = Math.max(2, EVENTS / 5_000);
  private static final int STEPS = 50;
  private static final String HALT_AT = "tests.halt-at";

  @TempDir Path directory;
  private final StringWriter output = new StringWriter();

  /** Converts the old events. It can hang at one of them, for the test to kill its process. */
  public static final class Adapter implements MigrationAdapter<CartEvent> {
    private int left = Integer.getInteger(HALT_AT, -1);

    @Override
    public String type() {
      return "cart";
    }

    @Override
    public Optional<CartEvent> event(OldEvent old) {
      if (left-- == 0) {
        System.out.println("halfway");
        new CompletableFuture<>().join();
      }
      String event = new String(((OldPayload) old.event()).bytes(), UTF_8);
      String item = event.substring(1).split(" ")[0];
      return Optional.of(
          event.startsWith("+")
              ? new CartEvent.Added(item, BigInteger.ONE)
              : new CartEvent.Removed(item));
    }
  }

  @Test
  void theStatesAreEqualAlthoughTheMigrationIsKilledHalfway() throws Exception {
    Map<String, OldReplicas.State> expected;
    List<String> urls;
    try (OldReplicas old = new OldReplicas(directory)) {
      expected = shop(old);
      urls = OldReplicas.NAMES.stream().map(old::url).toList();
      assertThat(old.concurrent).hasPositiveValue();
    }
    Path config = nodeConfig("data");
    Path services = Files.createDirectories(directory.resolve("adapter/META-INF/services"));
    Files.writeString(services.resolve(MigrationAdapter.class.getName()), Adapter.class.getName());

    // Within a cart, after its first page.
    int perCart = EVENTS / CARTS;
    int haltAt = CARTS / 2 * perCart + 550;
    killAt(haltAt, arguments(config, urls));
    assertThat(migrate(arguments(config, urls))).as(output.toString()).isZero();
    assertThat(output.toString())
        .contains(
            "%s entities, %s events read, %s new".formatted(CARTS, EVENTS, EVENTS - haltAt + 50));

    try (ConvergeNode node =
        ConvergeNode.builder(ConfigLoader.load(config)).withoutHttp().start()) {
      @SuppressWarnings("unchecked") // the built-in type of that name
      var type =
          (EntityType<CartEvent, CartEvent, Cart.State>) node.entities().hostedTypes().get("cart");
      for (String id : expected.keySet()) {
        EntityAnswer<Cart.State> cart =
            node.entities().get(type, id).get().toCompletableFuture().join();
        assertThat(cart.state().quantities())
            .as(id)
            .hasToString(expected.get(id).quantities().toString());
        assertThat(cart.version().entries().values()).containsExactly((long) perCart);
      }
    }

    Path other = nodeConfig("other");
    assertThat(migrate(arguments(other, urls.subList(0, 2)))).isEqualTo(1);
    assertThat(output.toString()).contains("|dc-c, which other replicas have seen");
    assertThat(migrate(arguments(other, List.of(urls.get(0), urls.get(0))))).isEqualTo(1);
    assertThat(output.toString()).contains("two of the journals have rows of replica 'dc-a'");
    List<String> plain = arguments(other, urls);
    plain.remove("--replicated");
    assertThat(migrate(plain)).isEqualTo(2);
    assertThat(output.toString()).contains("Several --from need --replicated");
  }

  /**
   * Writes to two replicas of each cart at once, in rounds. With three, an event could reach a
   * replica before one that its author had seen, which its version vector does not show.
   */
  private static Map<String, OldReplicas.State> shop(OldReplicas old) {
    Random random = new Random(1);
    Map<String, OldReplicas.State> states = new TreeMap<>();
    List<String> carts = IntStream.range(0, CARTS).mapToObj(Integer::toString).toList();
    for (int round = 0; round < EVENTS / CARTS / STEPS / 2; round++) {
      List<CompletableFuture<?>> replies = new ArrayList<>();
      for (String cart : carts) {
        for (int writer = round; writer < round + 2; writer++) {
          List<String> steps =
              IntStream.range(0, STEPS)
                  .mapToObj(i -> (random.nextInt(4) == 0 ? "-" : "+") + "item" + random.nextInt(20))
                  .toList();
          replies.add(old.change(cart, OldReplicas.NAMES.get(writer % 3), steps));
        }
      }
      replies.forEach(CompletableFuture::join);
      long events = 2L * STEPS * (round + 1);
      for (String cart : carts) {
        for (String replica : OldReplicas.NAMES) {
          OldReplicas.State state =
              await()
                  .atMost(Duration.ofMinutes(2))
                  .pollInterval(Duration.ofMillis(20))
                  .until(
                      () -> old.change(cart, replica, List.of()).join(),
                      it -> it.events() == events);
          states.put(cart, state);
        }
      }
    }
    return states;
  }

  private Path nodeConfig(String data) throws Exception {
    return Files.writeString(
        directory.resolve(data + ".conf"),
        Loopback.settings(Loopback.peer("node-1"), directory.resolve(data)));
  }

  private static List<String> arguments(Path config, List<String> urls) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "migrate",
                "--replicated",
                "--type",
                "cart",
                "--ids",
                "Cart|",
                "--config",
                config.toString()));
    urls.forEach(url -> arguments.addAll(List.of("--from", url)));
    return arguments;
  }

  private void killAt(int event, List<String> arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-D" + HALT_AT + "=" + event,
                "-cp",
                System.getProperty("java.class.path")
                    + File.pathSeparator
                    + directory.resolve("adapter"),
                Main.class.getName()));
    command.addAll(arguments);
    Path log = directory.resolve("killed.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      await()
          .atMost(Duration.ofMinutes(5))
          .until(() -> !process.isAlive() || Files.readString(log).contains("halfway"));
      assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /** Runs the command in this process, with the adapter on its class path. */
  private int migrate(List<String> arguments) throws Exception {
    output.getBuffer().setLength(0);
    CommandLine line =
        Main.commandLine(
            ReplicatedMigrationTest.class,
            _ -> {
              throw new StartupException("no node here");
            });
    line.setOut(new PrintWriter(output, true));
    line.setErr(new PrintWriter(output, true));
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    URL[] adapter = {directory.resolve("adapter").toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(adapter, before)) {
      thread.setContextClassLoader(loader);
      return line.execute(arguments.toArray(String[]::new));
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
