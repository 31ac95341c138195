package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.internal.IndexColumn;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Splits strings into the words that a text index compares. Documents and queries both pass through
 * here, and a word has only letters, digits and their marks, so none can be FTS5 syntax. Pure.
 */
public final class Words {
  /** Separates the values of an entity, so that no phrase spans two. It is not part of any word. */
  public static final String GAP = "¶";

  /** The most words of one entity in one index. */
  public static final int MAX_WORDS = 200_000;

  private static final int MAX_WORD_CHARS = 100;

  /** Changes whenever the same string gets other words or another lower case. */
  static final int VERSION = 3;

  /** Precedes the joined forms of an entity's words, which do not count for its length. */
  static final String JOINED = " " + GAP + " " + GAP;

  /** An apostrophe, a hyphen and the zero-width non-joiner, which people often leave out. */
  private static final String JOINERS = "'`-\u200c";

  /**
   * Words that were written together.
   *
   * @param isRun true for the characters of a script without spaces, and false for a word or the
   *     parts of a compound
   */
  record Group(List<String> words, boolean isRun) {
    /** Returns a compound as one word: {@code obrien} for O'Brien. */
    Optional<String> joined() {
      return isRun || words.size() == 1
          ? Optional.empty()
          : Optional.of(String.join("", words)).filter(it -> it.length() <= MAX_WORD_CHARS);
    }
  }

  private Words() {}

  /** Maps all spellings of a string that differ only in case to one. */
  public static String lowerCase(String text) {
    if (isAscii(text)) {
      return text.toLowerCase(Locale.ROOT);
    }
    // Upper case expands letters such as ß. The form of a sigma must not depend on what follows.
    // The lower case of İ has a second dot.
    String upper = text.toLowerCase(Locale.ROOT).toUpperCase(Locale.ROOT);
    return Normalizer.normalize(
        upper.toLowerCase(Locale.ROOT).replace('ς', 'σ').replace("i\u0307", "i"),
        Normalizer.Form.NFC);
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }

  /** Returns the words of a string, in lower case and without accents. */
  static List<Group> of(String text) {
    String folded = isAscii(text) ? lowerCase(text) : Spellings.fold(text);
    List<Group> groups = new ArrayList<>();
    Group last = null;
    int lastEnd = 0;
    for (int at = 0, count = 0; at < folded.length() && count <= MAX_WORDS; ) {
      int start = at;
      int first = folded.codePointAt(start);
      at += Character.charCount(first);
      if (!isPart(first)) {
        continue;
      }
      boolean isRun = isWrittenWithoutSpaces(first);
      int kept = at;
      while (!isRun
          && at < folded.length()
          && isPart(folded.codePointAt(at))
          && !isWrittenWithoutSpaces(folded.codePointAt(at))) {
        at = folded.offsetByCodePoints(at, 1);
        kept = kept - start < MAX_WORD_CHARS ? at : kept;
      }
      boolean adjoins =
          isRun
              ? start == lastEnd
              : start == lastEnd + 1 && JOINERS.indexOf(folded.charAt(lastEnd)) >= 0;
      if (last == null || last.isRun() != isRun || !adjoins) {
        last = new Group(new ArrayList<>(1), isRun);
        groups.add(last);
      }
      last.words().add(folded.substring(start, kept));
      lastEnd = at;
      count++;
    }
    return groups;
  }

  private static boolean isPart(int c) {
    return Character.isLetterOrDigit(c) || isMark(c);
  }

  private static boolean isMark(int c) {
    int type = Character.getType(c);
    return type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK;
  }

  private static boolean isWrittenWithoutSpaces(int c) {
    return c >= 0xE00
        && switch (Character.UnicodeScript.of(c)) {
          case HAN, HIRAGANA, KATAKANA, THAI, LAO, KHMER, MYANMAR -> true;
          default -> c == 'ー' || c == '〆'; // Unicode assigns these to no script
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
    Set<String> joined = new LinkedHashSet<>();
    for (int column = 0; column < columns.size(); column++) {
      collect(state, columns.get(column).steps(), column, all, joined);
    }
    String compounds = joined.isEmpty() ? "" : JOINED + " " + String.join(" " + GAP + " ", joined);
    byte[] words = (String.join(" ", all) + compounds).getBytes(StandardCharsets.UTF_8);
    return all.isEmpty()
        ? List.of()
        : List.of(IndexKeys.concat(IndexKeys.tag(IndexKeys.TEXT), words));
  }

  /** Returns the words in one of the {@link #keys}, with spaces between them. */
  static String in(byte[] key) {
    return new String(key, 1, key.length - 1, StandardCharsets.UTF_8);
  }

  private static void collect(
      JsonNode node, List<String> path, int column, List<String> all, Set<String> joined) {
    if (node.isArray()) {
      node.forEach(element -> collect(element, path, column, all, joined));
    } else if (!path.isEmpty()) {
      collect(node.path(path.get(0)), path.subList(1, path.size()), column, all, joined);
    } else {
      List<Group> groups = of(textOf(node));
      if (!groups.isEmpty() && !all.isEmpty()) {
        all.add(GAP);
      }
      for (Group group : groups) {
        group.words().forEach(word -> all.add(column + word));
        group.joined().ifPresent(word -> joined.add(column + word));
      }
      if (all.size() > MAX_WORDS) {
        throw new IllegalArgumentException("it has more than " + MAX_WORDS + " words");
      }
    }
  }

  /** Returns a string, or an integer in any notation, such as 1200.0. */
  private static String textOf(JsonNode value) {
    if (value.isTextual() || value.isIntegralNumber()) {
      return value.asText();
    }
    return value.isNumber()
            && Double.isFinite(value.doubleValue())
            && value.canConvertToExactIntegral()
        ? value.decimalValue().stripTrailingZeros().toPlainString()
        : "";
  }
}
