package dev.converge.node.security.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * An editable tokens file, which preserves other lines such as comments. Immutable.
 *
 * @param lines all lines, without line terminators
 */
public record TokenLines(List<String> lines) {
  /** Says whose secret it is when one is found in a log or a repository. */
  private static final String PREFIX = "cvg_";

  private static final int BYTES = 32;

  /**
   * Checks that the lines parse.
   *
   * @throws IllegalArgumentException if one of them is wrong; names it
   */
  public TokenLines {
    lines = List.copyOf(lines);
    int unused = new Tokens(String.join("\n", lines)).size();
  }

  /**
   * Returns the lines of a file; none if there is no file.
   *
   * @throws IllegalArgumentException if one of them is wrong; names it
   */
  public static TokenLines in(Path file) throws IOException {
    return new TokenLines(Files.exists(file) ? Files.readAllLines(file) : List.of());
  }

  /** Returns a new token: 256 random bits. */
  public static String secret() {
    byte[] random = new byte[BYTES];
    new SecureRandom().nextBytes(random);
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /** Returns the tokens in file order. */
  public List<Token> tokens() {
    return lines.stream().filter(Tokens::isToken).map(Token::parse).toList();
  }

  /**
   * Returns a copy with one more token.
   *
   * @throws IllegalArgumentException if there is one of that name
   */
  public TokenLines with(Token token) {
    List<String> more = new ArrayList<>(lines);
    more.add(token.line());
    return new TokenLines(more);
  }

  /** Returns a copy without the token of {@code name}, if there is one. */
  public TokenLines without(String name) {
    return new TokenLines(
        lines.stream()
            .filter(
                line -> !Tokens.isToken(line) || !Token.parse(line).principal().name().equals(name))
            .toList());
  }

  /** Returns the file's content. */
  public byte[] bytes() {
    return (String.join("\n", lines) + "\n").getBytes(UTF_8);
  }
}
