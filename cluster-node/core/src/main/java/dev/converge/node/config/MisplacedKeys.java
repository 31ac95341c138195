package dev.converge.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Finds settings that a node's file has outside {@code converge}, where they have no effect. */
final class MisplacedKeys {
  /** Without these a node would accept every caller, so it must not start. */
  private static final String GUARDS =
      "security\\.(tokens-file|without-token|exposed|jwt\\..+|tls\\..+)"
          + "|access\\.[^.]+\\.(readers|like)";

  private MisplacedKeys() {}

  static void check(Config raw, List<Problem> problems, Consumer<Problem> warnings) {
    Config converge = raw.getConfig("converge");
    for (Map.Entry<String, ConfigValue> entry : raw.entrySet()) {
      String key = entry.getKey();
      if (!converge.root().containsKey(ConfigUtil.splitPath(key).get(0))) {
        continue;
      }
      // A key outside may be a variable for a substitution inside.
      if (converge.hasPath(key) && converge.getValue(key).equals(entry.getValue())) {
        continue;
      }
      Problem found =
          new Problem(
              key,
              Section.origin(entry.getValue().origin()),
              "has no effect outside the converge section; did you mean converge." + key + "?");
      if (key.matches(GUARDS)) {
        problems.add(found);
      } else {
        warnings.accept(found);
      }
    }
  }
}
