package dev.converge.entity.internal.value;

import dev.converge.crdt.internal.Backports;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.conflict.Rival;
import dev.converge.engine.conflict.Rivals;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * An application's resolver, which gets copies of events and states. Replicas call a resolver
 * different numbers of times, so its modifications would make them differ.
 */
final class GuardedResolver<S, E> implements ConflictResolver<S, E> {
  private final ConflictResolver<S, E> plain;

  GuardedResolver(ConflictResolver<S, E> plain) {
    this.plain = plain;
  }

  @Override
  public Set<String> conflictKeys(E event) {
    return plain.conflictKeys(Copies.of(event));
  }

  @Override
  public Set<String> kinds(E event) {
    return plain.kinds(Copies.of(event));
  }

  @Override
  public Optional<Resolution> resolution(E event) {
    return plain.resolution(Copies.of(event));
  }

  @Override
  public Decision<E> decide(Conflict<S, E> conflict) {
    IdentityHashMap<E, E> originals = new IdentityHashMap<>(4);
    Decision<E> decision = plain.decide(new CopiedConflict<>(conflict, originals));
    // Two decisions for the same given event must be equal, also if its class lacks equals.
    if (decision instanceof Decision.Replace<E> it) {
      E original = originals.get(it.event());
      if (original != null
          && Copies.obstacle(original) == null
          && Differences.find(Differences.Mode.REPEATED, original, it.event()) == null) {
        return new Decision.Replace<>(original, it.reason());
      }
    }
    return decision;
  }

  @Override
  public boolean seesDiscarded() {
    return plain.seesDiscarded();
  }

  @Override
  public boolean readsState() {
    return plain.readsState();
  }

  @Override
  public String toString() {
    return plain.toString();
  }

  private static final class CopiedConflict<S, E> implements Conflict<S, E> {
    private final Conflict<S, E> plain;
    private final ReplicatedEvent<E> event;
    private final IdentityHashMap<E, E> originals;
    private @Nullable S state;

    CopiedConflict(Conflict<S, E> plain, IdentityHashMap<E, E> originals) {
      this.plain = plain;
      this.event = Copies.ofEvent(plain.event());
      this.originals = originals;
      originals.put(event.payload(), plain.event().payload());
    }

    @Override
    public S state() {
      if (state == null) {
        state = Copies.of(plain.state());
      }
      return state;
    }

    @Override
    public ReplicatedEvent<E> event() {
      return event;
    }

    @Override
    public Rivals<E> among() {
      return new CopiedRivals<>(plain.among(), originals);
    }

    @Override
    public Rivals<E> among(Collection<String> keys) {
      return new CopiedRivals<>(plain.among(keys), originals);
    }
  }

  private record CopiedRivals<E>(Rivals<E> plain, IdentityHashMap<E, E> originals)
      implements Rivals<E> {
    @Override
    public Rivals<E> ofKind(String kind) {
      return new CopiedRivals<>(plain.ofKind(kind), originals);
    }

    @Override
    public boolean isEmpty() {
      return plain.isEmpty();
    }

    @Override
    public Optional<Rival<E>> earliest() {
      return plain.earliest().map(this::copy);
    }

    @Override
    public Optional<Rival<E>> latest() {
      return plain.latest().map(this::copy);
    }

    @Override
    public SortedSet<String> kinds() {
      return plain.kinds();
    }

    @Override
    public List<Rival<E>> list() {
      return Backports.listOf(plain.list().stream().map(this::copy));
    }

    private Rival<E> copy(Rival<E> it) {
      Rival<E> copy =
          new Rival<>(
              Copies.ofEvent(it.event()), Copies.ofDecision(it.decision()), it.sharedKeys());
      originals.put(copy.event().payload(), it.event().payload());
      copy.effect().ifPresent(effect -> originals.put(effect, it.effect().get()));
      return copy;
    }
  }
}
