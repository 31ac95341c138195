package dev.converge.replica.entity.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Request names that belong to one caller: {@code ~key~tag}, where the tag is a hash of the author.
 * Clients cannot send a name that begins with {@code ~}, and a device's name ends with a number.
 * Pure.
 */
public final class CallerKeys {
  private static final String MARK = "~";
  private static final int TAG = 22;

  /** The longest key that leaves room for the tag. */
  public static final int MAX_KEY = OriginId.MAX_LENGTH - TAG - 2;

  private CallerKeys() {}

  /** Returns the name of an author's key, which has at most {@link #MAX_KEY} characters. */
  public static OriginId of(OriginId key, String author) {
    return new OriginId(MARK + key.value() + suffix(author));
  }

  /**
   * Returns a request's other name: the shared one for a caller's, and the reverse. Anonymous
   * callers, embedded ones and earlier releases store shared names, whose retries must count once.
   * Null if the request has no other name.
   */
  static @Nullable OriginId otherName(OriginId name, @Nullable String author) {
    String text = name.value();
    if (author == null) {
      return null;
    }
    if (!text.startsWith(MARK)) {
      return text.length() <= MAX_KEY ? of(name, author) : null;
    }
    int end = text.length() - TAG - 1;
    return end > 1 && text.startsWith(MARK, end) && text.endsWith(suffix(author))
        ? new OriginId(text.substring(1, end))
        : null;
  }

  private static String suffix(String author) {
    byte[] hash = Sha256.of(author.getBytes(UTF_8));
    return MARK + Base64.getUrlEncoder().encodeToString(hash).substring(0, TAG);
  }
}
