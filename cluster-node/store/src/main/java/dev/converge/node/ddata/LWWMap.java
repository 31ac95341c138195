package dev.converge.node.ddata;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.StoreType;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import scala.Option;

/** A map in which the last write to each key wins, stored as an {@code lwwmap}. */
public final class LWWMap<A, B> extends View<dev.converge.crdt.LWWMap<String, JsonValue>> {
  private final Entries<A, LWWRegister<B>> entries;

  private LWWMap(
      dev.converge.crdt.@Nullable LWWMap<String, JsonValue> base,
      Entries<A, LWWRegister<B>> entries) {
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
    return entries.toMap(LWWRegister::getValue);
  }

  public Option<B> get(A key) {
    return Option.apply(entries.get(key)).map(LWWRegister::getValue);
  }

  public LWWMap<A, B> remove(SelfUniqueAddress node, A key) {
    return new LWWMap<>(base, entries.remove(key));
  }

  public LWWMap<A, B> put(SelfUniqueAddress node, A key, B value) {
    LWWRegister<B> present = entries.get(key);
    return new LWWMap<>(
        base,
        entries.put(
            key,
            present == null ? LWWRegister.create(node, value) : present.withValue(node, value)));
  }

  static <A, B> LWWMap<A, B> of(
      dev.converge.crdt.LWWMap<String, JsonValue> stored, ValueCodec codec) {
    Names<String> names = Names.ofMap(stored.keys(), codec);
    Comparator<String> byTime = Comparator.comparing(name -> stored.time(name).orElseThrow());
    Function<A, LWWRegister<B>> latest =
        key -> {
          String name = Collections.max(names.of(key), byTime);
          return LWWRegister.read(
              () -> stored.get(name).orElseThrow(), stored.time(name).orElseThrow(), codec);
        };
    return new LWWMap<>(stored, Entries.of(names, latest));
  }

  @Override
  StoreType<dev.converge.crdt.LWWMap<String, JsonValue>> type() {
    return StoreType.LWWMAP;
  }

  @Override
  boolean keepsEntriesOf(String key) {
    return entries.keepsEntriesOf(key);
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
      dev.converge.crdt.LWWMap<String, JsonValue> target, Write write) {
    Names<String> names = Names.ofMap(target.keys(), write.codec());
    var map = target;
    for (var change : entries.changes()) {
      LWWRegister<B> value = change.getValue().value();
      HybridTimestamp last = HybridTimestamp.ZERO;
      for (String name : names.of(change.getKey())) {
        last = last.max(target.time(name).orElseThrow());
        map = map.without(name);
      }
      if (value != null) {
        map =
            map.with(
                write.writer().replica(),
                value.stamp.timeFor(write, last),
                names.forWriting(change.getKey()),
                write.codec().toJson(value.getValue()));
      }
    }
    return map;
  }
}
