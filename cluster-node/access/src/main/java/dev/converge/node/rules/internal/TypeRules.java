package dev.converge.node.rules.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.rules.internal.Expression.Input;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreLimitException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rules of one type. A rule that is missing or fails denies. Thread-safe. */
final class TypeRules {
  /** Each group of an entity is a row in an index, so a document must not name any number. */
  static final int MAX_GROUPS = 1_000;

  private static final int MAX_GROUP_LENGTH = 300;
  private static final int MAX_CACHED_READERS = 8;

  private final String type;
  private final Map<RuleKind, Expression> rules;
  private final FailureLog failures;

  /** A write needs the readers for its admission, its response and the index of groups. */
  private final RecentResults<Set<String>> recentReaders = new RecentResults<>();

  /** A user's updates tend to repeat the values that the rule reads. */
  private final RecentResults<Boolean> recentUpdates = new RecentResults<>();

  TypeRules(String type, Map<RuleKind, Expression> rules) {
    this.type = type;
    this.rules = rules;
    this.failures = new FailureLog(type);
  }

  boolean has(RuleKind kind) {
    return rules.containsKey(kind);
  }

  /** Returns whether any rule depends on the entity's state. */
  boolean usesState() {
    return rules.values().stream().anyMatch(Expression::usesState);
  }

  Set<String> readers(String id, Content content) {
    try {
      return content.status() == Status.ABSENT ? Set.of() : evaluateReaders(id, content);
    } catch (RuleException e) {
      failures.report(RuleKind.READERS, id, e);
      return Set.of();
    }
  }

  Map<String, Set<String>> grants(String id, Content content) {
    try {
      return content.status() == Status.LIVE ? evaluateGrants(id, content) : Map.of();
    } catch (RuleException e) {
      failures.report(RuleKind.GRANTS, id, e);
      return Map.of();
    }
  }

  /**
   * Returns the key of an entity's parent.
   *
   * @param types those that it can have
   * @return empty if it has none
   */
  String parentKey(String id, Content content, List<String> types) throws RuleException {
    Expression rule = rules.get(RuleKind.PARENT_ID);
    Object value = rule == null ? "" : rule.evaluate(new Input(id, content.doc()));
    if (Expression.isNull(value) || value.equals("")) {
      return "";
    }
    if (!(value instanceof String parent)) {
      throw RuleKind.PARENT_ID.wrongResult();
    }
    String[] name = types.size() == 1 ? new String[] {types.get(0), parent} : parent.split("/", 2);
    if (name.length < 2 || !types.contains(name[0])) {
      throw new RuleException("must give TYPE/ID, with one of the types " + types);
    }
    try {
      Key.check(name[1]);
    } catch (StoreLimitException e) {
      throw new RuleException("must give a valid id: " + e.getMessage());
    }
    return Keys.key(name[0], name[1]);
  }

  /** Returns whether a rule reads a field of {@code doc}. */
  boolean reads(RuleKind kind, String field) {
    Expression rule = rules.get(kind);
    return rule != null && rule.dependsOn(List.of(field));
  }

  /** Returns whether an entity has a parent even before it exists. */
  boolean findsParentById() {
    Expression rule = rules.get(RuleKind.PARENT_ID);
    return rule != null && !rule.usesState();
  }

  /** Returns an entity's fields as they would be under the parent that other fields name. */
  JsonNode underParentOf(JsonNode other, JsonNode doc) {
    Expression rule = rules.get(RuleKind.PARENT_ID);
    return rule == null ? doc : rule.withFieldsOf(other, doc);
  }

  /** Returns the rule that a recreation needs for the old fields. */
  RuleKind recreation() {
    return rules.containsKey(RuleKind.RECREATE) ? RuleKind.RECREATE : RuleKind.DELETE;
  }

  /**
   * Rejects a write after which the entity's groups could not be computed, since no user could read
   * or repair it then.
   *
   * @param changed the fields that the write changes
   * @param inherits whether the entity has its parent's readers after the write
   */
  void requireGroups(String id, Content old, Content next, List<String> changed, boolean inherits) {
    // A move can make the readers apply for the first time.
    boolean isNew = old.status() != Status.LIVE || mayMove(changed);
    for (RuleKind kind : List.of(RuleKind.READERS, RuleKind.GRANTS, RuleKind.PARENT_INHERIT)) {
      Expression rule = rules.get(kind);
      if (rule == null
          || (kind == RuleKind.READERS && inherits)
          || !(isNew || rule.dependsOn(changed))) {
        continue;
      }
      try {
        if (kind != RuleKind.PARENT_INHERIT) {
          Object unused =
              kind == RuleKind.READERS ? evaluateReaders(id, next) : evaluateGrants(id, next);
        } else if (!(rule.evaluate(new Input(id, next.doc())) instanceof Boolean)) {
          throw kind.wrongResult();
        }
      } catch (RuleException e) {
        failures.report(kind, id, e);
        throw new AccessDeniedException(
            ("the rule %s of '%s' would fail after this write; give the fields that it uses values of the right type, and"
                    + " name at most %s groups")
                .formatted(kind.key(), type, MAX_GROUPS));
      }
    }
  }

  /** Returns whether changing these fields can change the id of the parent. */
  boolean mayMove(List<String> changed) {
    Expression rule = rules.get(RuleKind.PARENT_ID);
    return rule != null && rule.dependsOn(changed);
  }

  /** Logs that a rule has failed. */
  void report(RuleKind kind, String id, RuleException failure) {
    failures.report(kind, id, failure);
  }

  boolean holds(RuleKind kind, Input input) {
    Expression rule = rules.get(kind);
    if (rule == null) {
      return false;
    }
    List<Object> arguments = kind == RuleKind.UPDATE ? rule.arguments(input) : null;
    Boolean known = arguments == null ? null : recentUpdates.get(arguments);
    if (known != null) {
      return known;
    }
    try {
      if (rule.evaluate(input) instanceof Boolean result) {
        if (arguments != null) {
          recentUpdates.put(arguments, result);
        }
        return result;
      }
      throw kind.wrongResult();
    } catch (RuleException e) {
      failures.report(kind, input.id(), e);
      return false;
    }
  }

  private Set<String> evaluateReaders(String id, Content content) throws RuleException {
    Expression rule = rules.get(RuleKind.READERS);
    if (rule == null) {
      return Set.of();
    }
    Input input = new Input(id, content.doc());
    List<Object> arguments = rule.arguments(input);
    Set<String> readers = arguments == null ? null : recentReaders.get(arguments);
    if (readers == null) {
      readers = groups(RuleKind.READERS, rule.evaluate(input));
      if (arguments != null && readers.size() <= MAX_CACHED_READERS) {
        recentReaders.put(arguments, readers);
      }
    }
    return readers;
  }

  private Map<String, Set<String>> evaluateGrants(String id, Content content) throws RuleException {
    Expression rule = rules.get(RuleKind.GRANTS);
    if (rule == null) {
      return Map.of();
    }
    if (!(rule.evaluate(new Input(id, content.doc())) instanceof Map<?, ?> byUser)) {
      throw RuleKind.GRANTS.wrongResult();
    }
    Map<String, Set<String>> grants = new HashMap<>();
    int count = 0;
    for (Map.Entry<?, ?> entry : byUser.entrySet()) {
      Set<String> groups = groups(RuleKind.GRANTS, entry.getValue());
      grants.put(name(RuleKind.GRANTS, entry.getKey()), groups);
      count += groups.size();
      requireFew(count);
    }
    return Map.copyOf(grants);
  }

  private static Set<String> groups(RuleKind kind, Object value) throws RuleException {
    if (!(value instanceof Collection<?> list)) {
      throw kind.wrongResult();
    }
    Set<String> groups = new HashSet<>();
    for (Object each : list) {
      groups.add(name(kind, each));
      requireFew(groups.size());
    }
    return Set.copyOf(groups);
  }

  private static String name(RuleKind kind, Object value) throws RuleException {
    if (!(value instanceof String name)) {
      throw kind.wrongResult();
    }
    if (name.isEmpty() || name.length() > MAX_GROUP_LENGTH) {
      throw new RuleException("must give names of 1 to " + MAX_GROUP_LENGTH + " characters");
    }
    if (name.chars().anyMatch(c -> c < ' ')) {
      throw new RuleException("must give names without control characters");
    }
    return name;
  }

  private static void requireFew(int groups) throws RuleException {
    if (groups > MAX_GROUPS) {
      throw new RuleException("must give at most " + MAX_GROUPS + " groups");
    }
  }
}
