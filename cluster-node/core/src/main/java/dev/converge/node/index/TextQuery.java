package dev.converge.node.index;

import dev.converge.node.index.IndexQuery.Match;
import dev.converge.node.index.KeyRange.Position;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The words that a search requires. It is evaluated in two ways, which must agree: by FTS5 for a
 * whole index, and here for one entity. Pure.
 */
record TextQuery(Match match, List<String> words) {
  private static final int MAX_CHARS = 1_000;
  private static final int MAX_WORDS = 32;

  /**
   * Splits what a user has typed.
   *
   * @throws IllegalArgumentException if that is too long
   */
  static TextQuery of(String text, Match match) {
    List<String> words = text.length() > MAX_CHARS ? null : Words.of(text);
    if (words == null || words.size() > MAX_WORDS) {
      throw new IllegalArgumentException(
          "a search is limited to %d words and %d characters; shorten it"
              .formatted(MAX_WORDS, MAX_CHARS));
    }
    return new TextQuery(match, words);
  }

  /** Returns the parts that must each occur in some column: single words, or the whole phrase. */
  private List<List<String>> terms() {
    return match == Match.PHRASE
        ? List.of(words)
        : words.stream().distinct().map(List::of).toList();
  }

  /** One letter would match most of the index, so it counts as a word. */
  private boolean isPrefix(List<String> term) {
    String word = term.get(0);
    return match == Match.PREFIX && word.codePointCount(0, word.length()) > 1;
  }

  /** Returns a query with at least these matches, whose prefixes are all indexed. */
  TextQuery withIndexedPrefixes() {
    return match == Match.PREFIX
        ? new TextQuery(match, words.stream().map(TextQuery::indexedPrefix).toList())
        : this;
  }

  private static String indexedPrefix(String word) {
    int letters = Math.min(TextTables.INDEXED_PREFIX, word.codePointCount(0, word.length()));
    return word.substring(0, word.offsetByCodePoints(0, letters));
  }

  private static String inColumn(int column, List<String> term) {
    return column + String.join(" " + column, term);
  }

  /** Returns the FTS5 expression for the matches of one tier. There must be a word. */
  String ofTier(int tier) {
    return tier == 0 ? upTo(0) : "(" + upTo(tier) + ") NOT (" + upTo(tier - 1) + ")";
  }

  /** Returns the FTS5 expression for the matches of all tiers up to this one. */
  String upTo(int tier) {
    StringJoiner all = new StringJoiner(" AND ");
    for (List<String> term : terms()) {
      StringJoiner any = new StringJoiner(" OR ", "(", ")");
      for (int column = 0; column <= tier; column++) {
        any.add('"' + inColumn(column, term) + '"' + (isPrefix(term) ? "*" : ""));
      }
      all.add(any.toString());
    }
    return all.toString();
  }

  /** Returns an entity's position among the matches, given its {@linkplain Words#in words}. */
  Optional<Position> position(String id, String text, int columns) {
    if (words.isEmpty()) {
      return Optional.empty();
    }
    String spaced = " " + text + " ";
    int tier = 0;
    for (List<String> term : terms()) {
      String end = isPrefix(term) ? "" : " ";
      int column = 0;
      while (column < columns && !spaced.contains(" " + inColumn(column, term) + end)) {
        column++;
      }
      if (column == columns) {
        return Optional.empty();
      }
      tier = Math.max(tier, column);
    }
    return Optional.of(TextRank.position(tier, TextRank.of(id, text), id));
  }

  /** Encodes the query for another worker. The first byte starts no ordinary column. */
  byte[] encode() {
    List<String> parts = new ArrayList<>(words);
    parts.add(0, match.name());
    byte[] text = String.join(" ", parts).getBytes(StandardCharsets.UTF_8);
    return IndexKeys.concat(IndexKeys.tag(IndexKeys.TEXT), text);
  }

  static TextQuery decode(byte[] bytes) {
    List<String> parts = List.of(Words.in(bytes).split(" "));
    return new TextQuery(Match.valueOf(parts.get(0)), parts.subList(1, parts.size()));
  }
}
