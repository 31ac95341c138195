package dev.converge.node.cli;

import dev.converge.node.security.WholeFiles;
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

/** Makes, lists and removes the tokens by which a node knows who asks. */
@Command(
    name = "token",
    description = {
      "Make, list and remove tokens, by which programs and people ask nodes.",
      "Nodes take the file over within a second; copy it to each of them."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
final class TokenCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "A command is missing, such as create.");
  }

  /** The option that locates the tokens. */
  private static final class TokensOption {
    @Option(
        names = "--file",
        paramLabel = "FILE",
        description = "What converge.security.tokens-file names.")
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
        WholeFiles.write(file, lines.bytes(), true);
      } catch (IOException e) {
        throw new CommandFailedException(file + " cannot be written: " + e.getMessage());
      }
    }
  }

  @Command(
      name = "create",
      description = "Make a token, and print it: nobody can read it again.",
      mixinStandardHelpOptions = true,
      showDefaultValues = true)
  void create(
      @Parameters(paramLabel = "NAME", description = "Whose it is, for messages and logs.")
          String name,
      @Option(
              names = "--role",
              required = true,
              paramLabel = "ROLE",
              description = "What he may do: read, write or operate.")
          String role,
      @Option(
              names = "--type",
              paramLabel = "TYPE[:ID]",
              description =
                  "Only for these entities: cart, or cart:eu- for ids that begin so. Can be"
                      + " repeated.")
          @Nullable List<String> types,
      @Option(
              names = "--keys",
              paramLabel = "PREFIX",
              description = "Only for keys of the store that begin so. Can be repeated.")
          @Nullable List<String> keys,
      @Option(
              names = "--until",
              paramLabel = "DATE",
              description = "The last day on which it counts, such as 2027-12-31, in UTC.")
          @Nullable String until,
      @Option(
              names = "--certificate",
              description = "No token: who it is shows a certificate of ./converge certs --client.")
          boolean certificate,
      @Option(names = "--print", description = "Print the file's line too, and write no file.")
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
      err.println(tokens.file + " has " + token.line());
    }
    if (!certificate) {
      out.println(secret);
    }
    out.flush();
    err.flush();
  }

  @Command(
      name = "list",
      description = "Show who has a token, and what it is for.",
      mixinStandardHelpOptions = true,
      showDefaultValues = true)
  void list(@Mixin TokensOption tokens) throws CommandFailedException {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAME", "ROLE", "UNTIL", "FOR"));
    for (Token token : tokens.read().tokens()) {
      Principal who = token.principal();
      String end = who.until().map(Token::shown).orElse("");
      rows.add(
          List.of(
              who.name(),
              who.role().toString(),
              who.hasEnded(Instant.now()) ? "ended " + end : end,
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
      description = "Take a token out: it ends within a second, and streams with it.",
      mixinStandardHelpOptions = true,
      showDefaultValues = true)
  void remove(
      @Parameters(paramLabel = "NAME", description = "Whose it is.") String name,
      @Mixin TokensOption tokens)
      throws CommandFailedException {
    TokenLines lines = tokens.read();
    TokenLines left = lines.without(name);
    if (left.equals(lines)) {
      throw new CommandFailedException("There is no token '" + name + "' in " + tokens.file + ".");
    }
    tokens.write(left);
    spec.commandLine().getOut().println(name + " is out of " + tokens.file);
    spec.commandLine().getOut().flush();
  }
}
