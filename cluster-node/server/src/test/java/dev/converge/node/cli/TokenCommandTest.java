package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.TokensFile;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class TokenCommandTest {
  @TempDir Path folder;
  private Path file = Path.of("");
  private StringWriter out = new StringWriter();
  private StringWriter err = new StringWriter();

  @BeforeEach
  void file() {
    file = folder.resolve("tokens.conf");
  }

  private int run(String... args) {
    out = new StringWriter();
    err = new StringWriter();
    CommandLine line =
        Main.commandLine(
            Main.class,
            _ -> {
              throw new StartupException("none");
            });
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    List<String> all = new ArrayList<>(List.of("token"));
    all.addAll(List.of(args));
    return line.execute(all.toArray(String[]::new));
  }

  private Principal known(String token) {
    return new TokensFile(file).principalOf(token).toCompletableFuture().join().orElseThrow();
  }

  @Test
  void a_token_is_printed_once_and_only_its_hash_is_kept() throws Exception {
    String at = "--file=" + file;
    assertThat(run("create", "shop", "--role", "write", "--type", "cart", "--keys", "cart/", at))
        .isZero();
    String token = out.toString().strip();
    assertThat(token).matches("cvg_[A-Za-z0-9_-]{43}");
    assertThat(Files.readString(file))
        .doesNotContain(token)
        .matches(
            "\\{ name = \"shop\", role = write, types = \\[\"cart\"], keys = \\[\"cart/\"],"
                + " hash = \"sha256:[0-9a-f]{64}\" }\n");
    Principal shop = known(token);
    assertThat(shop.role()).isEqualTo(Role.WRITE);
    assertThat(shop.scopes().hasKey("cart/1")).isTrue();
    assertThat(shop.scopes().hasKey("stock/1")).isFalse();

    assertThat(run("create", "shop", "--role", "read", at)).isEqualTo(1);
    assertThat(err.toString()).contains("duplicate token name 'shop'");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
  void a_new_file_is_private_and_an_existing_one_keeps_its_permissions() throws Exception {
    String at = "--file=" + file;
    assertThat(run("create", "shop", "--role", "write", at)).isZero();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(run("create", "ops", "--role", "operate", at)).isZero();
    assertThat(run("remove", "ops", at)).isZero();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .as("who could read it still can")
        .isEqualTo("rw-r-----");
  }

  @Test
  void tokens_are_listed_and_removed_and_comments_stay() throws Exception {
    String at = "--file=" + file;
    Files.writeString(file, "# Ours.\n");
    run("create", "ops", "--role", "operate", "--until", "2020-12-31", at);
    run("create", "prometheus", "--role", "read", "--certificate", at);
    assertThat(out.toString()).isEmpty();
    assertThat(run("list", at)).isZero();
    assertThat(out.toString())
        .isEqualToNormalizingNewlines(
            """
            NAME        ROLE     EXPIRES             SCOPES
            ops         operate  expired 2020-12-31  everything
            prometheus  read                         everything, by certificate
            """);
    assertThat(run("remove", "ops", at)).isZero();
    assertThat(Files.readAllLines(file))
        .containsExactly("# Ours.", "{ name = \"prometheus\", role = read }");
    assertThat(run("remove", "ops", at)).isEqualTo(1);
    assertThat(err.toString()).contains("Token 'ops' not found");
  }

  @Test
  void what_is_wrong_is_said_in_words() throws Exception {
    assertThat(run("create", "a b", "--role", "read")).isEqualTo(2);
    assertThat(err.toString()).contains("'name' must have 1 to 64 characters");
    assertThat(run("create", "a")).isEqualTo(2);
    assertThat(err.toString()).contains("--role");
    assertThat(run("create", "a", "--role", "admin")).isEqualTo(2);
    assertThat(err.toString()).contains("'role' must be read, write or operate, but was 'admin'");
    assertThat(run("create", "a", "--role", "read", "--until", "soon")).isEqualTo(2);
    assertThat(err.toString()).contains("'until' must be a date such as 2027-12-31");
    assertThat(run()).isEqualTo(2);
    assertThat(run("create", "a", "--role", "read", "--print")).isZero();
    assertThat(out.toString().lines()).hasSize(2);
    Files.writeString(file, "\n{ name = a, rolle = read }\n");
    assertThat(run("list", "--file=" + file)).isEqualTo(1);
    assertThat(err.toString()).contains("line 2: unknown key 'rolle'");
  }
}
