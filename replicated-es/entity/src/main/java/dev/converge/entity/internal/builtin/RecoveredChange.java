package dev.converge.entity.internal.builtin;

import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Rival;
import dev.converge.engine.conflict.Rivals;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.entity.internal.builtin.DocumentEvent.Edited;
import dev.converge.entity.internal.builtin.DocumentEvent.Replaced;
import dev.converge.entity.internal.builtin.DocumentEvent.Update;
import dev.converge.entity.internal.builtin.DocumentEvent.Written;
import dev.converge.node.entity.PathEdit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Keeps a recovered change to a document from undoing newer ones, which may be final, under {@code
 * last-writer-wins} and {@code field-merge}.
 */
public final class RecoveredChange {
  private final Conflict<Document.State, DocumentEvent> conflict;
  private final ReplicatedEvent<DocumentEvent> event;

  RecoveredChange(Conflict<Document.State, DocumentEvent> conflict) {
    this.conflict = conflict;
    this.event = conflict.event();
  }

  /** Returns the reason that built-in types give when a recovered event yields to a newer one. */
  public static String superseded(Rival<?> newer) {
    return "recovered: superseded by the newer write " + newer.dot();
  }

  /** Returns the decision; empty if no newer change affects this one. */
  Optional<Decision<DocumentEvent>> decide(DocumentEvent change) {
    Rivals<DocumentEvent> writes = conflict.among().ofKind(DocumentRules.WRITE);
    if (!(change instanceof Update update)) {
      return discardedFor(writes.newerThan(event));
    }
    Optional<Rival<DocumentEvent>> winner =
        conflict.among().ofKind(DocumentRules.DELETE).newerThan(event);
    if (!winner.isPresent() && update instanceof Written) {
      // Concurrent creations are merged field by field.
      winner = writes.newerThan(event, other -> !(update.creates() && update(other).creates()));
    }
    if (winner.isPresent() || !writes.newerThan(event).isPresent()) {
      return discardedFor(winner);
    }
    List<PathEdit> edits = editsOf(update);
    List<PathEdit> kept = new ArrayList<>();
    for (PathEdit edit : edits) {
      Rivals<DocumentEvent> ofField = conflict.among().ofKind(DocumentRules.FIELD + edit.field());
      if (!ofField.newerThan(event, other -> replaces(update(other), edit)).isPresent()) {
        kept.add(
            edit.assigns() && ofField.newerThan(event).isPresent()
                ? withNewerEdits(edit, ofField)
                : edit);
      }
    }
    if (kept.equals(edits)) {
      return Optional.empty();
    }
    return Optional.of(
        kept.isEmpty()
            ? Decision.discard("recovered: newer writes have replaced all its values")
            : Decision.replace(
                new Edited(kept, update.creates()),
                "recovered: newer writes have changed some of its values"));
  }

  private static Optional<Decision<DocumentEvent>> discardedFor(
      Optional<Rival<DocumentEvent>> newer) {
    return newer.map(it -> Decision.discard(superseded(it)));
  }

  private static Update update(DocumentEvent write) {
    return (Update) Objects.requireNonNull(DocumentRules.effect(write));
  }

  /** Returns an update's edits, including the removals that a replacement implies. */
  private List<PathEdit> editsOf(Update update) {
    List<PathEdit> edits = new ArrayList<>(update.edits());
    if (update instanceof Replaced replaced) {
      conflict
          .state()
          .fields()
          .forEach((name, field) -> {
            if (!replaced.fields().containsKey(name) && event.context().contains(field.dot())) {
              edits.add(PathEdit.assign(List.of(name), null));
            }
          });
    }
    return edits;
  }

  /** Returns whether nothing would remain of an edit if the newer update were applied after it. */
  private static boolean replaces(Update newer, PathEdit edit) {
    return newer.edits().stream()
        .anyMatch(theirs ->
            LastEditWins.collide(theirs, edit)
                && (theirs.assigns()
                    ? theirs.path().size() <= edit.path().size()
                    : !edit.assigns()));
  }

  /** Applies the newer increments and nested edits to an assigned value, which would erase them. */
  private PathEdit withNewerEdits(PathEdit assignment, Rivals<DocumentEvent> ofField) {
    List<PathEdit> edits = new ArrayList<>(List.of(assignment));
    ofField.list().stream()
        .filter(rival -> rival.effect().isPresent())
        .map(Rival::event)
        .filter(other -> other.originalTime().compareTo(event.originalTime()) > 0)
        .sorted(Comparator.comparing(ReplicatedEvent::originalTime))
        .flatMap(other -> update(other.payload()).edits().stream())
        .filter(assignment::overlaps)
        .forEachOrdered(edits::add);
    return PathEdit.assign(
        assignment.path(), PathEdits.find(PathEdits.apply(Map.of(), edits), assignment.path()));
  }
}
