package dev.converge.node.ddata;

import dev.converge.crdt.CausalGSet;
import dev.converge.node.store.Element;
import dev.converge.node.store.StoreType;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A set that only grows, stored as a {@code gset}. */
public final class GSet<A> extends View<CausalGSet<Element>> {
  private final Entries<A, Boolean> entries;

  private GSet(@Nullable CausalGSet<Element> base, Entries<A, Boolean> entries) {
    super(base);
    this.entries = entries;
  }

  public static <A> GSet<A> create() {
    return new GSet<>(null, Entries.none());
  }

  public static <A> GSet<A> empty() {
    return create();
  }

  public boolean contains(A element) {
    return entries.contains(element);
  }

  public int size() {
    return entries.keys().size();
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  static <A> GSet<A> of(CausalGSet<Element> stored, ValueCodec codec) {
    return new GSet<>(stored, Entries.of(Names.ofSet(stored.elements(), codec), _ -> true));
  }

  /** Returns the elements, unmodifiable and in unspecified order. */
  public Set<A> getElements() {
    return entries.keys();
  }

  public GSet<A> add(A element) {
    return new GSet<>(base, entries.put(element, true));
  }

  @Override
  StoreType<CausalGSet<Element>> type() {
    return StoreType.GSET;
  }

  @Override
  Object content() {
    return getElements();
  }

  @Override
  GSet<A> detached() {
    return new GSet<>(null, entries.detached());
  }

  @Override
  boolean mergesByContent() {
    return true;
  }

  @Override
  CausalGSet<Element> applyTo(CausalGSet<Element> target, Write write) {
    var set = target;
    for (var change : entries.changes()) {
      set = set.with(write.writer().replica(), write.codec().toElement(change.getKey()));
    }
    return set;
  }
}
