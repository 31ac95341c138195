package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.security.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code converge config --check} says about the files of keys and tokens. */
@Tag("integration")
class CredentialCheckTest {
  @TempDir Path folder;

  @BeforeEach
  void issue() throws IOException {
    CertificateAuthority authority = CertificateAuthority.in(folder);
    authority.issueNode("a", List.of("127.0.0.1"));
    authority.issueNode("b", List.of("127.0.0.2"));
    Files.writeString(folder.resolve("empty"), "");
    Files.writeString(folder.resolve("garbage"), "this is not a token\n");
  }

  private String check(int exitCode, String setting) throws IOException {
    return TestCli.run(exitCode, "config", "--check", write(setting));
  }

  private Path write(String setting) throws IOException {
    String settings =
        "converge.node.name = a\nconverge.security {\n"
            + "tls { certificate = @a.crt, key = @a.key, authorities = @ca.crt }\n"
            + (setting + "\n}");
    return Files.writeString(
        folder.resolve("node.conf"),
        settings.replace("@", '"' + folder.toString().replace('\\', '/') + "/\""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tls.key = @empty                                         | contains no PEM private key
          tls.key = @b.key                                         | does not match
          tls.authorities = @garbage                               | contains no PEM certificate
          tls { http-certificate = @b.crt, http-key = @a.key }     | does not match
          tokens-file = @garbage                                   | security.tokens-file
          tls.key = @b.key, tls.authorities = @nowhere             | does not match
          """)
  void aFileThatWouldStopTheStartIsAnError(String setting, String cause) throws IOException {
    assertThat(check(1, setting)).contains("Error: ", cause).doesNotContain("is valid");
  }

  @Test
  void anAbsentFileIsReportedAsNotChecked() throws IOException {
    assertThat(check(0, "")).contains("is valid: a").doesNotContain("not checked");
    assertThat(check(0, "tls.key = @nowhere.key, tokens-file = @tokens"))
        .contains(
            "nowhere.key does not exist here, so it was not checked", "tokens does not exist");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tls.key = @nowhere",
        "tls.certificate = @nowhere",
        "tls.authorities = @nowhere",
        "tls { http-certificate = @b.crt, http-key = @nowhere }",
        "tokens-file = @nowhere",
        "jwt { issuer = \"https://id.example\", audience = a, authorities = @nowhere }"
      })
  void anAbsentFileIsAnErrorInProduction(String setting) throws IOException {
    assertThat(TestCli.run(1, "config", "--check", write(setting), "--production"))
        .contains("Error: " + folder.resolve("nowhere") + " does not exist")
        .doesNotContain("is valid");
  }
}
