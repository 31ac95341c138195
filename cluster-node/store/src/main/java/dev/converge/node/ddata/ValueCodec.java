package dev.converge.node.ddata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.node.json.Json;
import dev.converge.node.store.Element;
import dev.converge.node.store.JsonValue;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/**
 * The stored form of elements, map keys and values. A key does not know their class, so all but
 * strings and plain JSON carry a tag, as in {@code @long:5}. Other objects go through the
 * application's Pekko serializers, as they do between Pekko's replicators. Thread-safe.
 */
final class ValueCodec {
  private record Scalar(String tag, Class<?> type, Function<String, Object> parse) {}

  private static final String STRING = "@string:";
  private static final String SERIALIZED = "@pekko:";
  private static final List<Scalar> SCALARS =
      List.of(
          new Scalar(STRING, String.class, text -> text),
          new Scalar("@int:", Integer.class, Integer::valueOf),
          new Scalar("@long:", Long.class, Long::valueOf),
          new Scalar("@double:", Double.class, Double::valueOf),
          new Scalar("@boolean:", Boolean.class, Boolean::valueOf),
          new Scalar("@uuid:", UUID.class, UUID::fromString));

  private static final int LAST_RESERVED_ID = 40;

  /** Protobuf, byte arrays, byte strings, typed actor references, service keys and Jackson. */
  private static final Set<Integer> DATA_SERIALIZERS = Set.of(2, 4, 21, 24, 26, 31, 32, 33);

  /** Classic actor references and addresses, whose serializer also has wrappers of any payload. */
  private static final Set<String> DATA_MANIFESTS = Set.of("16:G", "16:AD", "16:UD");

  private final Serialization serialization;
  private final String key;

  /** Creates the codec for the contents of one key of the store. */
  ValueCodec(Serialization serialization, String key) {
    this.serialization = serialization;
    this.key = key;
  }

  String key() {
    return key;
  }

  /** Returns whether all objects that equal this one have the same stored form. */
  static boolean isScalar(Object value) {
    return SCALARS.stream().anyMatch(scalar -> scalar.type.isInstance(value));
  }

  String toText(Object value) {
    if (value instanceof String text) {
      if (!Json.isWellFormed(text)) {
        throw new IllegalArgumentException(
            "the string contains an unpaired surrogate, which is not valid Unicode");
      }
      return text.startsWith(SERIALIZED) || scalarOf(text).isPresent() ? STRING + text : text;
    }
    for (Scalar scalar : SCALARS) {
      if (scalar.type.isInstance(value)) {
        return scalar.tag + value;
      }
    }
    try {
      Serializer serializer = serialization.findSerializerFor(value);
      String manifest = Serializers.manifestFor(serializer, value);
      requireDataSerializer(serializer.identifier(), manifest);
      String bytes = Base64.getEncoder().encodeToString(serialization.serialize(value).get());
      String text = SERIALIZED + serializer.identifier() + ":" + bytes + ":" + manifest;
      var unused = fromText(text); // what cannot be read must not be acknowledged
      return text;
    } catch (Exception e) { // Scala does not declare exceptions
      throw new IllegalArgumentException(
          "a "
              + value.getClass().getName()
              + " cannot be stored; bind it to a serializer that can write and read it, in"
              + " pekko.actor.serialization-bindings: "
              + e,
          e);
    }
  }

  Object fromText(String text) {
    if (!text.startsWith(SERIALIZED)) {
      return scalarOf(text).map(it -> it.parse.apply(text.substring(it.tag.length()))).orElse(text);
    }
    try {
      String[] parts = text.split(":", 4);
      int id = Integer.parseInt(parts[1]);
      requireDataSerializer(id, parts[3]);
      return serialization.deserialize(Base64.getDecoder().decode(parts[2]), id, parts[3]).get();
    } catch (Exception e) { // likewise
      throw new IllegalStateException(
          "a stored object cannot be read; check its class and pekko.actor.serializers: " + e, e);
    }
  }

  private static Optional<Scalar> scalarOf(String text) {
    return text.startsWith("@")
        ? SCALARS.stream().filter(it -> text.startsWith(it.tag)).findAny()
        : Optional.empty();
  }

  private static void requireDataSerializer(int id, String manifest) {
    boolean isReserved = id >= 0 && id <= LAST_RESERVED_ID;
    if (isReserved
        && !DATA_SERIALIZERS.contains(id)
        && !DATA_MANIFESTS.contains(id + ":" + manifest)) {
      throw new IllegalArgumentException(
          "serializer "
              + id
              + " is Java serialization or internal to Pekko, which is unsafe for data that HTTP clients can write");
    }
  }

  Element toElement(Object value) {
    return value instanceof Integer number ? Element.of(number) : Element.of(toText(value));
  }

  Object fromElement(Element element) {
    if (element instanceof Element.Numeric number) {
      try {
        return number.value().intValueExact();
      } catch (ArithmeticException writtenOverHttp) {
        return number.value();
      }
    }
    return fromText(element.toString());
  }

  JsonValue toJson(Object value) {
    if (value instanceof Integer || value instanceof Boolean) {
      return new JsonValue(value.toString());
    }
    return JsonValue.of(
        value instanceof JsonNode json ? json : JsonNodeFactory.instance.textNode(toText(value)));
  }

  Object fromJson(JsonValue value) {
    JsonNode json = value.tree();
    if (json.isTextual()) {
      return fromText(json.textValue());
    }
    if (json.isIntegralNumber() && json.canConvertToInt()) {
      return json.intValue();
    }
    return json.isBoolean() ? json.booleanValue() : json;
  }
}
