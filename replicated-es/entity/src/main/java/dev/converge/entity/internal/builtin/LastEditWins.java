package dev.converge.entity.internal.builtin;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Rival;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.entity.internal.builtin.DocumentEvent.Dated;
import dev.converge.entity.internal.builtin.DocumentEvent.Edited;
import dev.converge.entity.internal.builtin.DocumentEvent.Update;
import dev.converge.node.entity.PathEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The resolver {@code last-edit-wins}: of concurrent changes to one path, the one that was made
 * later stands, whichever reached a node first. Costs O(rivals that changed the same fields).
 */
final class LastEditWins {
  private static final String RULE = "last-edit-wins: ";

  private final Conflict<Document.State, DocumentEvent> conflict;
  private final long madeAt;

  LastEditWins(Conflict<Document.State, DocumentEvent> conflict) {
    this.conflict = conflict;
    this.madeAt = madeAt(conflict.event());
  }

  /** Bounds the author's time by the node's, so that a clock that is ahead wins nothing. */
  private static long madeAt(ReplicatedEvent<DocumentEvent> event) {
    long admitted = event.originalTime().millis();
    return event.payload() instanceof Dated dated ? Math.min(dated.at(), admitted) : admitted;
  }

  Decision<DocumentEvent> decide() {
    if (!(DocumentRules.effect(conflict.event().payload()) instanceof Update update)) {
      List<Rival<DocumentEvent>> updates = later(DocumentRules.WRITE);
      return updates.isEmpty()
          ? Decision.apply(RULE + "deleted after all concurrent edits")
          : Decision.discard(RULE + "edited later by " + updates.get(0).dot());
    }
    List<Rival<DocumentEvent>> deletions = later(DocumentRules.DELETE);
    if (!deletions.isEmpty() && conflict.state().status() == Document.Status.DELETED) {
      return Decision.discard(RULE + "deleted later by " + deletions.get(0).dot());
    }
    List<PathEdit> kept = new ArrayList<>();
    List<String> lost = new ArrayList<>();
    for (PathEdit edit : update.edits()) {
      Optional<Rival<DocumentEvent>> winner =
          later(DocumentRules.FIELD + edit.field()).stream()
              .filter(rival -> beats(rival, edit))
              .findFirst();
      if (winner.isPresent()) {
        lost.add("'" + edit.dotted() + "' was edited later by " + winner.get().dot());
      } else {
        kept.add(edit);
      }
    }
    if (lost.isEmpty()) {
      return Decision.apply(RULE + "no later edit of the same fields");
    }
    String why = RULE + String.join("; ", lost);
    return kept.isEmpty()
        ? Decision.discard(why)
        : Decision.replace(new Edited(kept, update.creates()), why);
  }

  private List<Rival<DocumentEvent>> later(String kind) {
    return listOf(
        conflict.among().ofKind(kind).list().stream()
            .filter(rival -> rival.effect().isPresent() && isLater(rival.event())));
  }

  private boolean isLater(ReplicatedEvent<DocumentEvent> rival) {
    return madeAt(rival) == madeAt
        ? rival.originalTime().compareTo(conflict.event().originalTime()) > 0
        : madeAt(rival) > madeAt;
  }

  private boolean beats(Rival<DocumentEvent> rival, PathEdit edit) {
    return DocumentRules.effect(rival.effect().get()) instanceof Update update
        && update.edits().stream()
            .anyMatch(theirs -> collide(theirs, edit) && !isOverwritten(theirs));
  }

  /** Lets increments add up, and pushes and pulls of different elements pass each other. */
  static boolean collide(PathEdit a, PathEdit b) {
    return a.overlaps(b)
        && (a.assigns()
            || b.assigns()
            || (a.op() != PathEdit.Op.INCREMENT && PathEdits.isSameElement(a.value(), b.value())));
  }

  /** Finds a rival's value replaced by one that the author saw, and so may change at any clock. */
  private boolean isOverwritten(PathEdit theirs) {
    Document.Field field = conflict.state().fields().get(theirs.field());
    if (field == null) {
      return theirs.op() == PathEdit.Op.SET;
    }
    JsonNode present = PathEdits.find(Map.of(theirs.field(), field.value()), theirs.path());
    return theirs.assigns()
        && conflict.event().context().contains(field.dot())
        && !theirs.equals(PathEdit.assign(theirs.path(), present));
  }
}
