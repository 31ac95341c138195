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

      <!-- Generated from reference-converge.conf by ConfigurationPageTest. Do not edit. -->

      A node is configured with a file in HOCON, a superset of JSON. The file needs only the settings that differ from the
      defaults on this page. [`config/local`](../config/local) contains three examples. Keys outside `converge`, such as
      `pekko.loglevel`, are passed through unchanged. Any setting can be overridden with a JVM system property, such as
      `-Dconverge.http.port=9001`.

      To validate a file without starting a node:

      ```sh by hand
      ./converge config --check config/local/node-1.conf        # reports each error with its key, file and line
      ```

      In the tables, `NAME` is a name that you choose and `[]` is an entry of a list. Sizes are written like `64 KiB`, and
      durations like `500ms`, `10s` or `7d` (`m` means minutes). A duration other than 0 must have a unit.
      A path may start with `~/`.
      """;

  /** The settings that the loader does not read. */
  private static final String FOOT =
      """

      ## Settings outside the node's file

      These settings are not valid in the configuration file of a standalone node.

      | Key | Default | Set in | Description |
      | --- | --- | --- | --- |
      | `converge.first-nodes` | `1` | the actor system's configuration | For the [Pekko extension](pekko.md): how many nodes must discover each other before a node without data starts. These nodes form the initial cluster, and later nodes join it. |
      | `converge.enabled` | `true` | Spring properties | For the [Spring Boot starter](spring-boot.md): `false` disables the auto-configuration. |
      | `converge.log.level` | `INFO` | a JVM system property | The log level of Converge's own loggers in nodes started from the command line. |

      The [command-line reference](cli.md#environment-variables) lists the environment variables.
      """;

  /** The descriptions of keys in lists and named sections, which have no line in the reference. */
  private static final Map<String, String> NESTED =
      Map.ofEntries(
          Map.entry("peers[].name", "The peer's node name."),
          Map.entry("peers[].remote.host", "The peer's remote address."),
          Map.entry("peers[].remote.port", "The peer's remote port."),
          Map.entry("peers[].http.host", "The peer's HTTP address."),
          Map.entry("peers[].http.port", "The peer's HTTP port."),
          Map.entry(
              "entities.levels.NAME.write", "The write consistency level. Defaults to local."),
          Map.entry(
              "entities.levels.NAME.read",
              "The read consistency level. Defaults to local. session waits for the events in the"
                  + " request's Converge-Context header, if it has one."),
          Map.entry("store.expiry[].prefix", "The keys that the rule applies to."),
          Map.entry("store.expiry[].after", "The time to live since the last change."),
          Map.entry("regions.NAME.contact", "The remote addresses of another region's workers."),
          Map.entry("indexes.NAME.NAME", "The columns of an index, by type and index name."),
          Map.entry("access.NAME.readers", "The groups that may read an entity."),
          Map.entry("access.NAME.grants", "The groups that a document grants, by user."),
          Map.entry("access.NAME.create", "The condition for creating an entity."),
          Map.entry("access.NAME.update", "The condition for changing an entity."),
          Map.entry("access.NAME.delete", "The condition for deleting a document."),
          Map.entry(
              "access.NAME.recreate",
              "The condition for recreating a deleted document, in addition to `create`. Default: `delete`."),
          Map.entry(
              "access.NAME.restore",
              "The condition for [restoring](access-rules.md#restoring) a deleted document. Default: `history`, `recreate` and `create`."),
          Map.entry("access.NAME.history", "The condition for reading an entity's history."),
          Map.entry("access.NAME.like", "The type whose entity of the same id decides instead."),
          Map.entry("access.NAME.parent.type", "The type of an entity's [parent](parents.md)."),
          Map.entry(
              "access.NAME.parent.id",
              "The id of an entity's parent; empty for none. With several types, `TYPE/ID`."),
          Map.entry(
              "access.NAME.parent.inherit",
              "Whether the parent's readers count [besides the entity's own](parents.md#sharing-within-a-tree)."),
          Map.entry(
              "documents.NAME.on-parent-deleted",
              "Whether the children of a [deleted parent](parents.md#deleting-descendants) are only hidden, or also deleted."),
          Map.entry("webhooks.NAME.url", "The receiver of the events."),
          Map.entry("webhooks.NAME.types", "The types whose events are sent."),
          Map.entry(
              "webhooks.NAME.secret-file",
              "The secrets that sign each request, in Base64, one on each line."),
          Map.entry(
              "webhooks.NAME.when",
              "Whether an event is sent once it is final, or as soon as it is stored."),
          Map.entry("webhooks.NAME.authorities", "The CA certificates to trust for the receiver."),
          Map.entry(
              "documents.NAME.schema", "The [JSON Schema](access-rules.md#schemas) of the fields."),
          Map.entry("documents.NAME.resolver", "How concurrent writes are resolved."),
          Map.entry(
              "documents.NAME.on-delete-update",
              "Which side wins when a delete and an update are concurrent."),
          Map.entry("documents.NAME.on-create-create", "How concurrent creations are resolved."),
          Map.entry(
              "documents.NAME.sealed",
              "The fields that devices encrypt end to end. Nodes reject plaintext in them."));

  /** A key that has no default, but an example behind a comment sign. */
  private static final Pattern EXAMPLE = Pattern.compile("([a-z-]+) = (\\S+)(?: +# (.*))?");

  private static final Pattern KEY = Pattern.compile("([a-z0-9.-]+)(?: =)? (.+?)(?: +# (.*))?");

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
   * Returns the text of {@code docs/configuration.md}.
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
        comments.merge(at(example.group(1)), "Example: " + code(example.group(2)), this::joined);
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
        .replaceAll("docs/([a-z-]+\\.md)(#[a-z0-9-]+)?", "[$1]($1$2)");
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
    tables.forEach((section, rows) -> {
      page.append("\n## `converge")
          .append(section.isEmpty() ? "" : "." + section.substring(0, section.length() - 1))
          .append("`\n\n");
      String said = sections.getOrDefault(section, "");
      page.append(said.isEmpty() || section.isEmpty() ? "" : said + "\n\n");
      page.append("| Key | Default | Allowed values | Description |\n| --- | --- | --- | --- |\n");
      rows.forEach(page::append);
    });
    return page.append(FOOT).toString();
  }

  private String row(String key, String section) {
    KnownKeys.Rule rule = rules.get(key);
    String value = values.getOrDefault(key, "");
    String allowed = rule == null ? "named sections with the keys below" : rule.allowed();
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
                comments.getOrDefault(key, NESTED.getOrDefault(key, "")))
            .replaceAll(" +", " ")
        + "\n";
  }
}
