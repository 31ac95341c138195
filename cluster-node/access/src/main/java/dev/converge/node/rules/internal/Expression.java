package dev.converge.node.rules.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cel.common.values.NullValue;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelVariableResolver;
import dev.cel.runtime.Program;
import dev.converge.node.security.access.User;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A compiled rule. It is given only the fields that it names, because CEL visits all of a value
 * whenever it reads a part; a rule therefore costs the same on large documents. Thread-safe.
 */
final class Expression {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final int SHORT_TEXT = 100;
  private static final int SHORT_LIST = 16;

  private final Program program;
  private final Usage usage;
  private final LongSupplier wallMillis;
  private final boolean usesClaims;

  /**
   * The place of an entity in its tree.
   *
   * @param parent a JSON null if the entity has none
   * @param root the fields of its highest ancestor, or its own if it has none
   */
  record Place(JsonNode parent, JsonNode root, String rootId) {
    static final Place NONE = new Place(NullNode.getInstance(), NullNode.getInstance(), "");
  }

  /** The values of a rule's variables. */
  record Input(
      String id,
      JsonNode old,
      JsonNode doc,
      List<String> changed,
      @Nullable User user,
      Place place) {
    /** Creates the input of a rule that depends only on the entity. */
    Input(String id, JsonNode doc) {
      this(id, doc, doc, List.of(), null, Place.NONE);
    }
  }

  Expression(Program program, Usage usage, LongSupplier wallMillis) {
    this.program = program;
    this.usage = usage;
    this.wallMillis = wallMillis;
    this.usesClaims = usage.fieldsOf("user").map(read -> read.contains("claims")).orElse(true);
  }

  /** Returns whether the result depends on the entity's state. */
  boolean usesState() {
    return usage.uses("doc") || usage.uses("old") || usage.uses("changed");
  }

  /** Returns {@code doc} with the values that another one has in the fields that are read. */
  JsonNode withFieldsOf(JsonNode other, JsonNode doc) {
    Optional<Set<String>> read = usage.fieldsOf("doc");
    if (read.isEmpty() || !doc.isObject()) {
      return other;
    }
    ObjectNode mixed = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) doc);
    mixed.remove(read.get());
    read.get().stream().filter(other::has).forEach(name -> mixed.set(name, other.get(name)));
    return mixed;
  }

  /** Returns whether changing these fields of {@code doc} can change the result. */
  boolean dependsOn(List<String> changed) {
    return usage.fieldsOf("doc").map(read -> !Collections.disjoint(read, changed)).orElse(true);
  }

  /**
   * Returns all values that {@link #evaluate} can read, so that equal lists give equal results.
   *
   * @return null unless they are few short texts or missing, and thus cheap to compare and to keep
   */
  @Nullable List<Object> arguments(Input input) {
    if (usesClaims || usage.uses("now")) {
      return null;
    }
    List<Object> arguments = new ArrayList<>();
    if (usage.uses("id")) {
      arguments.add(input.id());
    }
    if (usage.uses("rootId")) {
      arguments.add(input.place().rootId());
    }
    if (!addFields("doc", input.doc(), arguments)
        || !addFields("old", input.old(), arguments)
        || (usage.uses("parent") && !addFields("parent", input.place().parent(), arguments))
        || (usage.uses("root") && !addFields("root", input.place().root(), arguments))
        || (usage.uses("changed") && !addTexts(input.changed(), arguments))) {
      return null;
    }
    User user = input.user();
    if (user != null && usage.uses("user")) {
      arguments.add(user.id());
      if (user.id().length() > SHORT_TEXT || !addTexts(user.groups(), arguments)) {
        return null;
      }
    }
    return arguments;
  }

  private boolean addFields(String variable, JsonNode json, List<Object> arguments) {
    Optional<Set<String>> read = usage.fieldsOf(variable);
    if (read.isEmpty() || !json.isObject()) {
      return false;
    }
    for (String name : read.get()) {
      JsonNode value = json.path(name);
      if (!value.isMissingNode() && !(value.isTextual() && value.asText().length() <= SHORT_TEXT)) {
        return false;
      }
      arguments.add(value);
    }
    return true;
  }

  private static boolean addTexts(Collection<String> texts, List<Object> arguments) {
    if (texts.size() > SHORT_LIST) {
      return false;
    }
    List<String> ordered = new ArrayList<>(texts); // a rule can see the order
    for (String text : ordered) {
      if (text.length() > SHORT_TEXT) {
        return false;
      }
    }
    arguments.add(ordered);
    return true;
  }

  Object evaluate(Input input) throws RuleException {
    Map<String, Object> values = new HashMap<>();
    values.put("id", input.id());
    values.put("changed", input.changed());
    if (usage.uses("doc")) {
      values.put("doc", projected("doc", input.doc()));
    }
    if (usage.uses("old")) {
      values.put("old", projected("old", input.old()));
    }
    User user = input.user();
    if (user != null && usage.uses("user")) {
      Object claims = usesClaims ? value(MAPPER.valueToTree(user.claims())) : Map.of();
      List<String> groups = new ArrayList<>(user.groups());
      values.put("user", Map.of("id", user.id(), "groups", groups, "claims", claims));
    }
    if (usage.uses("parent")) {
      values.put("parent", projected("parent", input.place().parent()));
    }
    if (usage.uses("root")) {
      values.put("root", projected("root", input.place().root()));
    }
    values.put("rootId", input.place().rootId());
    if (usage.uses("now")) {
      values.put("now", Instant.ofEpochMilli(wallMillis.getAsLong()));
    }
    CelVariableResolver variables = name -> Optional.ofNullable(values.get(name));
    try {
      return program.eval(variables);
    } catch (CelEvaluationException | RuntimeException e) {
      throw new RuleException("failed: " + e.getMessage());
    }
  }

  /** Returns whether a result is CEL's null. */
  static boolean isNull(Object result) {
    return result instanceof NullValue;
  }

  private Object projected(String variable, JsonNode json) {
    Optional<Set<String>> read = usage.fieldsOf(variable);
    if (read.isEmpty() || !json.isObject()) {
      return value(json);
    }
    Map<String, Object> fields = new HashMap<>();
    for (String name : read.get()) {
      JsonNode field = json.get(name);
      if (field != null) {
        fields.put(name, value(field));
      }
    }
    return fields;
  }

  private static Object value(JsonNode json) {
    if (json.isTextual()) {
      return json.textValue();
    }
    if (json.isBoolean()) {
      return json.booleanValue();
    }
    if (json.isIntegralNumber() && json.canConvertToLong()) {
      return json.longValue();
    }
    if (json.isNumber()) {
      return json.doubleValue();
    }
    if (json.isArray()) {
      List<Object> elements = new ArrayList<>(json.size());
      json.forEach(element -> elements.add(value(element)));
      return elements;
    }
    if (json.isObject()) {
      Map<String, Object> fields = new LinkedHashMap<>();
      json.properties().forEach(field -> fields.put(field.getKey(), value(field.getValue())));
      return fields;
    }
    return NullValue.NULL_VALUE;
  }
}
