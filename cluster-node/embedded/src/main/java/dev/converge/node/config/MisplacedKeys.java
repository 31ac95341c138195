package dev.converge.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import dev.converge.node.config.internal.Section;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Finds settings that a node's file has outside {@code converge}, where they have no effect. */
final class MisplacedKeys {
  /** Without these a node would expose or lose data, so it must not start. */
  private static final String GUARDS =
      "security\\.(tokens-file|without-token|jwt\\..+|tls\\..+)"
          + "|(access|documents|entities\\.levels)\\.[^.]+\\..+"
          + "|entities\\.(archive|retention|offline-horizon)|database\\.kind";

  private MisplacedKeys() {}

  static void check(LoadedConfig loaded, List<Problem> problems, Consumer<Problem> warnings) {
    Config converge = loaded.raw().getConfig("converge");
    for (Map.Entry<String, ConfigValue> entry : loaded.raw().entrySet()) {
      List<String> path = ConfigUtil.splitPath(entry.getKey());
      String first = path.get(0);
      boolean isMiscased =
          path.size() > 1 && first.equalsIgnoreCase("converge") && !first.equals("converge");
      if (!isMiscased && !converge.root().containsKey(first)) {
        continue;
      }
      String key = ConfigUtil.joinPath(isMiscased ? path.subList(1, path.size()) : path);
      // A key outside may be a variable for a substitution inside.
      if (converge.hasPath(key) && converge.getValue(key).equals(entry.getValue())) {
        continue;
      }
      Problem found =
          new Problem(
              entry.getKey(),
              Section.origin(entry.getValue().origin()),
              "has no effect outside the converge section; did you mean converge." + key + "?");
      if (key.matches(GUARDS) && !isGuarded(key, loaded.node())) {
        problems.add(found);
      } else {
        warnings.accept(found);
      }
    }
  }

  /** Returns whether the node has the protection of a misplaced key anyway. */
  private static boolean isGuarded(String key, NodeConfig node) {
    return key.startsWith("security.tls.")
        ? node.tls().isPresent()
        : key.equals("security.tokens-file") && node.access().tokensFile().isPresent();
  }
}
