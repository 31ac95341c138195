package dev.converge.crdt.internal;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Replacements for methods of streams and strings that Android 8 lacks. */
public final class Backports {
  private Backports() {}

  /**
   * Works like {@code Stream.toList()}: the list is unmodifiable and may hold nulls. Goes through
   * an array, as a collector is slower.
   */
  @SuppressWarnings("unchecked") // The array holds the stream's elements alone.
  public static <T> List<T> listOf(Stream<T> stream) {
    return Collections.unmodifiableList(Arrays.asList((T[]) stream.toArray()));
  }

  /** Works like {@code String.isBlank()}. */
  public static boolean isBlank(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (!Character.isWhitespace(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }
}
