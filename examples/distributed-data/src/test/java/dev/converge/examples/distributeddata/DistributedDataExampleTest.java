package dev.converge.examples.distributeddata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a two-member Pekko cluster in this JVM. */
@Tag("integration")
class DistributedDataExampleTest {
  @Test
  void both_systems_see_what_either_writes() throws InterruptedException {
    StringWriter said = new StringWriter();

    assertThat(DistributedDataExample.run(new PrintWriter(said))).isTrue();
    assertThat(said.toString().lines())
        .containsExactly(
            "Replica states: [[ada, grace], [ada, grace]]", "Replica states: [[grace], [grace]]");
  }
}
