package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.config.internal.IndexColumn;
import dev.converge.node.entity.Cart;
import dev.converge.node.entity.HostedType;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityType;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.TypeWire;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** An index of one entity type: its name, and the function from a state to its keys. Immutable. */
public final class IndexDefinition {
  private static final Logger LOG = Loggers.of(IndexDefinition.class);

  private final EntityType<?, ?, ?> type;
  private final String name;
  private final String id;
  private final List<String> paths;
  private final Function<Object, JsonNode> json;
  private final KeyFunction keys;

  /** Created on first use, because only the types of a worker must be able to travel. */
  private volatile @Nullable TypeWire<?, ?, Object> wire;

  private interface KeyFunction {
    /** Only an index by time uses {@code lastMillis}, the time of the entity's newest event. */
    List<byte[]> apply(Object state, JsonNode tree, long lastMillis);
  }

  private IndexDefinition(
      EntityType<?, ?, ?> type,
      String name,
      List<String> paths,
      Function<Object, JsonNode> json,
      KeyFunction keys) {
    this.type = type;
    this.name = name;
    this.paths = List.copyOf(paths);
    this.json = json;
    this.keys = keys;
    String code = " revision " + type.revision() + " state " + StoredStates.stateFingerprint(type);
    String version = paths.isEmpty() ? "" : " keys " + IndexKeys.VERSION;
    if (paths.stream()
        .map(IndexColumn::parse)
        .anyMatch(
            it -> it.kind() == IndexColumn.Kind.TEXT || it.kind() == IndexColumn.Kind.LOWER)) {
      // Each Java knows the letters of a later Unicode.
      version += " words " + Words.VERSION + " java " + Runtime.version().feature();
    }
    this.id = type.key(name) + code + " " + Json.tree(this.paths) + version;
  }

  /**
   * Returns the indexes that the configuration declares.
   *
   * @param settings the paths by type and index name
   * @param types all types of the node
   * @param served those that define their JSON; that of the others is derived from their states
   * @throws IllegalArgumentException if a path cannot lead to a value of its type's state
   */
  public static List<IndexDefinition> declared(
      Map<String, Map<String, List<String>>> settings,
      List<EntityType<?, ?, ?>> types,
      List<HostedType<?, ?, ?>> served) {
    return declared(settings, types, served, LOG::warn);
  }

  /** Returns the declared indexes, and passes on the warnings instead of logging them. */
  public static List<IndexDefinition> declared(
      Map<String, Map<String, List<String>>> settings,
      List<EntityType<?, ?, ?>> types,
      List<HostedType<?, ?, ?>> served,
      Consumer<String> warnings) {
    List<IndexDefinition> all = new ArrayList<>();
    for (Map.Entry<String, Map<String, List<String>>> ofType : settings.entrySet()) {
      String typeName = ofType.getKey();
      Optional<EntityType<?, ?, ?>> type =
          types.stream().filter(each -> each.name().equals(typeName)).findFirst();
      if (type.isEmpty()) {
        warnings.accept(
            "converge.indexes."
                + typeName
                + " is ignored because this node hosts no entity type of that name");
        continue;
      }
      Function<Object, JsonNode> json = Json::tree;
      HostedType<?, ?, ?> shown = null;
      for (HostedType<?, ?, ?> hosted : served) {
        if (hosted.type().name().equals(typeName)) {
          json = jsonOf(hosted);
          shown = hosted;
        }
      }
      for (Map.Entry<String, List<String>> index : ofType.getValue().entrySet()) {
        IndexPaths.check(type.get(), shown, index.getKey(), index.getValue(), warnings);
        boolean isDocument = shown instanceof DocumentType;
        all.add(byPaths(type.get(), index.getKey(), index.getValue(), json, isDocument));
      }
    }
    return all;
  }

  @SuppressWarnings("unchecked") // applied only to the states of that type
  private static <S> Function<Object, JsonNode> jsonOf(HostedType<?, ?, S> hosted) {
    return state -> hosted.state((S) state);
  }

  private static IndexDefinition byPaths(
      EntityType<?, ?, ?> type,
      String name,
      List<String> paths,
      Function<Object, JsonNode> json,
      boolean isDocument) {
    List<IndexColumn> columns = paths.stream().map(IndexColumn::parse).toList();
    Function<JsonNode, List<byte[]>> keys =
        IndexColumn.areText(paths)
            ? tree -> Words.keys(tree, columns)
            : tree -> IndexKeys.of(tree, columns);
    return new IndexDefinition(
        type,
        name,
        paths,
        json,
        (state, tree, _) ->
            (isDocument && tree.path("deleted").booleanValue())
                    || (state instanceof Cart.State cart && cart.isExpired())
                ? List.of()
                : keys.apply(tree));
  }

  /**
   * Returns an index on a time that is computed from the state, for {@link IndexService#due}. It is
   * rebuilt when its name, the type's revision or the components of the state change.
   *
   * @param due a pure function; an entity for which it fails is left out of this index and logged
   */
  public static <S> IndexDefinition byTime(
      EntityType<?, ?, S> type, String name, Function<S, Optional<Instant>> due) {
    return byTime(type, name, (state, _) -> due.apply(state));
  }

  /** Works like the other overload for a function that also gets the time of the newest event. */
  @SuppressWarnings("unchecked") // applied only to the states of that type
  public static <S> IndexDefinition byTime(
      EntityType<?, ?, S> type, String name, BiFunction<S, Instant, Optional<Instant>> due) {
    return new IndexDefinition(
        type,
        name,
        List.of(),
        _ -> MissingNode.getInstance(),
        (state, _, lastMillis) ->
            due.apply((S) state, Instant.ofEpochMilli(lastMillis)).stream()
                .map(IndexKeys::time)
                .toList());
  }

  public EntityType<?, ?, ?> type() {
    return type;
  }

  public String name() {
    return name;
  }

  /** Returns a string that changes whenever the index must be rebuilt. */
  public String id() {
    return id;
  }

  public List<String> paths() {
    return paths;
  }

  public boolean isText() {
    return IndexColumn.areText(paths);
  }

  /** Returns whether queries read ranges of its keys, whose order depends on no query. */
  public boolean isSorted() {
    return isDeclared() && !isText();
  }

  /** Returns the keys that a state has in such an index; throws if they cannot be computed. */
  public List<byte[]> sortKeys(Object state) {
    return keys(state, json(state)).stream().filter(key -> !IndexKeys.isRepeat(key)).toList();
  }

  /** Returns whether this index comes from the configuration, and so can be queried. */
  boolean isDeclared() {
    return !paths.isEmpty();
  }

  /** Returns a state's JSON, which is the same for all declared indexes of a type. */
  JsonNode json(Object state) {
    return json.apply(state);
  }

  /** Encodes a state for another worker. */
  byte[] encode(Object state) {
    return wire().state(state);
  }

  Object decode(byte[] state) {
    return wire().readState(state);
  }

  @SuppressWarnings("unchecked") // applied only to the states of that type
  private TypeWire<?, ?, Object> wire() {
    TypeWire<?, ?, Object> known = wire;
    if (known == null) {
      known = (TypeWire<?, ?, Object>) TypeWire.of(type);
      wire = known;
    }
    return known;
  }

  /** Returns the keys of a state, given its {@link #json} if this index is declared. */
  List<byte[]> keys(Object state, JsonNode tree) {
    return keys(state, tree, 0);
  }

  /** Works like the other overload for any index. */
  List<byte[]> keys(Object state, JsonNode tree, long lastMillis) {
    return keys.apply(state, tree, lastMillis);
  }

  /** Returns whether a state has an entry that a query has found. */
  boolean has(Object state, JsonNode tree, IndexQuery query, Position entry) {
    TextQuery text = query.text();
    Stream<byte[]> present = keys(state, tree).stream();
    if (text != null) {
      present =
          present
              .flatMap(key -> text.position(entry.id(), Words.in(key), paths.size()).stream())
              .map(Position::key);
    }
    return present.anyMatch(key -> Arrays.equals(key, entry.key()));
  }
}
