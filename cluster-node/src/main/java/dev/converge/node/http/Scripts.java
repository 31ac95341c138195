package dev.converge.node.http;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes comments and layout from JavaScript. Names stay, so stack traces remain readable.
 *
 * <p>This is no parser. It relies on the project's format: each statement ends with a semicolon, a
 * division has a space after its slash, and templates nest at most once.
 */
final class Scripts {
  private static final String STRING = "'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"";
  private static final String TEMPLATE =
      "`(?:[^`\\\\$]++|\\\\.|\\$\\{(?:[^}`]++|`[^`]*+`)*+\\}|\\$)*+`";
  private static final String REGEX =
      "/(?![ /*=])(?:[^/\\\\\\[\\n]++|\\\\.|\\[(?:[^\\]\\\\]++|\\\\.)*+\\])++/";
  private static final String GAP = "(?:\\s++|//.*+|/\\*(?s:.*?)\\*/)";

  /** A literal, which stays; or a gap, with the separator before it if a bracket follows. */
  private static final Pattern TOKEN =
      Pattern.compile(
          String.format(
              "(%s|%s|%s)|,%4$s*+(?=[)\\]}])|;%4$s*+(?=\\})|%4$s++", STRING, TEMPLATE, REGEX, GAP));

  /** Two characters that would become one token without a space between them. */
  private static final Pattern JOINING = Pattern.compile("[\\w$]{2}|\\+\\+|--|//");

  private Scripts() {}

  /** Returns a script with the same meaning, and a line for each top-level declaration. */
  static String compact(String script) {
    return TOKEN
        .matcher(script)
        .replaceAll(
            token ->
                token.group(1) == null
                    ? separator(script, token)
                    : Matcher.quoteReplacement(token.group(1)));
  }

  private static String separator(String script, MatchResult gap) {
    if (gap.start() == 0 || gap.end() == script.length()) {
      return "";
    }
    char before = script.charAt(gap.start() - 1);
    char after = script.charAt(gap.end());
    if (gap.group().endsWith("\n") && Character.isLetter(after)) {
      return "\n";
    }
    return JOINING.matcher(String.valueOf(before) + after).matches() ? " " : "";
  }
}
