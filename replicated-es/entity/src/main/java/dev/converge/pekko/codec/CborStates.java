package dev.converge.pekko.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.pekko.value.Copies;
import dev.converge.pekko.value.DataFields;
import dev.converge.pekko.value.Differences;
import dev.converge.pekko.wire.TypeGraph;
import dev.converge.pekko.wire.WireException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * States as CBOR, in two encodings that one reader reads. Hashes use the sorted one, so that equal
 * states compare equal. Snapshots use the one in iteration order, because a handler may depend on
 * the order of a set or a map.
 */
public abstract class CborStates<S> {
  private static final ObjectMapper IN_ORDER =
      CBORMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .addModule(
              new SimpleModule("converge-set-order")
                  .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
          .build();

  public static final ObjectMapper MAPPER =
      IN_ORDER
          .copy()
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .registerModule(
              new SimpleModule("converge-sets").setSerializerModifier(new SortedSets()));

  /** The property under which a migration sees a state that is not a JSON object. */
  private static final String VALUE = "value";

  private static final int TAG_BYTES = 5;

  private final JavaType type;
  private final TypeGraph graph;
  private final ObjectMapper sorted;
  private final ObjectMapper inOrder;

  /** The codec with {@link PrivateFields}; null if the classes have none, or this is that codec. */
  private final @Nullable CborStates<S> withPrivate;

  private final LoggedWarnings warnings = new LoggedWarnings();

  /** Omits empty optionals, which tells them from components that are null. */
  private final ObjectMapper withoutAbsent;

  /**
   * Creates a codec.
   *
   * @param writesComputed see {@link TypeGraph#stateMapper}
   */
  public CborStates(JavaType type, boolean writesComputed) {
    this(type, writesComputed, MAPPER, IN_ORDER);
  }

  private CborStates(
      JavaType type, boolean writesComputed, ObjectMapper sorting, ObjectMapper keepingOrder) {
    this.type = type;
    this.graph = new TypeGraph(sorting, type);
    this.withPrivate =
        sorting == MAPPER && !graph.privateFields().isEmpty()
            ? withPrivateFields(type, writesComputed)
            : null;
    ObjectMapper mapper = graph.stateMapper(writesComputed);
    this.sorted =
        graph.hasUnorderedKeys()
            ? mapper.copy().disable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            : mapper;
    this.inOrder = new TypeGraph(keepingOrder, type).stateMapper(writesComputed);
    this.withoutAbsent = inOrder.copy();
    for (Class<?> optional :
        Arrays.asList(
            Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class)) {
      withoutAbsent
          .configOverride(optional)
          .setIncludeAsProperty(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS));
    }
  }

  private static <S> CborStates<S> withPrivateFields(JavaType type, boolean writesComputed) {
    return new CborStates<>(
        type, writesComputed, PrivateFields.addedTo(MAPPER), PrivateFields.addedTo(IN_ORDER)) {};
  }

  /**
   * Encodes a state for another process, with its private fields if it needs them. The receiver
   * does not store it, so it must get all information, but not such traits as the comparator of a
   * set.
   *
   * @throws WireException if the receiver would read an incomplete state
   */
  private byte[] forReceiver(S state, Function<CborStates<S>, byte[]> encoding) {
    byte[] plain = encoding.apply(this);
    if (withPrivate == null) {
      return plain;
    }
    S back = readBack(plain);
    String lost = back == null ? null : lost(state, back);
    if (back != null && lost == null) {
      return plain;
    }
    WireException cause = null;
    try {
      byte[] all = encoding.apply(withPrivate);
      S complete = withPrivate.decode(all);
      lost = lost(state, complete);
      if (lost == null || isTolerated(state, complete, lost)) {
        return all;
      }
    } catch (WireException e) {
      cause = e;
    }
    // The receiver reports what it cannot decode. A field that can neither be stored nor matters to
    // equals is a cache.
    if (back == null || state.equals(back) || isTolerated(state, back, String.valueOf(lost))) {
      return plain;
    }
    throw new WireException(loss(String.valueOf(lost), false), cause);
  }

  /** Warns of a loss for a receiver if it is one that version 0.5.0 accepted. */
  private boolean isTolerated(S state, S back, String lost) {
    boolean isTolerated =
        !hasStorablePrivateFields()
            || Differences.find(Differences.Mode.EVENT, state, back, true) == null;
    if (isTolerated) {
      warnings.accept("for other workers and Java devices, " + loss(lost, true));
    }
    return isTolerated;
  }

  private boolean hasStorablePrivateFields() {
    return graph.privateFields().stream()
        .anyMatch(field -> DataFields.of(field.getDeclaringClass()).hidden().contains(field));
  }

  private String loss(String difference, boolean isTolerated) {
    return PrivateFields.loss("a state of type " + name(), difference, isTolerated);
  }

  private @Nullable S readBack(byte[] bytes) {
    try {
      return decode(bytes);
    } catch (WireException needsPrivateFields) {
      return null;
    }
  }

  private @Nullable String lost(S state, S back) {
    try {
      var unused =
          write(inOrder, back); // its getters may fill caches, as those of the original did
    } catch (WireException needsPrivateFields) {
      // The comparison names the field.
    }
    return Differences.find(Differences.Mode.EVENT, state, back);
  }

  public byte[] encode(S state) {
    return forReceiver(
        state,
        codec ->
            codec.graph.declaresInsertionOrder()
                ? write(codec.inOrder, state)
                : codec.canonical(state));
  }

  /** Omits private fields, because they may be caches that each replica fills differently. */
  public byte[] canonical(S state) {
    byte[] bytes = write(sorted, state);
    return graph.hasUnorderedKeys() ? StateTrees.withSortedKeys(bytes) : bytes;
  }

  public byte[] encodeInOrder(S state) {
    return forReceiver(state, codec -> write(codec.inOrder, state));
  }

  public String fingerprint() {
    return graph.fingerprint();
  }

  /**
   * Encodes a state for a snapshot, which after compaction is its only copy.
   *
   * @throws WireException if reading it back would give another state
   */
  public byte[] encodeVerified(S state) {
    String obstacle = Copies.obstacle(state);
    if (obstacle != null) {
      throw new WireException(obstacle, null);
    }
    return snapshot(state, false);
  }

  /** Works like {@link #encodeVerified} for tests, which accept the losses that 0.5.0 accepted. */
  public byte[] encodeTolerantly(S state) {
    return snapshot(state, true);
  }

  private byte[] snapshot(S state, boolean isTolerant) {
    if (withPrivate == null) {
      return verified(state, isTolerant);
    }
    byte[] bytes;
    try {
      bytes = verified(state, isTolerant);
    } catch (WireException needsPrivateFields) {
      bytes = withPrivate.verified(state, isTolerant);
    }
    return ByteBuffer.allocate(TAG_BYTES + bytes.length).put(tag()).put(bytes).array();
  }

  /** Returns the CBOR tag that says which private fields were checked. Earlier versions skip it. */
  private byte[] tag() {
    int names = privateFields().stream().mapToInt(field -> field.getName().hashCode()).sum();
    return ByteBuffer.allocate(TAG_BYTES)
        .put((byte) 0xda)
        .putInt((1 << 30) | (names & ((1 << 30) - 1)))
        .array();
  }

  /** Returns the fields without a getter that a state may need. */
  public Set<Field> privateFields() {
    return (withPrivate == null ? this : withPrivate).graph.privateFields();
  }

  /** Returns whether a snapshot was written without regard to the present private fields. */
  public boolean mayLackPrivateFields(byte[] snapshot) {
    return withPrivate != null
        && !Arrays.equals(tag(), Arrays.copyOf(snapshot, TAG_BYTES))
        && !isMarkedIncomplete(snapshot);
  }

  /** Marks, in place, a tagged snapshot that descends from one without private fields. */
  public static byte[] markIncomplete(byte[] snapshot) {
    snapshot[1] = (byte) (snapshot[1] ^ 0x20);
    return snapshot;
  }

  public boolean isMarkedIncomplete(byte[] snapshot) {
    return Arrays.equals(markIncomplete(tag()), Arrays.copyOf(snapshot, TAG_BYTES));
  }

  private byte[] verified(S state, boolean isTolerant) {
    byte[] bytes = write(inOrder, state);
    S back = decode(bytes);
    byte[] again = write(inOrder, back);
    String difference = Differences.find(Differences.Mode.STATE, state, back, isTolerant);
    // A component declared as HashSet or HashMap has no order to keep.
    if (difference != null || (!same(bytes, again) && !same(canonical(state), canonical(back)))) {
      boolean isTolerated =
          difference != null && Differences.find(Differences.Mode.STATE, state, back, true) == null;
      throw new WireException(loss(difference == null ? "it" : difference, isTolerated), null);
    }
    return bytes;
  }

  private static boolean same(byte[] one, byte[] other) {
    return Arrays.equals(one, other)
        || StateTrees.same(StateTrees.read(one), StateTrees.read(other));
  }

  private byte[] write(ObjectMapper mapper, S state) {
    try {
      return mapper.writerFor(type).writeValueAsBytes(state);
    } catch (IOException e) {
      throw new WireException("cannot encode a state of type " + name() + ": " + e, e);
    }
  }

  public S decode(byte[] bytes) {
    return decode(bytes, mapper -> mapper.readerFor(type));
  }

  private S decode(byte[] bytes, Function<ObjectMapper, ObjectReader> reader) {
    try {
      S state =
          PrivateFields.read(
              bytes,
              reader.apply(withPrivate == null ? inOrder : withPrivate.inOrder),
              () -> reader.apply(inOrder));
      if (state == null) {
        throw new WireException("null is not a valid state of type " + name(), null);
      }
      return state;
    } catch (IOException e) {
      throw new WireException(
          "cannot decode a state of type "
              + name()
              + ": "
              + DecodingErrors.explain(e, bytes)
              + graph.advice(),
          e);
    }
  }

  /** Decodes a state only if it was written with the components that its classes have now. */
  public S decodeUnchanged(byte[] bytes) {
    S state = decode(bytes);
    if (!hasComponentsOf(bytes, state)
        && (withPrivate == null || !withPrivate.hasComponentsOf(bytes, state))) {
      throw new WireException("the stored components differ from those of " + name(), null);
    }
    return state;
  }

  private boolean hasComponentsOf(byte[] bytes, S state) {
    byte[] again = write(inOrder, state);
    return Arrays.equals(bytes, again)
        || StateTrees.paths(StateTrees.read(bytes))
            .equals(StateTrees.paths(StateTrees.read(again)));
  }

  /** Decodes a state whose classes may have gained components; those come from {@code empty}. */
  public S decodeWithNewComponents(byte[] bytes, S empty) {
    JsonNode stored = StateTrees.read(bytes);
    StateTrees.addComponents(stored, empty, StateTrees.read(write(inOrder, empty)), inOrder);
    return complete(decode(StateTrees.write(stored)), stored);
  }

  /** Decodes a state that may have more components than its classes, but lacks none. */
  public S decodeIgnoringUnknown(byte[] bytes) {
    S state =
        decode(
            bytes,
            mapper ->
                mapper.readerFor(type).without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
    return complete(state, StateTrees.read(bytes));
  }

  /** Returns a decoded state unless a component is null only because {@code stored} lacks it. */
  private S complete(S state, JsonNode stored) {
    Set<String> unknown =
        StateTrees.paths(StateTrees.read(write(withoutAbsent, state)), JsonNode::isNull);
    unknown.removeAll(StateTrees.paths(stored));
    if (!unknown.isEmpty()) {
      throw new WireException(
          "neither the stored state nor emptyState() has a value for the new component "
              + unknown.iterator().next()
              + " of "
              + name(),
          null);
    }
    return state;
  }

  /** Compares two states but for the components that {@code stored}, the bytes of one, lacks. */
  public boolean differsInStoredComponents(byte[] stored, S read, S other) {
    JsonNode one = StateTrees.read(canonical(read));
    JsonNode two = StateTrees.read(canonical(other));
    Set<String> added = StateTrees.paths(one);
    added.removeAll(StateTrees.paths(StateTrees.read(stored)));
    StateTrees.remove(one, "", added);
    StateTrees.remove(two, "", added);
    return !StateTrees.same(one, two);
  }

  /** Passes an encoded state through migrations. */
  public byte[] migrated(byte[] bytes, List<UnaryOperator<ObjectNode>> steps) {
    JsonNode stored = StateTrees.read(bytes);
    ObjectNode json =
        stored instanceof ObjectNode object
            ? object
            : JsonNodeFactory.instance.objectNode().set(VALUE, stored);
    for (UnaryOperator<ObjectNode> step : steps) {
      json = step.apply(json);
    }
    boolean isObject =
        type.isMapLikeType()
            || !(type.isContainerType()
                || type.isEnumType()
                || type.getRawClass().getName().startsWith("java."));
    return StateTrees.write(isObject || !json.has(VALUE) ? json : json.get(VALUE));
  }

  private String name() {
    return type.toCanonical();
  }
}
