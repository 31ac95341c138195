package dev.converge.node.index.internal;

import dev.converge.node.index.IndexQuery.Match;
import dev.converge.node.index.internal.KeyRange.Position;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The words that a search requires. It is evaluated in two ways, which must agree: by FTS5 for a
 * whole index, and here for one entity. Pure.
 *
 * @param terms the parts that must each occur in some column, in one of their spellings
 */
public record TextQuery(Match match, List<Words.Group> groups, List<List<Phrase>> terms) {
  private static final int MAX_CHARS = 1_000;
  private static final int MAX_WORDS = 32;

  /** Words that follow each other, of which the last may be a prefix. */
  record Phrase(List<String> words, boolean isPrefix) {
    String inColumn(int column) {
      return column + String.join(" " + column, words);
    }

    boolean occursIn(String spaced, int column) {
      return spaced.contains(" " + inColumn(column) + (isPrefix ? "" : " "));
    }

    int letters() {
      return words.get(0).codePointCount(0, words.get(0).length());
    }

    Phrase indexed() {
      String word = words.get(0);
      int end = word.offsetByCodePoints(0, Math.min(TextTables.INDEXED_PREFIX, letters()));
      return isPrefix ? new Phrase(List.of(word.substring(0, end)), true) : this;
    }
  }

  /**
   * Splits what a user has typed.
   *
   * @throws IllegalArgumentException if that is too long
   */
  public static TextQuery of(String text, Match match) {
    List<Words.Group> groups = text.length() > MAX_CHARS ? null : Words.of(text);
    if (groups == null
        || groups.stream().mapToInt(it -> it.isRun() ? 1 : it.words().size()).sum() > MAX_WORDS) {
      throw new IllegalArgumentException(
          "a search is limited to %s words and %s characters; shorten it"
              .formatted(MAX_WORDS, MAX_CHARS));
    }
    return of(groups, match);
  }

  private static TextQuery of(List<Words.Group> groups, Match match) {
    List<String> words = wordsOf(groups);
    if (match == Match.PHRASE) {
      List<String> joined =
          groups.stream()
              .flatMap(it -> it.joined().map(Stream::of).orElse(it.words().stream()))
              .toList();
      return new TextQuery(
          match,
          groups,
          List.of(Stream.of(words, joined).distinct().map(it -> new Phrase(it, false)).toList()));
    }
    // One letter alone would match most of the index, so it counts as a word.
    boolean isPrefix = match == Match.PREFIX && String.join("", words).codePoints().count() > 1;
    Set<List<Phrase>> terms = new LinkedHashSet<>();
    for (Words.Group group : groups) {
      if (group.isRun()) {
        terms.add(List.of(new Phrase(group.words(), false)));
        continue;
      }
      for (String word : group.words()) {
        terms.add(
            Stream.concat(Stream.of(word), group.joined().stream())
                .map(it -> new Phrase(List.of(it), isPrefix))
                .toList());
      }
    }
    return new TextQuery(match, groups, List.copyOf(terms));
  }

  public List<String> words() {
    return wordsOf(groups);
  }

  private static List<String> wordsOf(List<Words.Group> groups) {
    return groups.stream().flatMap(it -> it.words().stream()).toList();
  }

  /**
   * Returns a query with at least these matches, whose prefixes are indexed if that is possible.
   */
  TextQuery withIndexedPrefixes() {
    if (match != Match.PREFIX) {
      return this;
    }
    List<List<Phrase>> indexed =
        terms.stream()
            .filter(term -> term.stream().noneMatch(it -> it.isPrefix() && it.letters() == 1))
            .map(term -> term.stream().map(Phrase::indexed).toList())
            .toList();
    return indexed.isEmpty() ? this : new TextQuery(match, groups, indexed);
  }

  /** Returns the FTS5 expression for the matches of one tier. There must be a word. */
  String ofTier(int tier) {
    return tier == 0 ? upTo(0) : "(" + upTo(tier) + ") NOT (" + upTo(tier - 1) + ")";
  }

  /** Returns the FTS5 expression for the matches of all tiers up to this one. */
  String upTo(int tier) {
    StringJoiner all = new StringJoiner(" AND ");
    for (List<Phrase> term : terms) {
      StringJoiner any = new StringJoiner(" OR ", "(", ")");
      for (int column = 0; column <= tier; column++) {
        for (Phrase phrase : term) {
          any.add('"' + phrase.inColumn(column) + '"' + (phrase.isPrefix() ? "*" : ""));
        }
      }
      all.add(any.toString());
    }
    return all.toString();
  }

  /** Returns an entity's position among the matches, given its {@linkplain Words#in words}. */
  Optional<Position> position(String id, String text, int columns) {
    if (groups.isEmpty()) {
      return Optional.empty();
    }
    String spaced = " " + text + " ";
    int tier = 0;
    for (List<Phrase> term : terms) {
      int column =
          IntStream.range(0, columns)
              .filter(at -> term.stream().anyMatch(it -> it.occursIn(spaced, at)))
              .findFirst()
              .orElse(columns);
      if (column == columns) {
        return Optional.empty();
      }
      tier = Math.max(tier, column);
    }
    return Optional.of(TextRank.position(tier, TextRank.of(id, text), id));
  }

  /** Encodes the query for another worker. The first byte starts no ordinary column. */
  public byte[] encode() {
    List<String> parts = new ArrayList<>(words());
    parts.add(0, match.name());
    byte[] text = String.join(" ", parts).getBytes(StandardCharsets.UTF_8);
    return IndexKeys.concat(IndexKeys.tag(IndexKeys.TEXT), text);
  }

  /** Returns the sizes of the groups, negative for runs; empty if each has one word. */
  public String grouping() {
    return groups.size() == words().size()
        ? ""
        : groups.stream()
            .map(it -> (it.isRun() ? "-" : "") + it.words().size())
            .collect(Collectors.joining(" "));
  }

  public static TextQuery decode(byte[] bytes, String grouping) {
    List<String> parts = List.of(Words.in(bytes).split(" "));
    String[] sizes = grouping.split(" ");
    List<Words.Group> groups = new ArrayList<>();
    for (int at = 1; at < parts.size(); ) {
      int size = grouping.isEmpty() ? 1 : Integer.parseInt(sizes[groups.size()]);
      groups.add(new Words.Group(parts.subList(at, at + Math.abs(size)), size < 0));
      at += Math.abs(size);
    }
    return of(groups, Match.valueOf(parts.get(0)));
  }
}
