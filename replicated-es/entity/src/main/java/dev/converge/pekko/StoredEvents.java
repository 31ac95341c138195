package dev.converge.pekko;

import dev.converge.pekko.codec.Cbor;
import dev.converge.pekko.types.WireException;
import dev.converge.pekko.value.Copies;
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
    Cbor.Loss loss = loss(type, event, decoded);
    if (loss == null) {
      return decoded;
    }
    Revision.Losses accepted = Revision.of(type.factory()).behavior().losses();
    if (accepted == Revision.Losses.ALL) {
      warnings.accept(loss.message() + ". It is stored because of warnOnLossyEvents()");
    } else if (accepted == Revision.Losses.NONE) {
      throw new WireException(
          loss.message() + (loss.isTolerated() ? ". It is refused because of strict()" : ""), null);
    } else if (loss.isTolerated()) {
      warnings.accept(
          loss.message() + ". Handlers get it as it is stored; a strict() type would refuse it");
    } else {
      throw new WireException(
          loss.message() + ". If no handler needs it, call warnOnLossyEvents() on the type", null);
    }
    return decoded;
  }

  /** Works like {@link #verified}, but accepts no loss, because a handler has seen the original. */
  public static <E> E exact(EntityType<?, E, ?> type, E event, E decoded) {
    Cbor.Loss loss = loss(type, event, decoded);
    if (loss != null) {
      throw new WireException(loss.message(), null);
    }
    return decoded;
  }

  /** Returns an event as handlers get it from the journal; see {@link #verified}. */
  public static <E> E readBack(
      EntityType<?, E, ?> type, E event, byte[] bytes, Consumer<String> warnings) {
    return verified(type, event, Copies.decoded(() -> type.events().decode(bytes)), warnings);
  }

  private static <E> Cbor.@Nullable Loss loss(EntityType<?, E, ?> type, E event, E decoded) {
    return Cbor.loss(
        type.events() instanceof MigratingCodec<E> it ? it.plain : type.events(), event, decoded);
  }
}
