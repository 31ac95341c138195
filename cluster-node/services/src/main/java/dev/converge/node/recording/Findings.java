package dev.converge.node.recording;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The result of a replay. Not thread-safe. */
public final class Findings {
  private static final int SHOWN = 20;
  private static final int LONGEST = 200;

  private final List<String> differences = new ArrayList<>();
  private final SortedMap<String, Integer> skipped = new TreeMap<>();
  private int different;
  int messages;
  int sameWrites;
  int sameEntities;
  String end = "";

  Findings() {}

  void skip(String why, int writes) {
    skipped.merge(why, writes, Integer::sum);
  }

  void differ(String subject, String recorded, String replayed) {
    if (different++ < SHOWN) {
      int from =
          Math.max(
              0, Arrays.mismatch(recorded.toCharArray(), replayed.toCharArray()) - LONGEST / 2);
      differences.addAll(
          List.of(
              "differs   " + subject,
              "  recorded  " + excerpt(recorded, from),
              "  replayed  " + excerpt(replayed, from)));
    }
  }

  private static String excerpt(String text, int from) {
    int to = Math.min(text.length(), from + LONGEST);
    return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
  }

  /** Tells whether something was compared, and nothing differs. */
  public boolean isSame() {
    return different == 0 && sameEntities > 0;
  }

  /** Returns the report for people, with the first differences. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("messages  " + messages + ", ended by " + end);
    lines.add("writes    " + sameWrites + " replayed with the same outcome");
    skipped.forEach((why, writes) -> lines.add("          " + writes + " skipped: " + why));
    lines.add("entities  " + sameEntities + " end in the same state");
    lines.addAll(differences);
    lines.add(
        isSame()
            ? "The replay matches the recording."
            : different > 0
                ? "Differences: " + different + "."
                : "The recording contains nothing to compare.");
    // Names and reasons come from the file, and must not steer a terminal.
    lines.replaceAll(line -> line.replaceAll("\\p{Cc}", "?"));
    return lines;
  }
}
