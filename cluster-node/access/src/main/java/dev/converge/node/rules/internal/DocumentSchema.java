package dev.converge.node.rules.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.re2j.Pattern;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.regex.RegularExpression;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.InvalidDocumentException.Violation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The JSON Schema of a document type's fields. Thread-safe. */
public final class DocumentSchema {
  static final int MAX_VIOLATIONS = 20;

  /** The meta-schemas, which the validator's jar contains. Nothing else is ever loaded. */
  private static final String LOADABLE = "(https?://json-schema\\.org/|classpath:)draft.*";

  /** Only what a relative {@code $id} is resolved against. */
  private static final String BASE = "https://schema.invalid/document";

  /** The keywords at the root that do not make one field's validity depend on another field. */
  private static final Set<String> PER_FIELD =
      Set.of(
          "$schema",
          "$id",
          "$defs",
          "$comment",
          "title",
          "description",
          "type",
          "required",
          "properties",
          "patternProperties",
          "additionalProperties");

  private final JsonNode json;
  private final Schema schema;

  /** Validates any subset of the fields; null if fields can only be validated together. */
  private final @Nullable Schema partial;

  private final SealedFields sealed;

  /** What makes an error the same one before and after a write. */
  private record Identity(JsonPointer path, String keyword) {
    static Identity of(Error error) {
      JsonPointer path = JsonPointer.empty();
      NodePath location = error.getInstanceLocation();
      for (int i = 0; i < location.getNameCount(); i++) {
        path = path.appendProperty(location.getName(i));
      }
      // A missing or forbidden property is reported at its object.
      String property = error.getProperty();
      return new Identity(
          property == null ? path : path.appendProperty(property),
          String.valueOf(error.getSchemaLocation()));
    }
  }

  private DocumentSchema(JsonNode json, Schema schema, SealedFields sealed) {
    this.json = json;
    this.schema = schema;
    this.partial = partial(json);
    this.sealed = sealed;
  }

  static DocumentSchema compile(String text, SealedFields sealed) throws RuleException {
    try {
      JsonNode json = Json.read(text.getBytes(UTF_8));
      if (!json.isObject()) {
        throw new RuleException("must be a JSON object");
      }
      String dialect =
          SpecificationVersion.fromSchemaNode(json)
              .orElse(SpecificationVersion.DRAFT_2020_12)
              .getDialectId();
      List<Error> errors = registry(false).getSchema(SchemaLocation.of(dialect)).validate(json);
      if (!errors.isEmpty()) {
        throw new RuleException("is not a valid JSON Schema: " + violation(errors.get(0)));
      }
      Schema schema = registry(true).getSchema(SchemaLocation.of(BASE), json);
      schema.initializeValidators();
      var unused = schema.validate(Content.EMPTY); // finds a $ref that only leads to itself
      return new DocumentSchema(json, schema, sealed);
    } catch (BadInputException e) {
      throw new RuleException("is not JSON: " + e.getMessage());
    } catch (RuntimeException e) {
      throw new RuleException(
          "cannot be compiled; each $ref must point into the schema, and each pattern must have"
              + " RE2 syntax: "
              + e.getMessage());
    } catch (StackOverflowError e) {
      throw new RuleException("has a $ref that leads back to itself; remove the cycle");
    }
  }

  private static @Nullable Schema partial(JsonNode json) {
    boolean isPerField =
        json.properties().stream().allMatch(keyword -> PER_FIELD.contains(keyword.getKey()))
            && json.findValues("$ref").stream().allMatch(ref -> ref.asText().startsWith("#/$defs/"))
            && json.findValues("$dynamicRef").isEmpty()
            && json.findValues("$recursiveRef").isEmpty();
    if (!isPerField) {
      return null;
    }
    ObjectNode relaxed = json.deepCopy();
    relaxed.remove("required");
    Schema compiled = registry(true).getSchema(SchemaLocation.of(BASE), relaxed);
    compiled.initializeValidators();
    return compiled;
  }

  private static SchemaRegistry registry(boolean checksFormats) {
    SchemaRegistryConfig config =
        SchemaRegistryConfig.builder()
            .locale(Locale.ROOT)
            .formatAssertionsEnabled(checksFormats)
            .regularExpressionFactory(DocumentSchema::pattern)
            .preloadSchema(false) // preloading hides errors until the first write
            .build();
    return SchemaRegistry.withDefaultDialect(
        SpecificationVersion.DRAFT_2020_12,
        builder ->
            builder
                .schemaRegistryConfig(config)
                .schemaLoader(loader -> loader.allow(iri -> iri.toString().matches(LOADABLE))));
  }

  /** RE2 matches in linear time, whatever a caller writes. */
  private static RegularExpression pattern(String regex) {
    Pattern pattern = Pattern.compile(regex);
    return value -> pattern.matcher(value).find();
  }

  JsonNode json() {
    return json;
  }

  /**
   * Returns the violations that a write is responsible for: new ones, and those of values that it
   * changes. A document that a merge or a stricter schema has made invalid thus stays editable.
   *
   * @param old the fields before the write; null if it creates the document
   * @param changed the fields that differ
   */
  public List<Violation> violations(@Nullable JsonNode old, JsonNode doc, List<String> changed) {
    if (old != null && setsOnlyValidFields(doc, changed)) {
      return List.of();
    }
    List<Error> errors = errors(doc);
    if (errors.isEmpty()) {
      return List.of();
    }
    Set<Identity> before = new HashSet<>();
    if (old != null) {
      errors(old).forEach(error -> before.add(Identity.of(error)));
    }
    List<Violation> violations = new ArrayList<>();
    for (Error error : errors) {
      Identity identity = Identity.of(error);
      boolean isInherited =
          old != null
              && before.contains(identity)
              && isKept(old.at(identity.path()), doc.at(identity.path()));
      if (!isInherited) {
        violations.add(violation(error));
      }
      if (violations.size() == MAX_VIOLATIONS) {
        break;
      }
    }
    return List.copyOf(violations);
  }

  /** Spares most writes the validation of the fields that they leave alone. */
  private boolean setsOnlyValidFields(JsonNode doc, List<String> names) {
    if (partial == null) {
      return false;
    }
    ObjectNode changed = Json.object();
    for (String name : names) {
      JsonNode value = doc.get(name);
      if (value == null) {
        return false;
      }
      changed.set(name, value);
    }
    return partial.validate(changed).isEmpty();
  }

  /** Returns whether a write leaves a value alone, or changes only what is inside it. */
  private static boolean isKept(JsonNode old, JsonNode value) {
    return (old.isObject() && value.isObject())
        || (old.isArray() && value.isArray() && old.size() == value.size())
        || old.equals(value);
  }

  private List<Error> errors(JsonNode doc) {
    List<Error> errors = schema.validate(doc);
    return errors.isEmpty() ? errors : errors.stream().filter(this::isReadable).toList();
  }

  /** A sealed value is ciphertext here, so only errors about its presence count. */
  private boolean isReadable(Error error) {
    NodePath location = error.getInstanceLocation();
    return location.getNameCount() == 0 || !sealed.contains(location.getName(0));
  }

  private static Violation violation(Error error) {
    return new Violation(
        Texts.shortened(Identity.of(error).path().toString()), Texts.shortened(error.getMessage()));
  }
}
