package dev.converge.node.config.internal;

import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.AccessConfig.WithoutToken;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.config.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The access rules of {@code converge.access} and the schemas of {@code converge.documents}, not
 * compiled yet.
 *
 * @param rules the rules by type and key, such as {@code readers} or {@code like}; both sorted
 * @param schemas the inline JSON Schemas by document type
 * @param schemaFiles the absolute paths of the other schemas, which most commands need not read
 * @param maxLag how long a node without a majority serves users; empty for no limit
 */
public record AccessSettings(
    Map<String, Map<String, Source>> rules,
    Map<String, Source> schemas,
    Map<String, Source> schemaFiles,
    Optional<Duration> maxLag) {
  /** The key that names the type whose rules a type follows. */
  public static final String LIKE = "like";

  /** The key that names the type of an entity's parent. */
  public static final String PARENT_TYPE = "parent.type";

  /** The key of the expression for the id of an entity's parent. */
  public static final String PARENT_ID = "parent.id";

  private static final String PARENT_INHERIT = "parent.inherit";
  private static final String PARENT = "parent";
  private static final String READERS = "readers";
  private static final String ON_PARENT_DELETED = "on-parent-deleted";

  private static final String MAX_LAG = "max-lag";
  private static final String SCHEMA = "schema";
  private static final String SCHEMA_VALUES =
      "must be a JSON Schema object or the path of its file";
  private static final List<String> EXPRESSIONS =
      List.of("readers", "grants", "create", "update", "delete", "recreate", "restore", "history");

  private enum OnParentDeleted {
    HIDE,
    DELETE
  }

  /** The text of a setting, with its full key and its file and line. */
  public record Source(String key, String where, String text) {
    /** Describes an error in this setting. */
    public Problem problem(String what) {
      return new Problem(key, where, what);
    }
  }

  static AccessSettings read(
      Section access, Section documents, Map<String, DocumentTypeConfig> declared) {
    Map<String, Source> schemas = new TreeMap<>();
    Map<String, Source> files = new TreeMap<>();
    for (String type : documents.names()) {
      Section document = documents.section(type);
      if (document.has(SCHEMA) && !declared.containsKey(type)) {
        document.problem(SCHEMA, "belongs to no document type of this node's configuration");
      } else if (document.has(SCHEMA)) {
        Optional<String> json = document.json(SCHEMA);
        String text =
            json.orElseGet(() -> document.path(SCHEMA, SCHEMA_VALUES).toAbsolutePath().toString());
        (json.isPresent() ? schemas : files)
            .put(type, new Source(document.at(SCHEMA), document.where(SCHEMA), text));
      }
    }
    AccessSettings settings =
        new AccessSettings(
            Collections.unmodifiableMap(rules(access, declared)),
            Map.copyOf(schemas),
            Map.copyOf(files),
            maxLag(access));
    if (settings.maxLag.isPresent() && settings.rules.isEmpty()) {
      access.warning(MAX_LAG, "has no effect, because no type has rules");
    }
    return settings;
  }

  /** Returns all JSON Schemas by document type, without those whose files cannot be read. */
  public Map<String, Source> readSchemas(Consumer<Problem> problems) {
    Map<String, Source> all = new TreeMap<>(schemas);
    new TreeMap<>(schemaFiles)
        .forEach((type, file) -> {
          String named = "names the file " + file.text();
          try {
            all.put(
                type, new Source(file.key(), file.where(), Files.readString(Path.of(file.text()))));
          } catch (NoSuchFileException _) {
            problems.accept(file.problem(named + ", which does not exist"));
          } catch (IOException e) {
            problems.accept(file.problem(named + ", which cannot be read: " + e));
          }
        });
    return all;
  }

  /** Throws if there are problems, such as those that compiling has found. */
  public static void requireNone(List<Problem> problems) throws InvalidConfigException {
    if (!problems.isEmpty()) {
      throw new InvalidConfigException("converge.*", problems);
    }
  }

  /** Returns whether there are neither rules nor schemas. */
  public boolean isEmpty() {
    return rules.isEmpty() && schemas.isEmpty() && schemaFiles.isEmpty();
  }

  /** Checks that a user cannot escape the rules by omitting the token. */
  static void checkCallers(Section security, AccessConfig callers) {
    if (callers.jwt().isPresent() && callers.withoutToken() != WithoutToken.NONE) {
      security.problem(
          "without-token",
          "must be none with converge.access, because rules do not restrict anonymous"
              + " callers");
    }
  }

  private static Optional<Duration> maxLag(Section access) {
    return !access.has(MAX_LAG) || access.isOff(MAX_LAG)
        ? Optional.empty()
        : Optional.of(
            access.duration(
                MAX_LAG,
                Duration.ofSeconds(1),
                Duration.ofDays(365),
                "must be off or a duration from 1s to 365d"));
  }

  private static Map<String, Map<String, Source>> rules(
      Section access, Map<String, DocumentTypeConfig> documents) {
    Map<String, Map<String, Source>> types = new TreeMap<>();
    for (String type : access.names()) {
      if (!type.equals(MAX_LAG) && access.has(type)) {
        types.put(type, rulesOf(access.section(type), type, documents));
      }
    }
    for (String type : types.keySet()) {
      relationProblem(type, types).ifPresent(problem -> access.problem(type, problem));
    }
    return types;
  }

  private static Optional<String> relationProblem(
      String type, Map<String, Map<String, Source>> types) {
    Map<String, Source> rules = types.getOrDefault(type, Map.of());
    List<String> parents = parentsOf(rules);
    if (parents.isEmpty()) {
      return rules.containsKey(READERS)
          ? Optional.empty()
          : Optional.of("must have readers or a parent, or follow another type with like");
    }
    if (rules.containsKey(LIKE) && rules.size() > 1) {
      return Optional.of("must have either like or rules of its own, not both");
    }
    for (String parent : parents) {
      Map<String, Source> above = types.get(parent);
      if (above == null || above.containsKey(LIKE)) {
        String relation = rules.containsKey(LIKE) ? "is like" : "has the parent type";
        return Optional.of(
            (above == null
                    ? "%s '%s', which has no section in converge.access; correct the name, or add its rules"
                    : "%s '%s', which has no readers of its own and no parent")
                .formatted(relation, parent));
      }
    }
    if (rules.containsKey(PARENT_INHERIT) && !rules.containsKey(READERS)) {
      return Optional.of(
          "has parent.inherit, and so needs readers; without both, it always inherits");
    }
    if (parents.size() > 1 && rules.containsKey(READERS) && !rules.containsKey(PARENT_INHERIT)) {
      return Optional.of(
          "has readers and several parent types; set parent.inherit to say whether the parent's"
              + " readers count too");
    }
    if (parents.equals(List.of(type)) && !rules.containsKey(READERS)) {
      return Optional.of("is its own parent, and so needs readers for the entities at the top");
    }
    return ancestorsOf(type, types).stream().anyMatch(it -> canBeTop(it, types))
        ? Optional.empty()
        : Optional.of("has parent types without a top, or they form a cycle; name a higher type");
  }

  private static boolean canBeTop(String type, Map<String, Map<String, Source>> types) {
    Map<String, Source> rules = types.getOrDefault(type, Map.of());
    return parentsOf(rules).isEmpty()
        || (parentsOf(rules).contains(type) && rules.containsKey(READERS));
  }

  /** Returns the types that a type's rules name in {@code like} or for its parent. */
  public static List<String> parentsOf(Map<String, Source> rules) {
    Source parent = rules.getOrDefault(LIKE, rules.get(PARENT_TYPE));
    return parent == null ? List.of() : List.of(parent.text().split("\n"));
  }

  /** Returns the types that an ancestor of a type's entities can have. */
  public Set<String> ancestorsOf(String type) {
    return ancestorsOf(type, rules);
  }

  private static Set<String> ancestorsOf(String type, Map<String, Map<String, Source>> types) {
    Set<String> found = new TreeSet<>();
    Deque<String> left = new ArrayDeque<>(List.of(type));
    while (!left.isEmpty()) {
      parentsOf(types.getOrDefault(left.pop(), Map.of())).stream()
          .filter(found::add)
          .forEach(left::push);
    }
    return found;
  }

  /** Returns the document types whose entities are deleted with their parents. */
  Set<String> cascading(Section documents, Set<String> declared) {
    Set<String> types = new TreeSet<>();
    for (String type : documents.names()) {
      Section document = documents.section(type);
      if (document.choice(ON_PARENT_DELETED, OnParentDeleted.values()) == OnParentDeleted.DELETE) {
        types.add(type);
        List<String> parents = parentsOf(rules.getOrDefault(type, Map.of()));
        if (parents.isEmpty() || !declared.containsAll(parents)) {
          document.problem(
              ON_PARENT_DELETED,
              "needs a parent that can be deleted; set converge.access.%s.parent.type to a document type"
                  .formatted(type));
        }
      }
    }
    return types;
  }

  private static Map<String, Source> rulesOf(
      Section section, String type, Map<String, DocumentTypeConfig> documents) {
    Map<String, Source> rules = new TreeMap<>();
    for (String key : EXPRESSIONS) {
      if (section.has(key)) {
        rules.put(key, source(section, key, "must be a CEL expression in quotes"));
      }
    }
    if (section.has(LIKE)) {
      rules.put(LIKE, source(section, LIKE, "must be the name of a type with rules"));
    }
    if (section.has(PARENT)) {
      Section parent = section.section(PARENT);
      if (!parent.has("type") || !parent.has("id")) {
        section.problem(
            PARENT, "must have a type and an id, as in { type = board, id = \"doc.board\" }");
      }
      List<String> names =
          parent.texts(
              "type",
              it -> !it.isBlank(),
              "must be the name of a type with rules, or a list of them");
      rules.put(
          PARENT_TYPE,
          new Source(parent.at("type"), parent.where("type"), String.join("\n", names)));
      rules.put(PARENT_ID, source(parent, "id", "must be a CEL expression in quotes"));
      if (parent.has("inherit")) {
        rules.put(PARENT_INHERIT, source(parent, "inherit", "must be a CEL expression in quotes"));
      }
      parent.finish();
    }
    section.finish();
    DocumentTypeConfig document = documents.get(type);
    for (String key : List.of("delete", "recreate", "restore")) {
      if (document == null && rules.containsKey(key)) {
        section.problem(
            key,
            ("applies only to document types, but converge.documents does not declare '%s';"
                    + " declare it there, correct the name, or use update for another kind of type")
                .formatted(type));
      }
    }
    if (rules.containsKey("grants") && (document == null || !keepsRemovals(document))) {
      section.problem(
          "grants",
          ("requires converge.documents.%s with resolver = field-merge or last-writer-wins,"
                  + " on-delete-update = delete-wins and on-create-create = first-wins; otherwise"
                  + " a concurrent write could restore or change a membership")
              .formatted(type));
    }
    return rules;
  }

  /** Under the other resolvers, a concurrent edit can beat a deletion or hold it back. */
  private static boolean keepsRemovals(DocumentTypeConfig document) {
    return (document.resolver() == Resolver.FIELD_MERGE
            || document.resolver() == Resolver.LAST_WRITER_WINS)
        && document.onDeleteUpdate() == OnDeleteUpdate.DELETE_WINS
        && document.onCreateCreate() == OnCreateCreate.FIRST_WINS;
  }

  private static Source source(Section section, String key, String description) {
    String text = section.text(key, it -> !it.isBlank(), description, "invalid");
    return new Source(section.at(key), section.where(key), text);
  }
}
