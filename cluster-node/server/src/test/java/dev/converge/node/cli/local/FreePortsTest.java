package dev.converge.node.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  /** Both JVMs try the same blocks first. */
  private static List<Integer> ports() {
    Random random = new Random(1);
    return IntStream.range(0, 30)
        .map(i -> FreePorts.row(5, random))
        .flatMap(first -> IntStream.range(first, first + 5))
        .boxed()
        .toList();
  }

  public static void main(String[] args) {
    ports().forEach(System.out::println);
  }

  @Test
  void portsThatAreNotBoundYetGoToNoOtherCallerInAnyJvm() throws IOException {
    List<Integer> own = ports();
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                FreePortsTest.class.getName())
            .start();
    List<Integer> others = other.inputReader().lines().map(Integer::valueOf).toList();

    assertThat(own).doesNotHaveDuplicates();
    assertThat(others).hasSameSizeAs(own).doesNotContainAnyElementsOf(own);
  }
}
