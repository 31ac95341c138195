package dev.converge.pekko;

import dev.converge.engine.fold.EntityModel;
import dev.converge.pekko.TypeCodecs.CborStateCodec;
import dev.converge.pekko.codec.LoggedWarnings;
import dev.converge.pekko.types.WireException;
import dev.converge.pekko.value.GuardedModel;
import dev.converge.pekko.value.HandlerChecks;
import java.util.function.Consumer;

/**
 * A node's checks of an entity's code, for the test kits. They log their findings, and fail only
 * for a {@linkplain EntityType#strict strict} type. For the project's own modules.
 */
public final class KitChecks {
  private final Consumer<String> warnings = new LoggedWarnings();
  private final boolean isStrict;

  KitChecks(boolean isStrict) {
    this.isStrict = isStrict;
  }

  /** Creates the checks for a type, unless a node would refuse it. */
  public KitChecks(EntityType<?, ?, ?> type) {
    this(Revision.of(type.factory()).behavior().losses() == Revision.Losses.NONE);
    StorableTypes.check(type).forEach(warnings);
  }

  /** Returns a model that reports the alarms and warnings of a node. */
  public <S, E> EntityModel<S, E> model(EntityModel<S, E> model) {
    Consumer<String> fail =
        alarm -> {
          throw new AssertionError(alarm);
        };
    return GuardedModel.checking(model, new HandlerChecks(), isStrict ? fail : warnings, warnings);
  }

  /** Returns an event as handlers get it from the journal, unless a node would refuse it. */
  public <E> E readBack(EntityType<?, E, ?> type, E event) {
    return StoredEvents.readBack(type, event, type.events().encode(event), warnings);
  }

  /** Encodes a state, even one of which a node takes no snapshot, if its loss is tolerated. */
  public <S> byte[] snapshot(StateCodec<S> codec, S state) {
    try {
      return StoredStates.current(codec).encode(state);
    } catch (WireException loss) {
      if (isStrict || !(RevisedStates.plain(codec) instanceof CborStateCodec<S> cbor)) {
        throw loss;
      }
      byte[] bytes = cbor.encodeTolerantly(state);
      warnings.accept(String.valueOf(loss.getMessage()));
      return bytes;
    }
  }
}
