package dev.converge.entity.internal;

import dev.converge.entity.internal.codec.Cbor;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.EntityType;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks that storing an event keeps its information. For the project's own modules. */
public final class StoredEvents {
  private StoredEvents() {}

  /**
   * Returns {@code decoded} if it has all the information of {@code event}, or if the type accepts
   * the loss.
   *
   * @param warnings gets an accepted loss
   * @throws WireException otherwise, with the class, the field and the remedy
   */
  public static <E> E verified(
      EntityType<?, E, ?> type, E event, E decoded, Consumer<String> warnings) {
    String loss = loss(type, event, decoded);
    if (loss != null && type.options().acceptsLosses()) {
      warnings.accept(loss + ". It is stored because of warnOnLossyEvents()");
    } else if (loss != null) {
      throw new WireException(
          loss + ". If no handler needs it, call warnOnLossyEvents() on the type", null);
    }
    return decoded;
  }

  /** Works like {@link #verified}, but accepts no loss, because a handler has seen the original. */
  public static <E> E exact(EntityType<?, E, ?> type, E event, E decoded) {
    String loss = loss(type, event, decoded);
    if (loss != null) {
      throw new WireException(loss, null);
    }
    return decoded;
  }

  /** Returns an event as handlers get it from the journal; see {@link #verified}. */
  public static <E> E readBack(
      EntityType<?, E, ?> type, E event, byte[] bytes, Consumer<String> warnings) {
    return verified(type, event, Copies.decoded(() -> type.events().decode(bytes)), warnings);
  }

  private static <E> @Nullable String loss(EntityType<?, E, ?> type, E event, E decoded) {
    return Cbor.loss(
        type.events() instanceof MigratingCodec<E> it ? it.plain : type.events(), event, decoded);
  }
}
