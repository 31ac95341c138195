package dev.converge.pekko;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * An entity factory with what its type declares about changes to the entity's code. It takes the
 * place of the factory because {@link EntityType} is a released record and cannot gain components.
 *
 * @param number 0 if the type declares no revision
 * @param migrations by the revision that each starts from
 */
record Revision<C, E, S>(
    Function<String, ReplicatedEntity<C, E, S>> factory,
    int number,
    Map<Integer, UnaryOperator<ObjectNode>> migrations,
    boolean keepsHistory)
    implements Function<String, ReplicatedEntity<C, E, S>> {

  static <C, E, S> Revision<C, E, S> of(Function<String, ReplicatedEntity<C, E, S>> factory) {
    return factory instanceof Revision<C, E, S> revision
        ? revision
        : new Revision<>(factory, 0, Collections.emptyMap(), false);
  }

  @Override
  public ReplicatedEntity<C, E, S> apply(String id) {
    return factory.apply(id);
  }

  Revision<C, E, S> withNumber(int revision) {
    return new Revision<>(factory, revision, migrations, keepsHistory);
  }

  Revision<C, E, S> withMigration(int from, UnaryOperator<ObjectNode> migration) {
    Map<Integer, UnaryOperator<ObjectNode>> more = new TreeMap<>(migrations);
    more.put(from, migration);
    return new Revision<>(factory, number, Collections.unmodifiableMap(more), keepsHistory);
  }

  Revision<C, E, S> keepingHistory() {
    return new Revision<>(factory, number, migrations, true);
  }
}
