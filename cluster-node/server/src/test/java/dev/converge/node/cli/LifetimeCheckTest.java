package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RestartingNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code converge config --check} says about lifetimes. */
class LifetimeCheckTest {
  private static final String TYPES =
      """
      converge {
        node.name = a
        security.jwt { issuer = "https://id.example", audience = a }
        documents { basket { sealed = [secret] }, job {}, task {}, note {} }
        access {
          job.readers = "['all']"
          task.parent { type = job, id = "doc.job" }
          note.readers = "['all']"
          text.like = note
        }
      }
      """;

  @TempDir Path folder;
  private final StringWriter out = new StringWriter();

  private int check(String settings) throws IOException {
    Path file = Files.writeString(folder.resolve("node.conf"), TYPES + "converge." + settings);
    return Main.commandLine(Main.class, RestartingNode::start)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(out, true))
        .execute("config", "--check", file.toString());
  }

  @Test
  void itSaysWhatALifetimeRemovesAndThatNoPurgePrecedesTheOfflineHorizon() throws IOException {
    assertThat(check("lifetimes.basket { expire-after = 3d, purge-after = 1d }"))
        .as("%s", out)
        .isZero();
    List<Long> days =
        Pattern.compile("before (\\S+Z)")
            .matcher(out.toString())
            .results()
            .map(it -> Duration.between(Instant.parse(it.group(1)), Instant.now()).toDays())
            .toList();
    assertThat(days).containsExactly(3L, 30L, 30L);
    assertThat(out.toString())
        .containsSubsequence("expires at once", "is purged at once", "loses its history");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | lifetimes.basket.expire-after = 30      | has no unit
          1 | lifetimes.basket.expires-after = 30d    | did you mean
          1 | lifetimes.basket.expire-at = secret     | names a sealed field
          1 | lifetimes.cart.expire-at = until        | applies only to the types in
          1 | lifetimes.counter.expire-after = 30d    | only documents and carts
          1 | lifetimes.job.purge-after = 30d         | cannot be purged, because converge.access.task
          1 | lifetimes.note.expire-after = 30d       | cannot expire, because converge.access.text
          0 | lifetimes.note.purge-after = 30d        | cannot be restored
          1 | lifetimes.basket.expire-after = 30m     | m means minutes
          0 | lifetimes.baskets {}                    | hosts no entity type of that name
          """)
  void aMistakeIsReportedWithItsCause(int exitCode, String settings, String message)
      throws IOException {
    assertThat(check(settings)).as("%s", out).isEqualTo(exitCode);
    assertThat(out.toString()).contains(message);
  }
}
