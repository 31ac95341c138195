package dev.converge.node.index;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.IndexColumn;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Splits strings into the words that a text index compares. Documents and queries both pass through
 * here, and a word has only letters, digits and their marks, so none can be FTS5 syntax. Pure.
 */
final class Words {
  /** Separates the values of an entity, so that no phrase spans two. It is not part of any word. */
  static final String GAP = "¶";

  /** The most words of one entity in one index. */
  static final int MAX_WORDS = 200_000;

  private static final int MAX_WORD_CHARS = 100;

  /**
   * The accents of Latin, Greek and Cyrillic, the optional vowels of Hebrew and Arabic, soft
   * hyphens and variation selectors. The marks of other scripts tell words apart.
   */
  private static final Pattern IGNORED =
      Pattern.compile(
          "[\\x{ad}\\x{300}-\\x{36f}\\x{591}-\\x{5bd}\\x{5bf}\\x{5c1}\\x{5c2}\\x{640}"
              + "\\x{64b}-\\x{65f}\\x{670}\\x{fe00}-\\x{fe0f}]");

  private Words() {}

  /** Maps all spellings of a string that differ only in case to one. */
  static String lowerCase(String text) {
    if (isAscii(text)) {
      return text.toLowerCase(Locale.ROOT);
    }
    // Upper case expands letters such as ß. The form of a sigma must not depend on what follows.
    String upper = text.toLowerCase(Locale.ROOT).toUpperCase(Locale.ROOT);
    return Normalizer.normalize(
        upper.toLowerCase(Locale.ROOT).replace('ς', 'σ'), Normalizer.Form.NFC);
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }

  /** Returns the words of a string, in lower case and without accents. */
  static List<String> of(String text) {
    String folded = isAscii(text) ? lowerCase(text) : withoutAccents(text);
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    for (int i = 0; i < folded.length() && words.size() <= MAX_WORDS; ) {
      int c = folded.codePointAt(i);
      i += Character.charCount(c);
      boolean isPart = Character.isLetterOrDigit(c) || isMark(c);
      boolean isAlone = isPart && isWrittenWithoutSpaces(c);
      if (!isPart || isAlone) {
        end(word, words);
      }
      if (isAlone) {
        words.add(Character.toString(c));
      } else if (isPart && word.length() < MAX_WORD_CHARS) {
        word.appendCodePoint(c);
      }
    }
    end(word, words);
    return words;
  }

  private static void end(StringBuilder word, List<String> words) {
    if (!word.isEmpty()) {
      words.add(word.toString());
      word.setLength(0);
    }
  }

  private static String withoutAccents(String text) {
    String split = Normalizer.normalize(text, Normalizer.Form.NFKD);
    // Unicode does not decompose these letters, but people type them without their strokes.
    return lowerCase(IGNORED.matcher(split).replaceAll(""))
        .replace('ø', 'o')
        .replace('ł', 'l')
        .replace('đ', 'd')
        .replace('ħ', 'h')
        .replace("æ", "ae")
        .replace("œ", "oe");
  }

  private static boolean isMark(int c) {
    int type = Character.getType(c);
    return type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK;
  }

  private static boolean isWrittenWithoutSpaces(int c) {
    return c >= 0xE00
        && switch (Character.UnicodeScript.of(c)) {
          case HAN, HIRAGANA, KATAKANA, THAI, LAO, KHMER, MYANMAR -> true;
          default -> false;
        };
  }

  /**
   * Returns the keys of a state in a text index: none, or {@link IndexKeys#TEXT} and all its words.
   * Each word starts with the digit of its column, which gives every column its own posting lists.
   * FTS5's own column filter would read the postings of all columns.
   *
   * @throws IllegalArgumentException if there are too many words
   */
  static List<byte[]> keys(JsonNode state, List<IndexColumn> columns) {
    List<String> all = new ArrayList<>();
    for (int column = 0; column < columns.size(); column++) {
      collect(state, columns.get(column).steps(), column, all);
    }
    byte[] words = String.join(" ", all).getBytes(StandardCharsets.UTF_8);
    return all.isEmpty()
        ? List.of()
        : List.of(IndexKeys.concat(IndexKeys.tag(IndexKeys.TEXT), words));
  }

  /** Returns the words in one of the {@link #keys}, with spaces between them. */
  static String in(byte[] key) {
    return new String(key, 1, key.length - 1, StandardCharsets.UTF_8);
  }

  private static void collect(JsonNode node, List<String> path, int column, List<String> all) {
    if (node.isArray()) {
      node.forEach(element -> collect(element, path, column, all));
    } else if (!path.isEmpty()) {
      collect(node.path(path.get(0)), path.subList(1, path.size()), column, all);
    } else if (node.isTextual() || node.isIntegralNumber()) {
      List<String> words = of(node.asText());
      if (!words.isEmpty() && !all.isEmpty()) {
        all.add(GAP);
      }
      words.forEach(word -> all.add(column + word));
      if (all.size() > MAX_WORDS) {
        throw new IllegalArgumentException("it has more than " + MAX_WORDS + " words");
      }
    }
  }
}
