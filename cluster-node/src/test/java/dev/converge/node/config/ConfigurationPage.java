package dev.converge.node.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The page of all settings: what {@code reference-converge.conf} says, with the loader's rules. */
final class ConfigurationPage {
  private static final String HEAD =
      """
      # Configuration

      <!-- Made from reference-converge.conf and the rules of the loader; ConfigurationPageTest says how. -->

      A node's configuration is a file in HOCON (JSON, properties and a notation between them), which says only what differs
      from the defaults here. [`config/local`](../config/local) has three to copy. Keys outside `converge`, such as
      `pekko.loglevel`, are passed on as they are. Each key can also be given to the JVM as a system property:
      `-Dconverge.http.port=9001`.

      ```sh by hand
      ./converge config --check config/local/node-1.conf        # exit code 1, with key, file and line, if something is wrong
      ```

      In a key, `NAME` stands for a name of your choice and `[]` for the entries of a list. Sizes have units such as `64 KiB`,
      durations such as `500ms`, `10s`, `7d`; `m` is minutes. A duration after which data is deleted must have a unit. Others
      without one are milliseconds, with a warning. A path may begin with `~/`.
      """;

  /** A key that has no default, but an example behind a comment sign. */
  private static final Pattern EXAMPLE = Pattern.compile("([a-z-]+) = (\\S+)(?: +# (.*))?");

  private static final Pattern KEY = Pattern.compile("([a-z.-]+)(?: =)? (.+?)(?: +# (.*))?");

  private final Map<String, KnownKeys.Rule> rules;
  private final Map<String, String> values = new LinkedHashMap<>();
  private final Map<String, String> comments = new LinkedHashMap<>();

  /** The sections by name, in the order of the file. */
  private final Map<String, String> sections = new LinkedHashMap<>();

  private final Deque<String> path = new ArrayDeque<>();
  private final List<String> comment = new ArrayList<>();

  private ConfigurationPage(Map<String, KnownKeys.Rule> rules) {
    this.rules = rules;
  }

  /**
   * Returns the page.
   *
   * @param reference the text of {@code reference-converge.conf}
   */
  static String of(String reference, Map<String, KnownKeys.Rule> rules) {
    ConfigurationPage page = new ConfigurationPage(rules);
    reference.lines().map(String::strip).forEach(page::read);
    return page.text();
  }

  private String at(String key) {
    return path.peek() + key;
  }

  private void read(String line) {
    if (line.startsWith("#")) {
      String text = line.substring(1);
      Matcher example = EXAMPLE.matcher(text.strip());
      if (example.matches() && rules.containsKey(at(example.group(1)))) {
        entry(at(example.group(1)), "", example.group(3));
        comments.merge(at(example.group(1)), "Such as " + code(example.group(2)), this::joined);
      } else {
        comment.add(text.startsWith("   ") ? text : text.strip());
      }
    } else if (line.equals("}")) {
      path.pop();
    } else if (line.endsWith(" {")) {
      String name = line.substring(0, line.length() - 2);
      path.push(path.isEmpty() ? "" : at(name) + ".");
      sections.merge(path.element(), taken(), this::joined);
    } else {
      Matcher key = KEY.matcher(line);
      if (key.matches()) {
        entry(at(key.group(1)), key.group(2), key.group(3));
      }
    }
    if (line.isEmpty()) {
      comment.clear();
    }
  }

  private void entry(String key, String value, @org.jspecify.annotations.Nullable String behind) {
    values.put(key, value);
    String before = taken();
    comments.merge(
        key, joined(before, behind == null ? "" : escaped(sentence(behind))), this::joined);
  }

  /** Returns the comment before a line; indented text is code. */
  private String taken() {
    StringBuilder text = new StringBuilder();
    StringBuilder code = new StringBuilder();
    for (String line : comment) {
      if (line.startsWith("   ")) {
        String part = line.replaceFirst(" +#.*", "").strip();
        boolean isNext = !code.isEmpty() && code.charAt(code.length() - 1) != '{';
        code.append(isNext && !part.equals("}") ? ", " : code.isEmpty() ? "" : " ").append(part);
      } else {
        flush(code, text);
        text.append(text.isEmpty() ? "" : " ").append(escaped(line));
      }
    }
    flush(code, text);
    comment.clear();
    return text.toString();
  }

  private static void flush(StringBuilder code, StringBuilder text) {
    if (!code.isEmpty()) {
      text.append(' ').append(code(code.toString()));
      code.setLength(0);
    }
  }

  private String joined(String first, String second) {
    String end = first.isEmpty() || second.isEmpty() ? "" : first.endsWith(".") ? " " : ". ";
    return first + end + second;
  }

  private static String sentence(String text) {
    return text.substring(0, 1).toUpperCase(java.util.Locale.ROOT) + text.substring(1);
  }

  private static String code(String text) {
    return "`" + text.replace("|", "\\|") + "`";
  }

  private static String escaped(String text) {
    return text.replace("<", "&lt;")
        .replace("|", "\\|")
        .replace("*", "\\*")
        .replaceAll("docs/([a-z-]+\\.md)", "[$1]($1)");
  }

  private String text() {
    StringBuilder page = new StringBuilder(HEAD);
    Map<String, List<String>> tables = new LinkedHashMap<>();
    List<String> keys = new ArrayList<>(values.keySet());
    // What users name, and the entries of lists, stand below the key that they belong to.
    for (String key : rules.keySet()) {
      if (!values.containsKey(key)) {
        String owner = key.replaceFirst("(\\[]|\\.NAME).*", "");
        int at = keys.indexOf(owner) + 1;
        while (at < keys.size() && keys.get(at).startsWith(owner) && at > 0) {
          at++;
        }
        keys.add(at == 0 ? keys.size() : at, key);
      }
    }
    for (String key : keys) {
      String section = key.replaceFirst("(\\[]|\\.NAME).*", "");
      section = section.substring(0, section.lastIndexOf('.') + 1);
      tables.computeIfAbsent(section, none -> new ArrayList<>()).add(row(key, section));
    }
    tables.forEach(
        (section, rows) -> {
          page.append("\n## `converge")
              .append(section.isEmpty() ? "" : "." + section.substring(0, section.length() - 1))
              .append("`\n\n");
          String said = sections.getOrDefault(section, "");
          page.append(said.isEmpty() || section.isEmpty() ? "" : said + "\n\n");
          page.append("| key | default | allowed | |\n| --- | --- | --- | --- |\n");
          rows.forEach(page::append);
        });
    return page.toString();
  }

  private String row(String key, String section) {
    KnownKeys.Rule rule = rules.get(key);
    String value = values.getOrDefault(key, "");
    String allowed = rule == null ? "by name, as below" : rule.allowed();
    boolean isChoice = value.isEmpty() && allowed.startsWith("one of ") && !key.equals(section);
    String fallback =
        rule != null && rule.isRequired()
            ? "*required*"
            : isChoice ? code(allowed.substring(7).replaceFirst(",.*", "")) : value;
    return String.format(
                "| `%s` | %s | %s | %s |",
                key.substring(section.length()),
                fallback.isEmpty() || fallback.equals("{}") || fallback.startsWith("*")
                    ? fallback.replace("{}", "")
                    : fallback.startsWith("`") ? fallback : code(fallback),
                escaped(allowed),
                comments.getOrDefault(key, ""))
            .replaceAll(" +", " ")
        + "\n";
  }
}
