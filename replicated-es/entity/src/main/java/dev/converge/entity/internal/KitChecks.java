package dev.converge.entity.internal;

import dev.converge.engine.fold.EntityModel;
import dev.converge.entity.internal.codec.LoggedWarnings;
import dev.converge.entity.internal.value.GuardedModel;
import dev.converge.entity.internal.value.HandlerChecks;
import dev.converge.pekko.EntityType;
import java.util.function.Consumer;

/**
 * A node's checks of an entity's code, for the test kits. They fail where a node would raise an
 * alarm, and log its warnings. For the project's own modules.
 */
public final class KitChecks {
  private final Consumer<String> warnings = new LoggedWarnings();

  public KitChecks() {}

  /** Creates the checks for a type, unless a node would refuse it. */
  public KitChecks(EntityType<?, ?, ?> type) {
    StorableTypes.check(type).forEach(warnings);
  }

  /** Returns a model that reports the alarms and warnings of a node. */
  public <S, E> EntityModel<S, E> model(EntityModel<S, E> model) {
    Consumer<String> fail =
        alarm -> {
          throw new AssertionError(alarm);
        };
    return GuardedModel.checking(model, new HandlerChecks(), fail, warnings);
  }

  /** Returns an event as handlers get it from the journal, unless a node would refuse it. */
  public <E> E readBack(EntityType<?, E, ?> type, E event) {
    return StoredEvents.readBack(type, event, type.events().encode(event), warnings);
  }
}
