package dev.converge.node.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.CausalGCounter;
import dev.converge.crdt.CausalGSet;
import dev.converge.crdt.CausalLWWRegister;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.DisableWinsFlag;
import dev.converge.crdt.EnableWinsFlag;
import dev.converge.crdt.LWWElementSet;
import dev.converge.crdt.LWWMap;
import dev.converge.crdt.MVRegister;
import dev.converge.crdt.ORMap;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.RWSet;
import dev.converge.crdt.Timestamped;
import dev.converge.crdt.Variant;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.crdt.sequence.RGA;
import dev.converge.crdt.sequence.Text;
import dev.converge.entity.internal.json.Form;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.node.store.internal.NestedValues;
import dev.converge.node.store.internal.type.RightsRow;
import dev.converge.node.store.internal.type.SequenceKind;
import dev.converge.node.store.internal.type.SequencePart;
import dev.converge.node.store.internal.type.TextUnits;
import java.math.BigInteger;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value type of the store: its CRDT, its JSON operations, and the JSON representation of its
 * values. This class has a constant for each type. Immutable and thread-safe.
 *
 * @param <V> the CRDT
 */
public final class StoreType<V extends CausalCrdt<V>> {
  private static final Map<String, StoreType<?>> ALL = new LinkedHashMap<>();

  /** A grow-only counter. */
  public static final StoreType<CausalGCounter> GCOUNTER =
      of(CausalGCounter.type(), v -> JsonMapping.integer(v.value()), Schemas::integer)
          .holding(BigInteger.class)
          .with("increment", f -> by(f, (v, w, by) -> v.increment(w.replica(), by)));

  /** A counter that can be incremented and decremented. */
  public static final StoreType<CausalPNCounter> PNCOUNTER =
      of(CausalPNCounter.type(), v -> JsonMapping.integer(v.value()), Schemas::integer)
          .holding(BigInteger.class)
          .with("increment", f -> by(f, (v, w, by) -> v.increment(w.replica(), by)))
          .with("decrement", f -> by(f, (v, w, by) -> v.decrement(w.replica(), by)));

  /** A grow-only set. */
  public static final StoreType<CausalGSet<Element>> GSET =
      of(CausalGSet.<Element>type(), v -> JsonMapping.sorted(v.elements()), JsonMapping::elements)
          .keyedBy(Element.class)
          .with("add", f -> element(f, (v, w, e) -> v.add(w.replica(), e)));

  /** An observed-remove set, in which an add wins over a concurrent removal. */
  public static final StoreType<ORSet<Element>> ORSET =
      of(ORSet.<Element>type(), v -> JsonMapping.sorted(v.elements()), JsonMapping::elements)
          .keyedBy(Element.class)
          .with("add", f -> element(f, (v, w, e) -> v.add(w.replica(), e)))
          .with("remove", f -> element(f, (v, _, e) -> v.remove(e)));

  /** A remove-wins set, in which a removal wins over a concurrent add. */
  public static final StoreType<RWSet<Element>> RWSET =
      of(
              RWSet.<Element>type(),
              v -> JsonMapping.sorted(v.causal().store(), v::contains),
              JsonMapping::elements)
          .keyedBy(Element.class)
          .holding(Boolean.class)
          .with("add", f -> element(f, (v, w, e) -> v.add(w.replica(), e)))
          .with("remove", f -> element(f, (v, w, e) -> v.remove(w.replica(), e)));

  /** A set in which the last writer wins among concurrent adds and removals of an element. */
  public static final StoreType<LWWElementSet<Element>> LWWSET =
      of(
              LWWElementSet.<Element>type(),
              v -> JsonMapping.sorted(v.causal().store(), v::contains),
              JsonMapping::elements)
          .keyedBy(Element.class)
          .holding(Boolean.class)
          .with("add", f -> element(f, (v, w, e) -> v.add(w.replica(), after(v, e, w), e)))
          .with("remove", f -> element(f, (v, w, e) -> v.remove(w.replica(), after(v, e, w), e)));

  /** A last-writer-wins register. */
  public static final StoreType<CausalLWWRegister<JsonValue>> LWWREGISTER =
      of(CausalLWWRegister.<JsonValue>type(), StoreType::shown, Schemas::any)
          .holding(JsonValue.class)
          .with("set", f -> value(f, (v, w, json) -> v.set(w.replica(), after(v.time(), w), json)));

  /** A multi-value register, which keeps all concurrently written values. */
  public static final StoreType<MVRegister<JsonValue>> MVREGISTER =
      of(
              MVRegister.<JsonValue>type(),
              v -> JsonMapping.siblings(v.values()),
              () -> Schemas.array(Schemas.any()))
          .holding(JsonValue.class)
          .with("set", f -> value(f, (v, w, json) -> v.set(w.replica(), json)));

  /** A flag in which enabling wins over concurrent disabling. */
  public static final StoreType<EnableWinsFlag> EWFLAG =
      of(EnableWinsFlag.type(), v -> JsonMapping.flag(v.isEnabled()), Schemas::flag)
          .with("enable", _ -> (v, w) -> v.enable(w.replica()))
          .with("disable", _ -> (v, _) -> v.disable());

  /** A flag in which disabling wins over concurrent enabling. */
  public static final StoreType<DisableWinsFlag> DWFLAG =
      of(DisableWinsFlag.type(), v -> JsonMapping.flag(v.isEnabled()), Schemas::flag)
          .holding(Boolean.class)
          .with("enable", _ -> (v, w) -> v.enable(w.replica()))
          .with("disable", _ -> (v, w) -> v.disable(w.replica()));

  /** A map of JSON values, in which the last writer wins for each entry. */
  public static final StoreType<LWWMap<String, JsonValue>> LWWMAP =
      of(LWWMap.<String, JsonValue>type(), JsonMapping::object, () -> Schemas.map(Schemas.any()))
          .keyedBy(String.class)
          .holding(JsonValue.class)
          .with("put", StoreType::put)
          .with("remove", f -> field(f, (v, _, name) -> v.remove(name)));

  /** An observed-remove map whose values can have any {@linkplain #isNestable nestable} type. */
  public static final StoreType<ORMap<String, Variant>> ORMAP =
      of(
              ORMap.<String, Variant>type(Variant.type()),
              NestedValues::json,
              () -> Schemas.map(Schemas.any()))
          .keyedBy(String.class)
          .with("update", NestedValues::update)
          .with("remove", f -> field(f, (v, _, name) -> v.remove(name)));

  /** A counter that never falls below 0, because each node can only spend its own rights. */
  public static final StoreType<BoundedCounterValue> BOUNDEDCOUNTER =
      of(BoundedCounterValue.type(), v -> JsonMapping.integer(v.value()), Schemas::integer)
          .holding(RightsRow.class)
          .with("increment", f -> by(f, (v, w, by) -> v.increment(w.replica(), by)))
          .with("decrement", f -> by(f, (v, w, by) -> v.decrement(w.replica(), by)))
          .with("transfer", StoreType::transfer)
          .with("take-over", f -> BoundedCounterValue.takeOver(nodeName(f, "from")));

  /** A list that supports inserting and deleting elements at any index. */
  public static final StoreType<SequenceValue<RGA<JsonValue>, List<JsonValue>>> RGA =
      of(
              SequenceValue.type(SequenceValue.LIST),
              v -> JsonMapping.list(v.parts()),
              () -> Schemas.array(Schemas.any()))
          .holding(SequencePart.class)
          .onlyAsKey()
          .with(
              "insert",
              f -> {
                List<JsonValue> value = List.of(JsonValue.of(f.any("value")));
                return at(f, (v, w, index) -> v.insert(w, index, value));
              })
          .with("delete", StoreType::delete);

  /** A text that supports inserting and deleting code points at any index. */
  public static final StoreType<SequenceValue<Text, String>> TEXT =
      of(
              SequenceValue.type(SequenceKind.TEXT),
              v -> LazyJson.text(v.size() + 2L, v.parts()),
              Schemas::text)
          .holding(SequencePart.class)
          .onlyAsKey()
          .with(
              "insert",
              f -> {
                String text = f.text("text");
                if (!Json.isWellFormed(text)) {
                  throw new BadInputException(
                      "field 'text' contains an unpaired surrogate, which is not valid"
                          + " Unicode",
                      "text");
                }
                TextUnits units = TextUnits.of(f);
                return at(f, (v, w, index) -> v.insert(w, units.position(v::content, index), text));
              })
          .with("delete", StoreType::deleteText);

  /** Parses the fields of one operation into its mutation. */
  interface Reader<V> {
    /** Throws a {@link BadInputException} for fields that are not the operation's. */
    Mutation<V> read(Fields fields);
  }

  private interface Step<V, A> {
    V apply(V value, Writer writer, A argument);
  }

  private final CausalType<V> causal;
  private final Function<V, LazyJson> json;
  private final Supplier<ObjectNode> schema;
  private final Map<String, Reader<V>> operations = new LinkedHashMap<>();

  /**
   * The classes of the store's keys, if it is a map, and of the values at its dots; null if there
   * are none.
   */
  private @Nullable Class<?> keys;

  private @Nullable Class<?> contents;

  private boolean isNestable = true;

  private StoreType(CausalType<V> causal, Function<V, LazyJson> json, Supplier<ObjectNode> schema) {
    this.causal = causal;
    this.json = json;
    this.schema = schema;
  }

  private static <V extends CausalCrdt<V>> StoreType<V> of(
      CausalType<V> causal, Function<V, LazyJson> json, Supplier<ObjectNode> schema) {
    StoreType<V> type = new StoreType<>(causal, json, schema);
    ALL.put(causal.name(), type);
    return type;
  }

  private StoreType<V> keyedBy(Class<?> type) {
    keys = type;
    return this;
  }

  private StoreType<V> holding(Class<?> type) {
    contents = type;
    return this;
  }

  private StoreType<V> onlyAsKey() {
    isNestable = false;
    return this;
  }

  private StoreType<V> with(String operation, Reader<V> reader) {
    operations.put(operation, reader);
    return this;
  }

  private static <V> Mutation<V> by(Fields fields, Step<V, BigInteger> step) {
    BigInteger by = fields.positive("by", BigInteger.ONE);
    return (value, writer) -> step.apply(value, writer, by);
  }

  private static String nodeName(Fields fields, String field) {
    String name = fields.text(field);
    if (!ReplicaId.isValidName(name)) {
      throw new BadInputException(
          "field '" + field + "' must be a valid node name, but was '" + name + "'", field);
    }
    return name;
  }

  private static Mutation<BoundedCounterValue> transfer(Fields fields) {
    String to = nodeName(fields, "to");
    return by(
        fields,
        (value, writer, by) -> {
          if (writer.replica().name().equals(to)) {
            throw new BadInputException(
                "field 'to' names this node; rights must be transferred to another node", "to");
          }
          return value.transfer(writer.replica(), ReplicaId.of(to), by);
        });
  }

  /** Returns an operation at an index; one that is out of range is bad input. */
  private static <V> Mutation<V> at(Fields fields, Step<V, Integer> step) {
    int index = natural(fields.notNegative("index"));
    return (value, writer) -> {
      try {
        return step.apply(value, writer, index);
      } catch (IndexOutOfBoundsException e) {
        throw new BadInputException(
            "out of range for this node's current value: " + e.getMessage(), "index");
      }
    };
  }

  /** Caps a number at the largest int, which exceeds any sequence's length. */
  private static int natural(BigInteger number) {
    return number.min(BigInteger.valueOf(Integer.MAX_VALUE)).intValue();
  }

  private static <S extends Crdt<S>, C> Mutation<SequenceValue<S, C>> delete(Fields fields) {
    int count = natural(fields.positive("count", BigInteger.ONE));
    return at(fields, (value, writer, index) -> value.delete(writer, index, count));
  }

  private static Mutation<SequenceValue<Text, String>> deleteText(Fields fields) {
    TextUnits units = TextUnits.of(fields);
    int count = natural(fields.positive("count", BigInteger.ONE));
    return at(
        fields,
        (value, writer, index) -> {
          int from = units.position(value::content, index);
          int to =
              units.position(value::content, natural(BigInteger.valueOf((long) index + count)));
          return value.delete(writer, from, to - from);
        });
  }

  private static <V> Mutation<V> element(Fields fields, Step<V, Element> step) {
    Element element = JsonMapping.element("element", fields.any("element", Schemas::textOrNumber));
    return (value, writer) -> step.apply(value, writer, element);
  }

  private static <V> Mutation<V> value(Fields fields, Step<V, JsonValue> step) {
    JsonValue written = JsonValue.of(fields.any("value"));
    return (value, writer) -> step.apply(value, writer, written);
  }

  private static <V> Mutation<V> field(Fields fields, Step<V, String> step) {
    String name = NestedValues.name(fields);
    return (value, writer) -> step.apply(value, writer, name);
  }

  private static Mutation<LWWMap<String, JsonValue>> put(Fields fields) {
    String name = NestedValues.name(fields);
    return value(
        fields,
        (map, writer, json) ->
            map.put(writer.replica(), after(map.time(name), writer), name, json));
  }

  /** Returns a time at which a write wins over the existing one. */
  private static HybridTimestamp after(Optional<HybridTimestamp> last, Writer writer) {
    return writer.nowAfter(last.orElse(HybridTimestamp.ZERO));
  }

  private static HybridTimestamp after(LWWElementSet<Element> set, Element element, Writer writer) {
    HybridTimestamp last = HybridTimestamp.ZERO;
    DotFun<Timestamped<Boolean>> writes = set.causal().store().get(element);
    if (writes != null) {
      for (Map.Entry<Dot, Timestamped<Boolean>> write : writes) {
        last = last.max(write.getValue().time());
      }
    }
    return writer.nowAfter(last);
  }

  private static LazyJson shown(CausalLWWRegister<JsonValue> register) {
    return register
        .value()
        .map(JsonMapping::any)
        .orElseGet(() -> LazyJson.of(JsonNodeFactory.instance.nullNode()));
  }

  /** Returns the names of all types, in a fixed order. */
  public static Set<String> names() {
    return Collections.unmodifiableSet(ALL.keySet());
  }

  /** Returns the type with this name; empty if the type is unknown to this node. */
  public static Optional<StoreType<?>> find(String name) {
    return Optional.ofNullable(ALL.get(name));
  }

  /**
   * Returns the type with this name.
   *
   * @throws BadInputException if the type is unknown; the message lists the valid names
   */
  public static StoreType<?> named(String name) {
    return find(name)
        .orElseThrow(() ->
            new BadInputException(
                "unknown type '" + name + "'; valid types are " + ALL.keySet(), "type"));
  }

  /** Returns the name that the HTTP API and the wire format use. */
  public String name() {
    return causal.name();
  }

  /**
   * Returns whether values of this type can be nested in a map. Sequences cannot, because removal
   * from a map does not account for their generations.
   */
  public boolean isNestable() {
    return isNestable;
  }

  /** Returns the CRDT's type. */
  public CausalType<V> causal() {
    return causal;
  }

  /** Returns the JSON representation of a value. O(n log n). */
  public JsonNode json(V value) {
    return lazyJson(value).tree();
  }

  /**
   * Returns the JSON representation of a value, generated lazily as it is read. O(1), or O(parts)
   * for a sequence.
   */
  @InternalApi
  public LazyJson lazyJson(V value) {
    return json.apply(value);
  }

  /** Returns the JSON Schema of {@link #json}. */
  public ObjectNode schema() {
    return schema.get();
  }

  /** Returns the operations by name, in declaration order, each with the fields that it accepts. */
  @InternalApi
  public Map<String, Form> operations() {
    Map<String, Form> forms = new LinkedHashMap<>();
    operations.forEach((name, reader) -> forms.put(name, Form.of(reader::read)));
    return forms;
  }

  /**
   * Parses an operation.
   *
   * @param fields the operation's arguments; unknown fields are rejected
   * @throws BadInputException if the type has no such operation, or the fields are invalid
   */
  public Mutation<V> operation(String name, Fields fields) {
    Reader<V> reader = operations.get(name);
    if (reader == null) {
      throw new BadInputException(
          "type "
              + name()
              + " has no operation '"
              + name
              + "'; valid operations are "
              + operations.keySet(),
          "op");
    }
    Mutation<V> mutation = reader.read(fields);
    fields.end();
    return mutation;
  }

  /**
   * Validates the values of a key or map field against their type names. Values of unknown types
   * are accepted, because a newer node created them and this node only replicates them.
   *
   * @throws IllegalArgumentException if a value is invalid for its type; the message gives the
   *     reason
   */
  public static void checkChosen(DotMap<?, ?> variant) {
    for (Map.Entry<?, ? extends DotStore> value : variant) {
      StoreType<?> type = ALL.get((String) value.getKey());
      if (type != null) {
        type.check(value.getValue());
      }
    }
  }

  /**
   * Validates a dot store that was received from a peer. O(n).
   *
   * @throws IllegalArgumentException if it is invalid for this type; the message gives the reason
   */
  void check(DotStore store) {
    causal.check(store);
    if (causal.equals(ORMAP.causal())) {
      NestedValues.check((DotMap<?, ?>) store);
      return;
    }
    if (store instanceof DotMap<?, ?> map) {
      for (Map.Entry<?, ? extends DotStore> e : map) {
        if (keys == null || !keys.isInstance(e.getKey())) {
          throw new IllegalArgumentException(
              "'" + e.getKey() + "' is not a valid key in type " + name());
        }
        checkContents(e.getValue());
      }
    } else {
      checkContents(store);
    }
  }

  private void checkContents(DotStore store) {
    if (store instanceof DotFun<?> fun) {
      for (Map.Entry<Dot, ?> e : fun) {
        Object content =
            e.getValue() instanceof Timestamped<?> write ? write.value() : e.getValue();
        if (contents == null || !contents.isInstance(content)) {
          throw new IllegalArgumentException(
              "a "
                  + content.getClass().getSimpleName()
                  + " is not a valid value in type "
                  + name());
        }
      }
    }
  }

  @Override
  public String toString() {
    return name();
  }
}
