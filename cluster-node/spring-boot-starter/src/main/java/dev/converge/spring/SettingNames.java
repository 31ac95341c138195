package dev.converge.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueType;
import dev.converge.node.config.ConfigLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.io.ClassPathResource;

/**
 * Maps Spring's relaxed names ({@code dataDir}, {@code DATADIR}, {@code DATA_DIR}) to a node's keys
 * ({@code data-dir}). The keys are those of the node's reference file, so a new setting needs
 * nothing here.
 */
final class SettingNames {
  /** Also finds the keys without a default, which stand in comments. */
  private static final Pattern HYPHENATED_KEY = Pattern.compile("[a-z]+(-[a-z]+)+(?= *[={])");

  /** Sections whose keys are the user's own names of types. */
  private static final Set<String> BY_TYPE = Set.of("documents", "levels");

  private final Config reference;
  private final Map<String, String> keys = new HashMap<>();

  SettingNames() {
    try {
      String text =
          new ClassPathResource("/reference-converge.conf", ConfigLoader.class)
              .getContentAsString(StandardCharsets.UTF_8);
      reference = ConfigFactory.parseString(text).resolve();
      HYPHENATED_KEY
          .matcher(text)
          .results()
          .forEach(key -> keys.put(key.group().replace("-", ""), key.group()));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the node's default configuration is not on the class path", e);
    }
  }

  List<String> path(ConfigurationPropertyName name) {
    List<String> path = new ArrayList<>(List.of("converge"));
    int next = 1;
    while (next < name.getNumberOfElements()) {
      int first = next++;
      String key = name.getElement(first, Form.ORIGINAL);
      if (!BY_TYPE.contains(path.getLast())) {
        StringBuilder joined = new StringBuilder();
        for (int last = first; last < name.getNumberOfElements(); last++) {
          String known = keys.get(joined.append(name.getElement(last, Form.UNIFORM)).toString());
          if (known != null) {
            key = known;
            next = last + 1;
          }
        }
      }
      path.add(key);
    }
    return path;
  }

  boolean isInKnownSection(List<String> path) {
    return reference.hasPath(ConfigUtil.joinPath(path.subList(0, 2)));
  }

  boolean hasType(List<String> path, ConfigValueType type) {
    String key = ConfigUtil.joinPath(path);
    return reference.hasPath(key) && reference.getValue(key).valueType() == type;
  }
}
