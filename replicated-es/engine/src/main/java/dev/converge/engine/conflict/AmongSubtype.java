package dev.converge.engine.conflict;

import dev.converge.engine.event.ReplicatedEvent;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** A resolver of one subtype of events, which never sees an event of another. */
record AmongSubtype<S, E, T extends E>(Class<T> type, ConflictResolver<S, T> resolver)
    implements ConflictResolver<S, E> {
  /**
   * The kind of all events of the subtype. It tells them from those to which another resolver gives
   * the same key.
   */
  private static final String OWN = "<subtype>";

  @Override
  public Set<String> conflictKeys(E event) {
    return type.isInstance(event) ? resolver.conflictKeys(type.cast(event)) : Set.of();
  }

  @Override
  public Set<String> kinds(E event) {
    if (!type.isInstance(event)) {
      return Set.of();
    }
    Set<String> kinds = new TreeSet<>(resolver.kinds(type.cast(event)));
    kinds.add(OWN);
    return kinds;
  }

  @Override
  @SuppressWarnings(
      "unchecked") // Only events of T have keys here, and the view hides other rivals.
  public Decision<E> decide(Conflict<S, E> conflict) {
    Conflict<S, T> view = new View<>((Conflict<S, T>) conflict);
    return view.among().isEmpty() ? Decision.apply() : (Decision<E>) resolver.decide(view);
  }

  @Override
  public boolean seesDiscarded() {
    return resolver.seesDiscarded();
  }

  @Override
  public boolean readsState() {
    return resolver.readsState();
  }

  @Override
  public Optional<Resolution> resolution(E event) {
    return type.isInstance(event) ? resolver.resolution(type.cast(event)) : Optional.empty();
  }

  private record View<S, T>(Conflict<S, T> whole) implements Conflict<S, T> {
    @Override
    public S state() {
      return whole.state();
    }

    @Override
    public ReplicatedEvent<T> event() {
      return whole.event();
    }

    @Override
    public Rivals<T> among() {
      return new OwnRivals<>(whole.among());
    }

    @Override
    public Rivals<T> among(Collection<String> keys) {
      return new OwnRivals<>(whole.among(keys));
    }
  }

  private record OwnRivals<T>(Rivals<T> all) implements Rivals<T> {
    @Override
    public Rivals<T> ofKind(String kind) {
      return all.ofKind(kind);
    }

    @Override
    public boolean isEmpty() {
      return all.ofKind(OWN).isEmpty();
    }

    @Override
    public Optional<Rival<T>> earliest() {
      return all.ofKind(OWN).earliest();
    }

    @Override
    public Optional<Rival<T>> latest() {
      return all.ofKind(OWN).latest();
    }

    @Override
    public SortedSet<String> kinds() {
      SortedSet<String> kinds = new TreeSet<>(all.kinds());
      kinds.remove(OWN);
      return kinds;
    }

    @Override
    public List<Rival<T>> list() {
      return all.ofKind(OWN).list();
    }
  }
}
