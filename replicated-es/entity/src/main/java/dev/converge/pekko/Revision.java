package dev.converge.pekko;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * An entity factory with its type's timers and what the type declares about changes to the entity's
 * code. It takes the place of the factory because {@link EntityType} is a released record and
 * cannot gain components.
 *
 * @param number 0 if the type declares no revision
 * @param migrations by the revision that each starts from
 */
record Revision<C, E, S>(
    Function<String, ReplicatedEntity<C, E, S>> factory,
    int number,
    Map<Integer, UnaryOperator<ObjectNode>> migrations,
    boolean keepsHistory,
    List<EntityTimer<C, S>> timers,
    Behavior<E, S> behavior)
    implements Function<String, ReplicatedEntity<C, E, S>> {

  static <C, E, S> Revision<C, E, S> of(Function<String, ReplicatedEntity<C, E, S>> factory) {
    return factory instanceof Revision<C, E, S> revision
        ? revision
        : new Revision<>(
            factory, 0, Collections.emptyMap(), false, Collections.emptyList(), Behavior.none());
  }

  @Override
  public ReplicatedEntity<C, E, S> apply(String id) {
    return factory.apply(id);
  }

  Revision<C, E, S> withNumber(int revision) {
    return new Revision<>(factory, revision, migrations, keepsHistory, timers, behavior);
  }

  Revision<C, E, S> withMigration(int from, UnaryOperator<ObjectNode> migration) {
    Map<Integer, UnaryOperator<ObjectNode>> more = new TreeMap<>(migrations);
    more.put(from, migration);
    return new Revision<>(
        factory, number, Collections.unmodifiableMap(more), keepsHistory, timers, behavior);
  }

  Revision<C, E, S> keepingHistory() {
    return new Revision<>(factory, number, migrations, true, timers, behavior);
  }

  Revision<C, E, S> withTimer(EntityTimer<C, S> timer) {
    List<EntityTimer<C, S>> more = new ArrayList<>(timers);
    more.add(timer);
    return new Revision<>(
        factory, number, migrations, keepsHistory, Collections.unmodifiableList(more), behavior);
  }

  Revision<C, E, S> withBehavior(Behavior<E, S> changed) {
    return new Revision<>(factory, number, migrations, keepsHistory, timers, changed);
  }
}
