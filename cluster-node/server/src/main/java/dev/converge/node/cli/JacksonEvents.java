package dev.converge.node.cli;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.TypeCodecs;
import dev.converge.entity.internal.TypeCodecs.EntityClasses;
import dev.converge.entity.internal.codec.Cbor;
import dev.converge.entity.internal.codec.StateTrees;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.entity.internal.types.WireException;
import dev.converge.node.json.BadInputException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Reads what Pekko's Jackson serializers wrote as the events of a custom type. */
final class JacksonEvents<E> {
  private static final String TAG = "@type";

  private final Class<?> root;
  private final EventCodec<E> codec;
  private final boolean namesItsSubtypes;

  /** The stored names of the event classes, by their simple names. */
  private final Map<String, String> names = new HashMap<>();

  @SuppressWarnings("unchecked") // the class of the type's events
  JacksonEvents(EntityType<?, E, ?> type) {
    JavaType events = EntityClasses.of(type).events();
    root = events.getRawClass();
    // The default codec knows the type's migrations. A custom one does not read CBOR.
    codec = TypeCodecs.isDefault(type.events()) ? type.events() : EventCodec.cbor((Class<E>) root);
    namesItsSubtypes = classOf(Cbor.MAPPER, events).hasAnnotation(JsonTypeInfo.class);
    ObjectMapper mapper =
        TypeGraph.of(Cbor.MAPPER, events, TypeGraph.Use.DATA, TypeCodecs.settingsOf(type)).mapper();
    for (NamedType subtype :
        mapper
            .getSubtypeResolver()
            .collectAndResolveSubtypesByClass(
                mapper.getDeserializationConfig(), classOf(mapper, events))) {
      if (subtype.hasName() && subtype.getType() != root) {
        names.merge(
            subtype.getType().getSimpleName(),
            subtype.getName(),
            (one, other) -> one + " or " + other); // no class has this name, so reading fails
      }
    }
  }

  private static AnnotatedClass classOf(ObjectMapper mapper, JavaType type) {
    return mapper.getDeserializationConfig().introspectClassAnnotations(type).getClassInfo();
  }

  /**
   * Decodes an event.
   *
   * @param manifest the old class and its version, as in {@code shop.Cart$Added#2}; may be empty
   */
  E read(JsonNode fields, String manifest) {
    Set<String> skipped = new TreeSet<>();
    E event;
    try {
      event = codec.decode(StateTrees.write(tagged(fields, manifest)), skipped::add);
    } catch (WireException e) {
      throw unreadable(manifest, String.valueOf(e.getMessage()));
    }
    if (!skipped.isEmpty()) {
      throw unreadable(manifest, "its properties " + skipped + " would be lost");
    }
    return event;
  }

  /** Moves the class from the manifest into the event. Its package may have changed. */
  private JsonNode tagged(JsonNode fields, String manifest) {
    String simple = manifest.replaceAll(".*[.$]|#.*", "");
    String version = manifest.replaceFirst("[^#]*(#1$)?", "");
    if (simple.isEmpty()
        || (version.isEmpty()
            && (namesItsSubtypes || (names.isEmpty() && simple.equals(root.getSimpleName()))))) {
      return fields;
    }
    if (namesItsSubtypes || names.isEmpty()) {
      throw unreadable(manifest, "it is not version 1 of " + root.getSimpleName());
    }
    String name =
        names.getOrDefault(simple, Character.toLowerCase(simple.charAt(0)) + simple.substring(1))
            + version;
    return fields instanceof ObjectNode object
        ? object.put(TAG, name)
        : JsonNodeFactory.instance.arrayNode().add(name).add(fields); // an enum constant
  }

  private BadInputException unreadable(String manifest, String cause) {
    return new BadInputException(
        "cannot read the event with the manifest '"
            + manifest
            + "' as a "
            + root.getName()
            + ": "
            + cause
            + "; keep the old names of its class and properties, or add a MigrationAdapter");
  }
}
