package dev.converge.pekko;

import dev.converge.pekko.codec.Cbor;
import dev.converge.pekko.value.Copies;
import dev.converge.pekko.wire.WireException;
import java.util.function.Consumer;

/** Checks that storing an event keeps its information. For the project's own modules. */
public final class StoredEvents {
  private StoredEvents() {}

  /**
   * Returns {@code decoded} if it has all the information of {@code event}.
   *
   * @param warnings gets the loss of a type that {@linkplain EntityType#warnOnLossyEvents accepts}
   *     it
   * @throws WireException otherwise, with the class, the field and the remedy
   */
  public static <E> E verified(
      EntityType<?, E, ?> type, E event, E decoded, Consumer<String> warnings) {
    try {
      return exact(type, event, decoded);
    } catch (WireException loss) {
      if (!Revision.of(type.factory()).behavior().acceptsLoss()) {
        throw new WireException(
            loss.getMessage() + ". If no handler needs it, call warnOnLossyEvents() on the type",
            null);
      }
      warnings.accept(loss.getMessage() + ". It is stored because of warnOnLossyEvents()");
      return decoded;
    }
  }

  /** Works like {@link #verified}, but accepts no loss, because a handler has seen the original. */
  public static <E> E exact(EntityType<?, E, ?> type, E event, E decoded) {
    return Cbor.verified(
        type.events() instanceof MigratingCodec<E> it ? it.plain : type.events(), event, decoded);
  }

  /** Returns an event as handlers get it from the journal, unless a node would refuse it. */
  public static <E> E readBack(EntityType<?, E, ?> type, E event, byte[] bytes) {
    return verified(type, event, Copies.decoded(() -> type.events().decode(bytes)), loss -> {});
  }
}
