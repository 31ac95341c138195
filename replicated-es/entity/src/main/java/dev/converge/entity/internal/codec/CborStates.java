package dev.converge.entity.internal.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.Copies;
import dev.converge.entity.internal.value.DataFields;
import dev.converge.entity.internal.value.Differences;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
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
              new SimpleModule("converge-sets").setSerializerModifier(new SortedSets(false)));

  /** The property under which a migration sees a state that is not a JSON object. */
  private static final String VALUE = "value";

  private static final int TAG_BYTES = 5;

  private final JavaType type;
  private final boolean writesComputed;
  private final CodecSettings settings;
  private final BoundSerializers bound;
  private final Supplier<Forms> forms;

  /** The forms with {@link PrivateFields}; empty if the classes have none. */
  private final Supplier<Optional<Forms>> withPrivate;

  /** The form in which states are compared, unless the graph is plain. */
  private final Supplier<ObjectWriter> compared;

  /** Omits empty optionals, which tells them from components that are null. */
  private final Supplier<ObjectMapper> withoutAbsent;

  private final LoggedWarnings warnings = new LoggedWarnings();

  private record Forms(TypeGraph graph, ObjectMapper sorted, ObjectMapper inOrder) {}

  /**
   * Creates a codec.
   *
   * @param writesComputed see {@link TypeGraph#stateMapper}
   */
  public CborStates(JavaType type, boolean writesComputed, CodecSettings settings) {
    this.type = type;
    this.writesComputed = writesComputed;
    this.settings = settings;
    this.bound = new BoundSerializers(settings.actors(), type);
    this.forms =
        settings.lazily(
            () -> formsOf(TypeGraph.of(MAPPER, type, TypeGraph.Use.STATES, settings), IN_ORDER));
    this.withPrivate = settings.lazily(this::createWithPrivate);
    this.compared = settings.lazily(this::createCompared);
    this.withoutAbsent = settings.lazily(this::createWithoutAbsent);
  }

  private ObjectMapper createWithoutAbsent() {
    ObjectMapper mapper = inOrder().copy();
    for (Class<?> optional : graph().optionals()) {
      mapper
          .configOverride(optional)
          .setIncludeAsProperty(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS));
    }
    return mapper;
  }

  private Forms formsOf(TypeGraph graph, ObjectMapper keepingOrder) {
    ObjectMapper sorted = graph.stateMapper(writesComputed);
    return new Forms(
        graph,
        graph.hasUnorderedKeys()
            ? sorted.copy().disable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            : sorted,
        graph.with(keepingOrder).stateMapper(writesComputed));
  }

  private Optional<Forms> createWithPrivate() {
    DataFields.Catalog fields = graph().fields();
    return graph().hasPrivateFields()
        ? Optional.of(
            formsOf(
                graph().with(PrivateFields.addedTo(MAPPER, fields)),
                PrivateFields.addedTo(IN_ORDER, fields)))
        : Optional.empty();
  }

  private ObjectWriter createCompared() {
    return graph()
        .writer(
            graph()
                .with(PrivateFields.addedTo(IN_ORDER, graph().fields()))
                .stateMapper(false)
                .copy()
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .registerModule(
                    new SimpleModule("converge-sets").setSerializerModifier(new SortedSets(true))));
  }

  public JavaType type() {
    return type;
  }

  public boolean writesComputed() {
    return writesComputed;
  }

  public CodecSettings settings() {
    return settings;
  }

  public TypeGraph graph() {
    return forms.get().graph();
  }

  private ObjectMapper inOrder() {
    return forms.get().inOrder();
  }

  private Forms complete() {
    return withPrivate.get().orElseGet(forms);
  }

  private @Nullable String differences(Differences.Mode mode, S state, S back, boolean isTolerant) {
    return Differences.find(mode, state, back, isTolerant, graph().fields());
  }

  /**
   * Encodes a state for another process, with its private fields if it needs them. The receiver
   * does not store it, so it must get all information, but not such traits as the comparator of a
   * set.
   *
   * @throws WireException if the receiver would read an incomplete state
   */
  private byte[] forReceiver(S state, Function<Forms, byte[]> encoding) {
    byte[] serialized = bound.mayNeed(state, graph()) ? serializedIfNeeded(state) : null;
    if (serialized != null) {
      return serialized;
    }
    byte[] plain = encoding.apply(forms.get());
    if (!withPrivate.get().isPresent()) {
      return plain;
    }
    S back = readBack(plain);
    String lost = back == null ? null : lost(state, back);
    if (back != null && lost == null) {
      return plain;
    }
    WireException cause = null;
    try {
      byte[] all = encoding.apply(complete());
      S complete = decode(all);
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

  /** Returns null if CBOR has all the information of a state, or if its serializer has not. */
  private byte @Nullable [] serializedIfNeeded(S state) {
    try {
      S back = decode(write(complete().inOrder(), state));
      if (differences(Differences.Mode.EVENT, state, back, true) == null) {
        return null;
      }
    } catch (WireException needsSerializer) {
      // It is tried next.
    }
    byte[] bytes = Objects.requireNonNull(bound.encode(state));
    return differences(Differences.Mode.EVENT, state, decode(bytes), true) == null ? bytes : null;
  }

  /** Warns of a loss for a receiver if it is one that version 0.5.0 accepted. */
  private boolean isTolerated(S state, S back, String lost) {
    boolean isTolerated =
        !hasStorablePrivateFields()
            || differences(Differences.Mode.EVENT, state, back, true) == null;
    if (isTolerated) {
      warnings.accept("for other workers and Java devices, " + loss(lost, true));
    }
    return isTolerated;
  }

  private boolean hasStorablePrivateFields() {
    return privateFields().stream()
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
          write(inOrder(), back); // its getters may fill caches, as those of the original did
    } catch (WireException needsPrivateFields) {
      // The comparison names the field.
    }
    return differences(Differences.Mode.EVENT, state, back, false);
  }

  public byte[] encode(S state) {
    return forReceiver(
        state,
        it -> it.graph().declaresInsertionOrder() ? write(it.inOrder(), state) : sorted(it, state));
  }

  private byte[] sorted(Forms with, S state) {
    byte[] bytes = write(with.sorted(), state);
    return with.graph().hasUnorderedKeys() ? StateTrees.withSortedKeys(bytes) : bytes;
  }

  /** Returns bytes that cover all that a state holds, and that are the same for equal states. */
  public byte[] canonical(S state) {
    if (hasPlainHash()) {
      return sorted(forms.get(), state);
    }

    try {
      // This also lets the getters fill their caches, as they may have done on another node.
      var unused = write(inOrder(), state);
      return StateTrees.withSortedKeys(compared.get().writeValueAsBytes(state));
    } catch (IOException | WireException e) {
      // Without a serializer, no snapshot has what Jackson cannot write.
      byte[] serialized = bound.encode(state);
      return serialized != null ? serialized : sorted(forms.get(), state);
    }
  }

  /** Returns whether earlier releases have the same {@link #canonical} bytes. */
  public boolean hasPlainHash() {
    return graph().isPlain();
  }

  public byte[] encodeInOrder(S state) {
    return forReceiver(state, it -> write(it.inOrder(), state));
  }

  public String fingerprint() {
    return graph().fingerprint();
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
    try {
      return asCbor(state);
    } catch (WireException e) {
      byte[] serialized = bound.encode(state);
      if (serialized == null
          || differences(Differences.Mode.STATE, state, decode(serialized), false) != null) {
        throw e;
      }
      return serialized;
    }
  }

  private byte[] asCbor(S state) {
    if (!withPrivate.get().isPresent()) {
      return verified(forms.get(), state);
    }
    // Earlier releases stored all fields of a case class, and expect them in a snapshot.
    boolean prefersAll = graph().writesParameters();
    byte[] bytes;
    try {
      bytes = verified(prefersAll ? complete() : forms.get(), state);
    } catch (WireException needsOtherForm) {
      bytes = verified(prefersAll ? forms.get() : complete(), state);
    }
    return privateFields().isEmpty()
        ? bytes
        : ByteBuffer.allocate(TAG_BYTES + bytes.length).put(tag()).put(bytes).array();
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
    return graph().privateFields().isEmpty() ? Set.of() : complete().graph().privateFields();
  }

  /** Returns whether a snapshot was written without regard to the present private fields. */
  public boolean mayLackPrivateFields(byte[] snapshot) {
    return !privateFields().isEmpty()
        && !bound.wrote(snapshot)
        && !Arrays.equals(tag(), Arrays.copyOf(snapshot, TAG_BYTES))
        && !isMarkedIncomplete(snapshot);
  }

  /** Marks, in place, a tagged snapshot that descends from one without private fields. */
  public static byte[] markIncomplete(byte[] snapshot) {
    if (snapshot[0] == (byte) 0xda) {
      snapshot[1] = (byte) (snapshot[1] ^ 0x20);
    }
    return snapshot;
  }

  public boolean isMarkedIncomplete(byte[] snapshot) {
    return Arrays.equals(markIncomplete(tag()), Arrays.copyOf(snapshot, TAG_BYTES));
  }

  private byte[] verified(Forms with, S state) {
    byte[] bytes = write(with.inOrder(), state);
    S back = decode(bytes);
    byte[] again = write(with.inOrder(), back);
    String difference = differences(Differences.Mode.STATE, state, back, false);
    // A component declared as HashSet or HashMap has no order to keep.
    if (difference != null || (!same(bytes, again) && !same(canonical(state), canonical(back)))) {
      boolean isTolerated =
          difference != null && differences(Differences.Mode.STATE, state, back, true) == null;
      String place = difference == null ? "it" : difference;
      String serializer =
          Differences.serializerOfLoss(
              Differences.Mode.STATE, state, back, false, graph().fields());
      throw new WireException(
          serializer != null
              ? PrivateFields.lossBy(serializer, "a state of type " + name(), place)
              : loss(place, isTolerated) + (isTolerated ? "" : graph().advice()),
          null);
    }
    return bytes;
  }

  private static boolean same(byte[] one, byte[] other) {
    return Arrays.equals(one, other)
        || StateTrees.same(StateTrees.read(one), StateTrees.read(other));
  }

  private byte[] write(ObjectMapper mapper, S state) {
    try {
      return graph().writer(mapper).writeValueAsBytes(state);
    } catch (IOException e) {
      throw new WireException("cannot encode a state of type " + name() + ": " + e, e);
    }
  }

  public S decode(byte[] bytes) {
    return decode(bytes, true);
  }

  private ObjectReader reader(Forms with, boolean isStrict) {
    ObjectReader reader = with.graph().reader(with.inOrder());
    if (!isStrict) {
      return reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }
    return with.graph().isPlain() ? reader : reader.withHandler(new Derived(with.graph()));
  }

  /** Skips what a class writes, but its builder computes. */
  private static final class Derived extends DeserializationProblemHandler {
    private final TypeGraph graph;

    Derived(TypeGraph graph) {
      this.graph = graph;
    }

    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser in,
        JsonDeserializer<?> deserializer,
        Object bean,
        String name)
        throws IOException {
      boolean isDerived = graph.writes(bean instanceof Class<?> it ? it : bean.getClass(), name);
      if (isDerived) {
        in.skipChildren();
      }
      return isDerived;
    }
  }

  @SuppressWarnings("unchecked") // the serializer's result has the type's class
  private S decode(byte[] bytes, boolean isStrict) {
    try {
      S state =
          bound.wrote(bytes)
              ? (S) bound.decode(bytes)
              : PrivateFields.read(
                  bytes, reader(complete(), isStrict), () -> reader(forms.get(), isStrict));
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
              + graph().advice(e),
          e);
    }
  }

  /** Decodes a state only if it was written with the components that its classes have now. */
  public S decodeUnchanged(byte[] bytes) {
    S state = decode(bytes);
    if (!bound.wrote(bytes)
        && !hasComponentsOf(forms.get(), bytes, state)
        && (!withPrivate.get().isPresent() || !hasComponentsOf(complete(), bytes, state))) {
      throw new WireException("the stored components differ from those of " + name(), null);
    }
    return state;
  }

  private boolean hasComponentsOf(Forms with, byte[] bytes, S state) {
    byte[] again = write(with.inOrder(), state);
    return Arrays.equals(bytes, again)
        || StateTrees.paths(StateTrees.read(bytes))
            .equals(StateTrees.paths(StateTrees.read(again)));
  }

  /** Decodes a state whose classes may have gained components; those come from {@code empty}. */
  public S decodeWithNewComponents(byte[] bytes, S empty) {
    if (bound.wrote(bytes)) {
      return decode(bytes);
    }
    JsonNode stored = StateTrees.read(bytes);
    StateTrees.addComponents(stored, empty, StateTrees.read(write(inOrder(), empty)), inOrder());
    return complete(decode(StateTrees.write(stored)), stored);
  }

  /** Decodes a state that may have more components than its classes, but lacks none. */
  public S decodeIgnoringUnknown(byte[] bytes) {
    S state = decode(bytes, false);
    return bound.wrote(bytes) ? state : complete(state, StateTrees.read(bytes));
  }

  /** Returns a decoded state unless a component is null only because {@code stored} lacks it. */
  private S complete(S state, JsonNode stored) {
    Set<String> unknown =
        StateTrees.paths(StateTrees.read(write(withoutAbsent.get(), state)), JsonNode::isNull);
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
    if (bound.wrote(stored)) {
      return true;
    }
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
    if (bound.wrote(bytes)) {
      if (json.size() != 1 || !Arrays.equals(bytes, StateTrees.write(json.path(VALUE)))) {
        throw new WireException(
            "a serializer of Pekko wrote this state, so migrateState cannot change it; convert it in"
                + " that serializer, and pass json -> json",
            null);
      }
      return bytes;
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
