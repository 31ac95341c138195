package dev.converge.node.ddata;

import dev.converge.node.store.Element;
import dev.converge.node.store.StoreType;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A set in which an add wins over a concurrent removal, stored as an {@code orset}. */
public final class ORSet<A> extends View<dev.converge.crdt.ORSet<Element>> {
  private final Entries<A, Boolean> entries;

  private ORSet(dev.converge.crdt.@Nullable ORSet<Element> base, Entries<A, Boolean> entries) {
    super(base);
    this.entries = entries;
  }

  public static <A> ORSet<A> create() {
    return new ORSet<>(null, Entries.none());
  }

  public static <A> ORSet<A> empty() {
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

  static <A> ORSet<A> of(dev.converge.crdt.ORSet<Element> stored, ValueCodec codec) {
    return new ORSet<>(stored, Entries.of(Names.ofSet(stored.elements(), codec), _ -> true));
  }

  /** Returns the elements, unmodifiable and in unspecified order. */
  public Set<A> getElements() {
    return entries.keys();
  }

  public ORSet<A> add(SelfUniqueAddress node, A element) {
    return new ORSet<>(base, entries.put(element, true));
  }

  public ORSet<A> remove(SelfUniqueAddress node, A element) {
    return new ORSet<>(base, entries.remove(element));
  }

  /** Removes the elements that this value has. */
  public ORSet<A> clear() {
    Entries<A, Boolean> rest = entries;
    for (A element : getElements()) {
      rest = rest.remove(element);
    }
    return new ORSet<>(base, rest);
  }

  public ORSet<A> clear(SelfUniqueAddress node) {
    return clear();
  }

  boolean hasUnreadable() {
    Names<?> names = entries.names();
    return names != null && names.hasUnreadable();
  }

  @Override
  StoreType<dev.converge.crdt.ORSet<Element>> type() {
    return StoreType.ORSET;
  }

  @Override
  boolean keepsEntriesOf(String key) {
    return entries.keepsEntriesOf(key);
  }

  @Override
  Object content() {
    return getElements();
  }

  @Override
  ORSet<A> detached() {
    return new ORSet<>(null, entries.detached());
  }

  @Override
  dev.converge.crdt.ORSet<Element> applyTo(dev.converge.crdt.ORSet<Element> target, Write write) {
    Names<Element> names = Names.ofSet(target.elements(), write.codec());
    var set = target;
    for (var change : entries.changes()) {
      if (change.getValue().removes()) {
        for (Element name : names.of(change.getKey())) {
          set = set.without(name);
        }
      }
      if (change.getValue().value() != null) {
        set = set.with(write.writer().replica(), write.codec().toElement(change.getKey()));
      }
    }
    return set;
  }
}
