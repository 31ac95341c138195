package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.metrics.Promtool;
import dev.converge.node.security.CertificateAuthority;
import dev.converge.node.security.access.TokensFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Gives each configuration block of the manual to the program that it is for. */
@Tag("integration")
class ConfigurationBlocksTest {
  private static final Path ROOT = Path.of("../..");

  /** A block, and the link to its file if it is an excerpt. */
  private static final Pattern BLOCK =
      Pattern.compile(
          "(\\]\\(\\.\\./[^)]+\\):\n\n)?^ *```([^\n]*)\n(.*?)^ *```",
          Pattern.DOTALL | Pattern.MULTILINE);

  /** The labels of programs, data and output. Every other label needs a test. */
  private static final String NO_CONFIGURATION =
      "|text|sh .*|java|kotlin|scala|[jt]sx?|html|json|sql|mermaid";

  /** The blocks that another test or script reads from their page, by page and label. */
  private static final Set<String> ELSEWHERE =
      Set.of(
          "production nginx", // LoadBalancer
          "production haproxy", // LoadBalancer
          "postgresql ini", // PgBouncer
          "kafka properties", // Connect
          "projections hocon", // ReadJournalTest
          "first-entity xml", // .ci/guides
          "spring-boot xml", // .ci/guides
          "spring-boot yaml"); // .ci/guides

  /** What the pages assume that a reader's file has. */
  private static final String ASSUMED =
      """
      PASSWORD = secret
      converge.node.name = node-1
      converge.security.jwt { issuer = "https://id.example", audience = converge }
      converge.documents { customer {}, folder {}, page {}, workspace {} }
      converge.access.workspace.readers = "[]"
      """;

  @TempDir private Path folder;

  /** A block; {@code earlier} has those of its page and label that precede it. */
  private record Block(String page, String label, String earlier, String text) {
    @Override
    public String toString() {
      return page + ": " + text.lines().findFirst().orElse("");
    }
  }

  /** Leaves out excerpts, which {@code TutorialTest} compares with files that tests run. */
  static List<Block> blocks() throws IOException {
    List<Block> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(ROOT.resolve("docs"))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".md")).sorted().toList()) {
        String page = file.getFileName().toString().replace(".md", "");
        String earlier = "";
        for (MatchResult block : BLOCK.matcher(Files.readString(file)).results().toList()) {
          String label = block.group(2);
          if (!label.matches(NO_CONFIGURATION)
              && block.group(1) == null
              && !ELSEWHERE.contains(page + " " + label)) {
            all.add(new Block(page, label, earlier, block.group(3)));
            earlier += label.equals("hocon") ? block.group(3) : "";
          }
        }
      }
    }
    return all;
  }

  @ParameterizedTest
  @MethodSource("blocks")
  void itsProgramAcceptsIt(Block block) throws Exception {
    CertificateAuthority.in(folder);
    String secret =
        Files.writeString(folder.resolve("secret"), "c2VjcmV0LXNlY3JldC1zZWNyZXQtc2VjcmV0")
            .toString();
    Path file = folder.resolve("block");
    if (block.text().startsWith("scrape_configs:")) {
      Files.writeString(
          file,
          block
              .text()
              .replace("/etc/prometheus/converge-ca.crt", folder.resolve("ca.crt").toString())
              .replace("/etc/prometheus/converge.token", secret));
      assertThat(Promtool.run("check", "config", file.toString())).contains("SUCCESS");
    } else if (block.text().contains("hash = ")) {
      Files.writeString(file, block.text());
      assertThat(new TokensFile(file).has("shop")).isTrue();
    } else {
      assertThat(block.label()).as("a label that no test knows").isEqualTo("hocon");
      String text = ASSUMED + block.earlier() + block.text();
      Files.writeString(
          file,
          text.replaceAll(
              "(?m)(?<=(password|secret)-file = )\\S+", ConfigUtil.quoteString(secret)));
      assertThat(TestCli.run(0, "config", "--check", file, "--offline")).contains("is valid");
    }
  }
}
