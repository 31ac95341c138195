package dev.converge.node.ddata;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import scala.Option;

/** A map in which the last write to each key wins, stored as an {@code lwwmap}. */
public final class LWWMap<A, B> extends View<dev.converge.crdt.LWWMap<String, JsonValue>> {
  private final Entries<A, B> entries;

  private LWWMap(
      dev.converge.crdt.@Nullable LWWMap<String, JsonValue> base, Entries<A, B> entries) {
    super(base);
    this.entries = entries;
  }

  public static <A, B> LWWMap<A, B> create() {
    return new LWWMap<>(null, Entries.none());
  }

  public static <A, B> LWWMap<A, B> empty() {
    return create();
  }

  public boolean contains(A key) {
    return entries.contains(key);
  }

  public int size() {
    return entries.keys().size();
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  /** Returns the entries, unmodifiable and in unspecified order. */
  public Map<A, B> getEntries() {
    return entries.toMap(value -> value);
  }

  public Option<B> get(A key) {
    return Option.apply(entries.get(key));
  }

  public LWWMap<A, B> remove(SelfUniqueAddress node, A key) {
    return new LWWMap<>(base, entries.remove(key));
  }

  public LWWMap<A, B> put(SelfUniqueAddress node, A key, B value) {
    return new LWWMap<>(base, entries.put(key, value));
  }

  @SuppressWarnings("unchecked") // as in Pekko, a key's type arguments are trusted
  static <A, B> LWWMap<A, B> of(
      dev.converge.crdt.LWWMap<String, JsonValue> stored, ValueCodec codec) {
    Names<String> names = Names.ofMap(stored.keys(), codec);
    Comparator<String> byTime = Comparator.comparing(name -> stored.time(name).orElseThrow());
    Function<A, JsonValue> latest =
        key -> stored.get(Collections.max(names.of(key), byTime)).orElseThrow();
    return new LWWMap<>(
        stored, Entries.of(names, latest.andThen(json -> (B) codec.fromJson(json))));
  }

  @Override
  StoreType<dev.converge.crdt.LWWMap<String, JsonValue>> type() {
    return StoreType.LWWMAP;
  }

  @Override
  Object content() {
    return getEntries();
  }

  @Override
  LWWMap<A, B> detached() {
    return new LWWMap<>(null, entries.detached());
  }

  @Override
  dev.converge.crdt.LWWMap<String, JsonValue> applyTo(
      dev.converge.crdt.LWWMap<String, JsonValue> target, Writer writer, ValueCodec codec) {
    Names<String> names = Names.ofMap(target.keys(), codec);
    var map = target;
    for (var change : entries.changes()) {
      B value = change.getValue().value();
      HybridTimestamp last = HybridTimestamp.ZERO;
      for (String name : names.of(change.getKey())) {
        last = last.max(target.time(name).orElseThrow());
        map = map.without(name);
      }
      if (value != null) {
        map =
            map.with(
                writer.replica(),
                writer.nowAfter(last),
                names.forWriting(change.getKey()),
                codec.toJson(value));
      }
    }
    return map;
  }
}
