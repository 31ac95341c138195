package dev.converge.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keys that the loader accepts, found by probing it: it lists the known keys when given an
 * unknown one, and states a key's rule when that is broken.
 */
final class KnownKeys {
  private static final String UNKNOWN = "no-such-key-anywhere";
  private static final Config NODE = ConfigFactory.parseString("converge.node.name = a");
  private static final Config ON_SERVER =
      ConfigFactory.parseString(
              "converge.database { kind = postgresql, url = \"jdbc:postgresql:a\", user = a }")
          .withFallback(NODE);

  /**
   * The rules by key; {@code NAME} stands for names that users choose, {@code []} for the list's
   * entries.
   */
  private final Map<String, Rule> rules = new LinkedHashMap<>();

  /**
   * The allowed values of a key.
   *
   * @param allowed in words
   * @param isRequired whether it has to be there
   */
  record Rule(String allowed, boolean isRequired) {}

  private KnownKeys() {}

  static Map<String, Rule> all() {
    KnownKeys keys = new KnownKeys();
    keys.explore("");
    keys.key(".access.max-lag"); // beside names that users choose, so no error lists it
    return keys.rules;
  }

  private void explore(String path) {
    Optional<String> known =
        complaint(path + "." + UNKNOWN, said(path + "." + UNKNOWN, "1"), ON_SERVER);
    if (known.isEmpty() || known.get().startsWith("must be an object")) {
      explore(path + ".NAME");
      return;
    }
    if (!known.get().contains("valid keys: ")) {
      key(path + ".NAME"); // users choose the names, and the values are no objects
      return;
    }
    for (String key : known.get().replaceFirst(".*valid keys: ", "").split(", ")) {
      key(path + "." + key);
    }
  }

  private void key(String path) {
    String rule = complaint(path, said(path, "[[]]"), ON_SERVER).orElse("");
    if (rule.startsWith("must be an object")) {
      explore(path);
    } else if (rule.isEmpty()) {
      rules.put(path.substring(1), new Rule("a list of objects with the keys below", false));
      explore(path + "[]");
    } else {
      String allowed =
          rule.replaceFirst(", not (\\[.*|the configured value .*)", "")
              .replaceFirst(" in the encoding of the locale.*", "")
              .replaceFirst("^must (be|have) ", "");
      rules.put(path.substring(1), new Rule(allowed, isRequired(path)));
    }
  }

  private static boolean isRequired(String path) {
    String parent = path.substring(0, path.lastIndexOf('.'));
    Config without = path.equals(".node.name") ? ConfigFactory.empty() : NODE;
    return complaint(path, said(parent, "{}"), without)
        .filter(what -> what.startsWith("is missing"))
        .isPresent();
  }

  /** Returns the loader's error for a key in this configuration; empty if there is none. */
  private static Optional<String> complaint(String path, String text, Config rest) {
    try {
      ConfigLoader.load(
          "a test", ConfigFactory.parseString(text).withFallback(rest), ConfigFactory.empty());
      return Optional.empty();
    } catch (InvalidConfigException e) {
      String key = "converge" + path.replace("[]", "[0]").replace("NAME", "a");
      return e.problems().stream()
          .filter(problem -> problem.key().equals(key))
          .map(Problem::what)
          .findFirst();
    }
  }

  /** Settings in which only this key is said. */
  private static String said(String path, String value) {
    String text = value;
    List<String> steps = List.of(("converge" + path.replace("NAME", "a")).split("\\."));
    for (int i = steps.size() - 1; i >= 0; i--) {
      String step = steps.get(i);
      text =
          step.endsWith("[]")
              ? "{ " + step.substring(0, step.length() - 2) + " = [ " + text + " ] }"
              : "{ " + step + " = " + text + " }";
    }
    return text;
  }
}
