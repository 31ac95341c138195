package dev.converge.engine.conflict;

import static dev.converge.crdt.internal.Backports.listOf;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Several resolvers: the first that does not merely apply the event decides. */
final class InTurn<S, E> implements ConflictResolver<S, E> {
  private final List<Part<S, E>> parts = new ArrayList<>();

  InTurn(List<ConflictResolver<S, E>> resolvers) {
    requireAlike(resolvers);
    resolvers.forEach(resolver -> parts.add(new Part<>(parts.size(), resolver)));
  }

  /**
   * Checks that all resolvers agree on whether discarded events count, since one answer serves them
   * all.
   */
  static <S, E> void requireAlike(List<ConflictResolver<S, E>> resolvers) {
    if (resolvers.stream().map(ConflictResolver::seesDiscarded).distinct().count() != 1) {
      throw new IllegalArgumentException(
          "combined resolvers must not be empty and must agree on seesDiscarded(): " + resolvers);
    }
  }

  @Override
  public Set<String> conflictKeys(E event) {
    Set<String> keys = new HashSet<>();
    parts.forEach(part -> keys.addAll(part.resolver().conflictKeys(event)));
    return keys;
  }

  @Override
  public Decision<E> decide(Conflict<S, E> conflict) {
    List<String> reasons = new ArrayList<>();
    for (Part<S, E> part : parts) {
      Optional<Decision<E>> decision = part.decide(conflict);
      if (decision.isPresent()) {
        if (!(decision.get() instanceof Decision.Apply)) {
          return decision.get();
        }
        decision.get().why().ifPresent(reasons::add);
      }
    }
    return reasons.isEmpty() ? Decision.apply() : Decision.apply(String.join("; ", reasons));
  }

  @Override
  public boolean seesDiscarded() {
    return parts.get(0).resolver().seesDiscarded();
  }

  @Override
  public Set<String> kinds(E event) {
    Set<String> kinds = new HashSet<>();
    parts.forEach(part -> kinds.addAll(part.kinds(event)));
    return kinds;
  }

  @Override
  public boolean readsState() {
    return parts.stream().anyMatch(part -> part.resolver().readsState());
  }

  @Override
  public Optional<Resolution> resolution(E event) {
    return parts.stream()
        .map(part -> part.resolver().resolution(event))
        .filter(Optional::isPresent)
        .map(Optional::get)
        .findFirst();
  }

  @Override
  public String toString() {
    return listOf(parts.stream().map(Part::resolver)).toString();
  }
}
