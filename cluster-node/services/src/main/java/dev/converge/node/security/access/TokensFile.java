package dev.converge.node.security.access;

import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/**
 * The tokens of a file that may change at any time. The file is reloaded on use, at most once a
 * second. An invalid file is logged once, and the last valid one stays in use. Thread-safe.
 */
public final class TokensFile implements Credentials {
  /** The longest that a token stays valid after its removal from the file. */
  public static final Duration RELOAD = Duration.ofSeconds(1);

  private static final Logger LOG = Loggers.of(TokensFile.class);

  private final Path file;
  private volatile Tokens tokens;
  private volatile long lookedAt;
  private String stamp;
  private String trouble = "";

  /**
   * Loads the tokens of a file.
   *
   * @throws IllegalStateException if it is not whole; says what to do
   */
  public TokensFile(Path file) {
    this.file = file;
    this.stamp = stamp();
    try {
      this.tokens = read();
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalStateException("converge.security.tokens-file: " + why(e), e);
    }
    this.lookedAt = System.nanoTime();
  }

  private Tokens read() throws IOException {
    Tokens read = new Tokens(Files.readString(file));
    read.warnings().forEach(warning -> LOG.warn("{}: token {}", file, warning));
    return read;
  }

  private String why(Exception e) {
    if (e instanceof NoSuchFileException) {
      return "file " + file + " not found; create it with ./converge token create";
    }
    if (e instanceof CharacterCodingException) {
      return file + " is not valid UTF-8";
    }
    return e instanceof IllegalArgumentException
        ? file + ", " + e.getMessage()
        : file + " cannot be read: " + e;
  }

  private String stamp() {
    try {
      return Files.getLastModifiedTime(file) + " " + Files.size(file);
    } catch (IOException e) {
      return "none";
    }
  }

  private Tokens present() {
    if (System.nanoTime() - lookedAt > RELOAD.toNanos()) {
      look();
    }
    return tokens;
  }

  private synchronized void look() {
    if (System.nanoTime() - lookedAt <= RELOAD.toNanos()) {
      return;
    }
    lookedAt = System.nanoTime();
    String now = stamp();
    if (now.equals(stamp)) {
      return;
    }
    try {
      tokens = read();
      stamp = now; // taken before: what comes while it is read is read again
      trouble = "";
      LOG.info("Reloaded {}; entries: {}", file, tokens.size());
    } catch (IOException | IllegalArgumentException e) {
      if (!trouble.equals(why(e))) {
        trouble = why(e);
        LOG.error("Cannot reload the tokens file; the previous tokens remain in use: {}", trouble);
      }
    }
  }

  @Override
  public CompletionStage<Optional<Principal>> principalOf(String token) {
    return checked(present().find(token));
  }

  @Override
  public CompletionStage<Optional<Principal>> principalNamed(String name) {
    return checked(present().named(name));
  }

  /** Returns whether the file has a token or certificate of that name, expired or not. */
  public boolean has(String name) {
    return present().has(name);
  }

  private static CompletionStage<Optional<Principal>> checked(Optional<Principal> found) {
    if (found.isPresent() && found.get().hasEnded(Instant.now())) {
      return CompletableFuture.failedFuture(
          RefusedException.expired(
              "the credentials of '"
                  + found.get().name()
                  + "' have expired; they were valid until "
                  + found.get().until().map(Token::shown).orElse("")));
    }
    return CompletableFuture.completedFuture(found);
  }
}
