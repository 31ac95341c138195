package dev.converge.node.config.internal;

import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads {@code converge.indexes}. */
public final class IndexSettings {
  private static final int MAX_PATHS = 8;
  private static final String PATHS =
      "must be a list of 1 to " + MAX_PATHS + " dot-separated paths into the state's JSON";
  private static final String FIELDS = "fields.";

  private IndexSettings() {}

  /** Returns the paths of each index, by type and name. */
  static Map<String, Map<String, List<String>>> read(
      Section section, Map<String, DocumentTypeConfig> documents) {
    Map<String, Map<String, List<String>>> types = new TreeMap<>();
    for (String type : section.names()) {
      Section ofType = section.section(type);
      DocumentTypeConfig document = documents.get(type);
      Map<String, List<String>> indexes = new TreeMap<>();
      for (String name : ofType.names()) {
        if (!ofType.has(name)) {
          continue; // null removes an index of an included file
        }
        List<String> paths = paths(ofType, name);
        if (document != null) {
          paths.forEach(
              path -> checkField(ofType, name, IndexColumn.parse(path).path(), document.sealed()));
        }
        indexes.put(name, paths);
      }
      types.put(type, indexes);
    }
    return Collections.unmodifiableMap(types);
  }

  private static List<String> paths(Section section, String name) {
    List<String> paths =
        section.texts(
            name, path -> IndexColumn.parse(path).path().matches("[^.]+(\\.[^.]+)*"), PATHS);
    if (paths.isEmpty() || paths.size() > MAX_PATHS) {
      section.problem(name, PATHS + ", but has " + paths.size());
    }
    if (!name.matches("[A-Za-z][A-Za-z0-9_-]{0,63}")) {
      section.problem(
          name,
          "must have a name of 1 to 64 characters of [A-Za-z0-9_-] that starts with a letter");
    }
    if (IndexColumn.areText(paths)
        && !paths.stream().allMatch(path -> IndexColumn.areText(List.of(path)))) {
      section.problem(
          name, "mixes text(...) with other columns; declare a separate index for these");
    }
    for (String path : paths) {
      if (path.contains("[") || path.contains(",")) {
        section.problem(
            name,
            "has the path \"%s\"; write paths as a list, and arrays without brackets: [a, items.sku]"
                .formatted(path));
      }
    }
    return paths;
  }

  private static void checkField(Section section, String name, String path, Set<String> sealed) {
    if (!path.startsWith(FIELDS)) {
      section.problem(
          name, "has the path %s, which no document has; use fields.%s".formatted(path, path));
      return;
    }
    String field = path.split("\\.")[1];
    if (sealed.contains(field) || sealed.contains("*")) {
      section.problem(
          name,
          "cannot index the sealed field '%s', because nodes cannot decrypt it; remove that path"
              .formatted(field));
    }
  }
}
