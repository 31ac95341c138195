package dev.converge.node.security.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenTest {
  @Test
  void a_line_is_read_as_people_write_it_and_written_as_it_is_read() {
    String hash = "a".repeat(64);
    Token token =
        Token.parse(
            "{ name = shop, role = write, types = [cart, \"order:eu-\"], keys = [\"cart/\"],"
                + " until = 2027-12-31, hash = \"sha256:"
                + hash
                + "\" } # ours");
    assertThat(token.hash()).hasValue(hash);
    assertThat(token.principal().until()).hasValue(Instant.parse("2028-01-01T00:00:00Z"));
    assertThat(token.principal().scopes().types()).containsExactly("cart", "order:eu-");
    assertThat(Token.parse(token.line())).isEqualTo(token);
    Token exact = Token.parse("{name=a,role=read,until=\"2027-12-31T12:30:00Z\",keys=[\"\"]}");
    assertThat(Token.parse(exact.line())).isEqualTo(exact);
    assertThat(exact.principal().hasEnded(Instant.parse("2027-12-31T12:29:59Z"))).isFalse();
    assertThat(exact.principal().hasEnded(Instant.parse("2027-12-31T12:30:00Z"))).isTrue();
  }

  @Test
  void what_is_wrong_with_a_file_is_said_with_its_line(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("tokens.conf");
    assertThatThrownBy(() -> new TokensFile(file))
        .hasMessageContaining("file " + file + " not found");
    String[][] wrong = {
      {"{ name = a }", "line 1: 'role' must be read, write or operate, but was ''"},
      {
        "# x\n\n{ name = a, role = root }",
        "line 3: 'role' must be read, write or operate, but was 'root'"
      },
      {"{ role = read }", "'name' must have 1 to 64 characters"},
      {
        "{ name = a, role = read, hash = 123 }",
        "'hash' must be sha256: followed by 64 hexadecimal digits"
      },
      {"{ name = a, role = read, keys = 1 }", "'keys' must be a list of strings"},
      {"{ name = a, role = read, until = 2027 }", "'until' must be a date such as 2027-12-31"},
      {"{ name = a, role = read }\n{ name = a, role = write }", "line 2: duplicate token name 'a'"},
      {"shop", "invalid token entry; expected"},
    };
    for (String[] each : wrong) {
      Files.writeString(file, each[0]);
      assertThatThrownBy(() -> new TokensFile(file))
          .as(each[0])
          .isInstanceOf(IllegalStateException.class)
          .hasMessageStartingWith("converge.security.tokens-file: " + file)
          .hasMessageContaining(each[1]);
    }
  }

  @Test
  void others_are_asked_about_what_the_file_does_not_know(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("tokens.conf");
    Principal late =
        new Principal(
            "late", Role.READ, Scopes.ALL, Optional.of(Instant.parse("2020-01-01T00:00:00Z")));
    Files.writeString(file, Token.of(late, "late").line());
    Principal other = new Principal("other", Role.READ, Scopes.ALL, Optional.empty());
    Credentials both =
        new TokensFile(file)
            .or(token ->
                java.util.concurrent.CompletableFuture.completedFuture(Optional.of(other)));
    assertThat(both.principalOf("any").toCompletableFuture().join()).hasValue(other);
    assertThat(both.principalNamed("any").toCompletableFuture().join()).isEmpty();
    assertThatThrownBy(() -> both.principalOf("late").toCompletableFuture().join())
        .isInstanceOf(CompletionException.class)
        .hasMessageContaining("of 'late' have expired; they were valid until 2019-12-31");
  }
}
