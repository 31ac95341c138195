package dev.converge.examples.shoppingcart;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.FakeCluster;
import dev.converge.examples.FakeCluster.Fault;
import dev.converge.examples.Run;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ShoppingCartOrsetTest {
  @Test
  void itTellsWhatEveryNodeHoldsAndEndsAsExplained() throws Exception {
    try (FakeCluster cluster = new FakeCluster(Fault.NONE)) {
      Run run = Run.of(new ShoppingCartOrset(), cluster.options());

      assertThat(run.lines()).last().isEqualTo("All nodes converged as expected.");
      assertThat(run.exit()).isZero();
      assertThat(run.lines())
          .containsSubsequence(
              "     node-3 holds [milk]",
              "5. The partition heals.",
              "     node-1 holds [coffee, eggs, milk]",
              "     node-2 holds [coffee, eggs, milk]",
              "     node-3 holds [coffee, eggs, milk]");
    }
  }

  @Test
  void itsActorsOnItsOwnNodesTellTheSameStory() throws Exception {
    StringWriter told = new StringWriter();

    assertThat(new ShoppingCartOrset().tellOnOwnNodes("cart", new PrintWriter(told))).isZero();
    try (FakeCluster cluster = new FakeCluster(Fault.NONE)) {
      assertThat(told.toString().lines())
          .isEqualTo(Run.of(new ShoppingCartOrset(), cluster.options()).lines());
    }
  }

  @Test
  void pekkosDistributedDataTellsTheSameStory() throws Exception {
    Run stock = Run.of(new ShoppingCartOrset(), "--stock", "--timeout", "60");

    assertThat(stock.lines()).first().asString().startsWith("Starting a Pekko cluster");
    try (FakeCluster cluster = new FakeCluster(Fault.NONE)) {
      assertThat(stock.lines().stream().skip(1))
          .isEqualTo(Run.of(new ShoppingCartOrset(), cluster.options()).lines());
    }
    assertThat(stock.exit()).isZero();
  }

  @Test
  void theActorOnPekkoDiffersOnlyInItsImports() throws Exception {
    assertThat(bodyOf("StockCartActor")).isEqualTo(bodyOf("CartActor"));
  }

  /** Returns an actor's source after its messages, without its name and white space. */
  private static String bodyOf(String actor) throws IOException {
    String source =
        Files.readString(
            Path.of("src/main/java/dev/converge/examples/shoppingcart", actor + ".java"));
    return source
        .substring(source.indexOf("private final Key"))
        .replace(actor, "")
        .replaceAll("\\s", "");
  }

  @Test
  void pekkosClusterHasNoUrl() {
    Run run = Run.of(new ShoppingCartOrset(), "--stock", "--url", "http://127.0.0.1:8551");

    assertThat(run.lines()).first().asString().contains("cannot be used with --url");
    assertThat(run.exit()).isEqualTo(2);
  }

  @Test
  void aSetThatLosesTheConcurrentAdditionIsNoticed() throws Exception {
    try (FakeCluster cluster = new FakeCluster(Fault.REMOVE_WINS)) {
      Run run = Run.of(new ShoppingCartOrset(), cluster.options("--timeout", "1"));

      assertThat(run.lines()).last().isEqualTo("FAILED: unexpected state; see above.");
      assertThat(run.exit()).isEqualTo(1);
    }
  }

  @Test
  void twoNodesAreTooFew() throws Exception {
    try (FakeCluster cluster = new FakeCluster(Fault.NONE)) {
      String[] options = cluster.options();
      Run run = Run.of(new ShoppingCartOrset(), options[0], options[1]);

      assertThat(run.exit()).isEqualTo(1);
      assertThat(String.join("\n", run.lines())).contains("This example requires three nodes");
    }
  }
}
