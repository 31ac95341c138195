package dev.converge.node.entity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.pekko.EntityLifetime;
import dev.converge.pekko.EntityLifetime.Stage;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The lifetimes of documents and carts. Pure. */
final class BuiltInLifetimes {
  /** Leaves time to change the field of a restored document, which would otherwise expire again. */
  private static final Duration OVERDUE = Duration.ofMinutes(1);

  private BuiltInLifetimes() {}

  /**
   * Returns the lifetime of a document type.
   *
   * @param field has the time of expiry, which takes precedence over {@code idle}
   */
  static EntityLifetime<Document.Command, Document.State> ofDocuments(
      Optional<Duration> idle, Optional<String> field, Optional<Duration> purge) {
    Stage<Document.Command, Document.State> expiry =
        new Stage<>(
            field.map(name -> "at '" + name + "'" + (idle.isPresent() ? " or " : "")).orElse("")
                + idle.map(time -> "after " + time).orElse(""),
            (state, last) -> {
              if (state.status() != Document.Status.LIVE) {
                return Optional.empty();
              }
              Instant named = timeIn(field.isPresent() ? state.fields().get(field.get()) : null);
              if (named == null) {
                return idle.map(last::plus);
              }
              return Optional.of(named.isAfter(last) ? named : last.plus(OVERDUE));
            },
            new Document.Command.Expire());
    return new EntityLifetime<>(
        idle.isPresent() || field.isPresent() ? expiry : null,
        purge.isPresent()
            ? Stage.after(
                purge.get(),
                state -> state.status() == Document.Status.DELETED && !state.isPurged(),
                new Document.Command.Purge())
            : null);
  }

  /** Accepts no numbers: seconds that were taken for milliseconds would delete the document. */
  private static @Nullable Instant timeIn(Document.@Nullable Field field) {
    JsonNode value = field == null ? null : field.value();
    try {
      return value != null && value.isTextual()
          ? OffsetDateTime.parse(value.textValue()).toInstant()
          : null;
    } catch (DateTimeException e) {
      return null;
    }
  }

  static EntityLifetime<CartEvent, Cart.State> ofCarts(
      Optional<Duration> idle, Optional<Duration> purge) {
    return new EntityLifetime<>(
        idle.isPresent()
            ? Stage.after(
                idle.get(), cart -> !cart.isExpired() && !cart.isEmpty(), new CartEvent.Expired())
            : null,
        purge.isPresent()
            ? Stage.after(
                purge.get(), cart -> cart.isExpired() && !cart.isEmpty(), new CartEvent.Purged())
            : null);
  }
}
