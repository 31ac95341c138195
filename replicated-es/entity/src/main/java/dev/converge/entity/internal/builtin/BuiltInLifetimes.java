package dev.converge.entity.internal.builtin;

import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.entity.internal.EntityLifetime;
import dev.converge.entity.internal.EntityLifetime.Stage;
import dev.converge.node.entity.Cart;
import dev.converge.node.entity.CartEvent;
import dev.converge.node.entity.PathEdit;
import dev.converge.pekko.CommandRefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The lifetimes of documents and carts. Pure. */
public final class BuiltInLifetimes {
  /** Leaves time to change the field of a restored document, which would otherwise expire again. */
  private static final Duration OVERDUE = Duration.ofMinutes(1);

  private BuiltInLifetimes() {}

  /**
   * Returns the lifetime of a document type.
   *
   * @param field has the time of expiry, which takes precedence over {@code idle}
   */
  public static EntityLifetime<Document.Command, Document.State> ofDocuments(
      Optional<Duration> idle, Optional<String> field, Optional<Duration> purge) {
    Stage<Document.Command, Document.State> expiry =
        new Stage<>(
            field.map(name -> "at '" + name + "'" + (idle.isPresent() ? " or " : "")).orElse("")
                + idle.map(time -> "after " + time).orElse(""),
            (state, last) -> {
              if (state.status() != Document.Status.LIVE) {
                return Optional.empty();
              }
              Instant named = field.isPresent() ? timeIn(state, field.get()) : null;
              return named == null ? idle.map(last::plus) : Optional.of(named);
            },
            new Document.Command.Expire(),
            field.isPresent() ? (due, recent) -> overdue(field.get(), due, recent) : null);
    return new EntityLifetime<>(
        idle.isPresent() || field.isPresent() ? expiry : null,
        purge.isPresent()
            ? Stage.after(
                purge.get(),
                state -> state.status() == Document.Status.DELETED && !state.isPurged(),
                new Document.Command.Purge())
            : null);
  }

  /** Throws for a value that cannot be read, so that the idle time does not delete its document. */
  private static @Nullable Instant timeIn(Document.State state, String name) {
    Document.Field field = state.fields().get(name);
    return DocumentExpiry.timeIn(name, field == null ? null : field.value());
  }

  /** Counts the minute from the write or restoration that first left a time that had passed. */
  private static Instant overdue(String field, Instant due, HistoryPage<?> recent) {
    Instant since = null;
    int setters = 0;
    boolean isFirst = recent.from() == 0;
    for (int i = recent.events().size() - 1; i >= 0; i--) {
      Folded<?> event = recent.events().get(i);
      DocumentEvent change =
          event.effect().map(it -> DocumentRules.effect((DocumentEvent) it)).orElse(null);
      PathEdit edit = change == null ? null : editOf(field, change);
      if (edit == null) {
        continue;
      }
      if (!due.equals(timeSetBy(edit))) {
        isFirst = true;
        break;
      }
      since = Instant.ofEpochMilli(event.event().time().millis());
      setters++;
    }
    // Writes that repeat the time throughout the page must not move the minute along with it.
    return since != null && !due.isAfter(since) && (isFirst || setters == 1)
        ? since.plus(OVERDUE)
        : due;
  }

  /** Returns an event's last change to a field; a deletion or a replacement may remove it. */
  private static @Nullable PathEdit editOf(String field, DocumentEvent change) {
    boolean isPartial =
        change instanceof DocumentEvent.Patched || change instanceof DocumentEvent.Edited;
    PathEdit last = isPartial ? null : PathEdit.assign(List.of(field), null);
    if (change instanceof DocumentEvent.Update update) {
      for (PathEdit edit : update.edits()) {
        last = edit.field().equals(field) ? edit : last;
      }
    }
    return last;
  }

  private static @Nullable Instant timeSetBy(PathEdit edit) {
    try {
      return edit.assignsField() ? DocumentExpiry.timeIn(edit.field(), edit.value()) : null;
    } catch (CommandRefusedException e) {
      return null;
    }
  }

  public static EntityLifetime<CartEvent, Cart.State> ofCarts(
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
