package dev.converge.node.cli;

import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.security.AtomicFiles;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.access.TokenLines;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates, lists and revokes the tokens with which callers authenticate. */
@Command(
    name = "token",
    description = {
      "Create, list and revoke access tokens.",
      "These commands edit a local tokens file. Copy it to every node. Nodes reload it"
          + " within a second."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
final class TokenCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command: create, list or remove.");
  }

  /** The option that locates the tokens. */
  private static final class TokensOption {
    @Option(
        names = "--file",
        paramLabel = "FILE",
        description =
            "Tokens file, as configured in converge.security.tokens-file. Default:"
                + " ${DEFAULT-VALUE}.")
    private Path file = Path.of("tokens.conf");

    TokenLines read() throws CommandFailedException {
      try {
        return TokenLines.in(file);
      } catch (IOException | IllegalArgumentException e) {
        throw new CommandFailedException(file + " cannot be read: " + e.getMessage());
      }
    }

    void write(TokenLines lines) throws CommandFailedException {
      try {
        AtomicFiles.write(file, lines.bytes(), true);
      } catch (IOException e) {
        throw new CommandFailedException(file + " cannot be written: " + e.getMessage());
      }
    }
  }

  @Command(
      name = "create",
      description = {
        "Create a token and print it.",
        "Only a hash is stored, so the token cannot be shown again."
      },
      mixinStandardHelpOptions = true)
  void create(
      @Parameters(
              paramLabel = "NAME",
              description = "Name of the caller, shown in messages and logs.")
          String name,
      @Option(
              names = "--role",
              required = true,
              paramLabel = "ROLE",
              description = "Role to grant: read, write or operate.")
          String role,
      @Option(
              names = "--type",
              paramLabel = "TYPE[:ID]",
              description =
                  "Restrict the token to an entity type (cart) or to an id prefix within it"
                      + " (cart:eu-). Repeatable.")
          @Nullable List<String> types,
      @Option(
              names = "--keys",
              paramLabel = "PREFIX",
              description = "Restrict the token to store keys with this prefix. Repeatable.")
          @Nullable List<String> keys,
      @Option(
              names = "--until",
              paramLabel = "DATE",
              description =
                  "Expiry: the last valid day in UTC, such as 2027-12-31, or a timestamp.")
          @Nullable String until,
      @Option(
              names = "--certificate",
              description =
                  "Authenticate with a client certificate instead of a token. Create the"
                      + " certificate with converge certs --client.")
          boolean certificate,
      @Option(
              names = "--print",
              description =
                  "Also print the entry for the tokens file, instead of writing the file.")
          boolean print,
      @Mixin TokensOption tokens)
      throws CommandFailedException {
    Token token;
    String secret = TokenLines.secret();
    try {
      Scopes scopes = Scopes.said(Optional.ofNullable(keys), Optional.ofNullable(types));
      Optional<Instant> end = Optional.ofNullable(until).map(Token::until);
      Principal principal = new Principal(Token.name(name), Role.named(role), scopes, end);
      token = certificate ? new Token(principal, Optional.empty()) : Token.of(principal, secret);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    token.principal().scopes().warnings().forEach(warning -> err.println("Warning: " + warning));
    if (print) {
      out.println(token.line());
    } else {
      TokenLines lines = tokens.read();
      try {
        tokens.write(lines.with(token));
      } catch (IllegalArgumentException e) {
        throw new CommandFailedException(tokens.file + ": " + e.getMessage());
      }
      err.println("Added to " + tokens.file + ": " + token.line());
    }
    if (!certificate) {
      out.println(secret);
    }
    out.flush();
    err.flush();
  }

  @Command(
      name = "list",
      description = "List tokens with their role, expiry and scopes.",
      mixinStandardHelpOptions = true)
  void list(@Mixin TokensOption tokens) throws CommandFailedException {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAME", "ROLE", "EXPIRES", "SCOPES"));
    for (Token token : tokens.read().tokens()) {
      Principal who = token.principal();
      String end = who.until().map(Token::shown).orElse("");
      rows.add(
          List.of(
              who.name(),
              who.role().toString(),
              who.hasEnded(Instant.now()) ? "expired " + end : end,
              shown(who.scopes()) + (token.hash().isEmpty() ? ", by certificate" : "")));
    }
    PrintWriter out = spec.commandLine().getOut();
    Columns.lines(rows).forEach(out::println);
    out.flush();
  }

  private static String shown(Scopes scopes) {
    if (scopes.isAll()) {
      return "everything";
    }
    List<String> parts = new ArrayList<>();
    scopes.types().forEach(type -> parts.add(type.isEmpty() ? "all entities" : type));
    scopes.keys().forEach(key -> parts.add(key.isEmpty() ? "all keys" : "keys " + key));
    return parts.isEmpty() ? "nothing" : String.join(", ", parts);
  }

  @Command(
      name = "remove",
      description = {
        "Revoke a token.",
        "Once a node has the updated file, it rejects the token and closes its open streams"
            + " within a second."
      },
      mixinStandardHelpOptions = true)
  void remove(
      @Parameters(paramLabel = "NAME", description = "Name of the token.") String name,
      @Mixin TokensOption tokens)
      throws CommandFailedException {
    TokenLines lines = tokens.read();
    TokenLines left = lines.without(name);
    if (left.equals(lines)) {
      throw new CommandFailedException("Token '" + name + "' not found in " + tokens.file + ".");
    }
    tokens.write(left);
    spec.commandLine().getOut().println("Removed " + name + " from " + tokens.file);
    spec.commandLine().getOut().flush();
  }
}
