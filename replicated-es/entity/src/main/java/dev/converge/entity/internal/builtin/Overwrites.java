package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.builtin.DocumentEvent.Replaced;
import dev.converge.entity.internal.builtin.DocumentEvent.Update;
import dev.converge.entity.internal.builtin.DocumentEvent.Written;
import dev.converge.node.entity.PathEdit;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows writes through the history of a document or a last-writer-wins value, and finds those
 * that an event has undone without having seen them. The fold cannot tell: it applies both events.
 * Used by one thread at a time.
 */
public final class Overwrites {
  /** Stands for the names of a whole document's fields, so that a removal can be undone. */
  private static final String NAMES = "\0names";

  /** Stands for the mark of a deletion, which every update removes. */
  private static final PathEdit DELETION = PathEdit.assign(List.of("\0deleted"), Json.object());

  /** What has become of a write. */
  public enum Fate {
    /** It is in the state, or gave way to an event that had seen it. */
    KEPT,
    /** It never had its full effect. */
    DROPPED,
    OVERWRITTEN,
    DELETED
  }

  /** The edits that can still be lost, by field. */
  private final Map<String, List<Followed>> open = new HashMap<>();

  /** The deletions since the last update. */
  private final List<Seen> deletions = new ArrayList<>();

  /** The event that counts, for each duplicate of a request. */
  private final Map<Dot, Dot> originals = new HashMap<>();

  private record Seen(Dot dot, CausalContext context) {}

  private static final class Followed {
    final PathEdit edit;

    final Dot write;

    Fate fate = Fate.KEPT;
    List<Dot> winners = List.of();

    Followed(PathEdit edit, Dot write) {
      this.edit = edit;
      this.write = write;
    }

    /** An author who has also seen a winner has not seen the value. */
    boolean wasSeenBy(Seen later) {
      return isIn(later.context())
          && (fate == Fate.KEPT || winners.stream().noneMatch(later.context()::contains));
    }

    boolean isIn(CausalContext context) {
      return context.contains(write);
    }
  }

  /** Returns whether this class knows what an event changes. */
  public static boolean follows(Object event) {
    return event instanceof DocumentEvent
        || (event instanceof ValueOperation it && it.type().startsWith("lww"));
  }

  /**
   * Takes the next event in the total order.
   *
   * @param isFollowed whether {@link #lost} is to report on it
   */
  public void add(Folded<?> event, boolean isFollowed) {
    Dot original = event.duplicateOf();
    if (original != null) {
      originals.put(event.dot(), original);
      return;
    }
    CausalContext context = event.event().context();
    for (Map.Entry<Dot, Dot> copy : originals.entrySet()) {
      context = context.contains(copy.getKey()) ? context.with(copy.getValue()) : context;
    }
    Object effect = event.effect().map(Overwrites::change).orElse(null);
    List<PathEdit> applied = edits(effect);
    Seen seen = new Seen(event.dot(), context);
    if (applied.contains(DELETION)) {
      deletions.add(seen);
    } else if (!applied.isEmpty()) {
      update(effect, applied, seen);
    }
    if (isFollowed) {
      Map<String, JsonNode> result = PathEdits.apply(Map.of(), applied);
      for (PathEdit edit : edits(change(event.event().payload()))) {
        Followed followed = new Followed(edit, event.dot());
        if (!applied.contains(edit) && !(effect instanceof Written && holds(result, edit))) {
          followed.fate = Fate.DROPPED;
          followed.winners = event.concurrentWith();
        }
        open.computeIfAbsent(edit.field(), field -> new ArrayList<>()).add(followed);
      }
    }
  }

  private void update(@Nullable Object effect, List<PathEdit> edits, Seen by) {
    boolean startsAfresh = deletions.stream().anyMatch(it -> by.context().contains(it.dot()));
    if (startsAfresh) {
      open.values().forEach(all -> all.removeIf(this::delete));
    }
    if (!deletions.isEmpty()) {
      PathEdit revival = PathEdit.assign(DELETION.path(), null);
      visit(DELETION.field(), it -> meet(it, revival, by));
      deletions.clear();
    }
    if (effect instanceof Written || effect instanceof Replaced) {
      for (String field : open.keySet()) {
        if (!field.equals(NAMES) && edits.stream().noneMatch(it -> it.field().equals(field))) {
          PathEdit removal = PathEdit.assign(List.of(field), null);
          visit(
              field,
              it -> (effect instanceof Written || it.isIn(by.context())) && meet(it, removal, by));
        }
      }
    }
    for (PathEdit edit : edits) {
      // A restored number includes the increments, which no value can show.
      visit(
          edit.field(),
          it ->
              (startsAfresh && it.fate == Fate.DELETED && isIncrement(it.edit))
                  || meet(it, edit, by));
    }
  }

  /** Visits the edits of a field, and forgets those for which the visitor returns true. */
  private void visit(String field, Predicate<Followed> isSuperseded) {
    List<Followed> all = open.get(field);
    if (all != null) {
      all.removeIf(isSuperseded);
    }
  }

  /** Lets the deletions take effect on an edit, and returns whether they have superseded it. */
  private boolean delete(Followed it) {
    if (deletions.isEmpty() || it.edit.equals(DELETION)) {
      return false;
    }
    boolean isSuperseded = deletions.stream().anyMatch(it::wasSeenBy);
    if (it.fate == Fate.KEPT) {
      it.fate = Fate.DELETED;
      it.winners = List.of(deletions.get(0).dot());
    }
    return isSuperseded;
  }

  /** Applies a later edit to a followed one, and returns whether it has superseded that. */
  private static boolean meet(Followed it, PathEdit later, Seen by) {
    if (!replaces(later, it.edit)) {
      return false;
    }
    if (it.wasSeenBy(by)) {
      return true;
    }
    if (holds(PathEdits.apply(Map.of(), List.of(it.edit, later)), it.edit)) {
      it.fate = later.path().size() <= it.edit.path().size() ? Fate.KEPT : it.fate;
    } else if (it.fate == Fate.KEPT) {
      it.fate = Fate.OVERWRITTEN;
      it.winners = List.of(by.dot());
    }
    return false;
  }

  /** Returns false for edits that merge, such as a new member of an object that was set. */
  private static boolean replaces(PathEdit later, PathEdit edit) {
    if (!later.overlaps(edit)) {
      return false;
    }
    if (!later.assigns()) {
      return !edit.assigns() && LastEditWins.collide(later, edit);
    }
    return later.path().size() <= edit.path().size()
        || edit.op() != PathEdit.Op.SET
        || PathEdits.find(PathEdits.apply(Map.of(), List.of(edit)), later.path()) != null;
  }

  private static boolean isIncrement(PathEdit edit) {
    return edit.op() == PathEdit.Op.INCREMENT;
  }

  private static boolean holds(Map<String, JsonNode> fields, PathEdit edit) {
    JsonNode value = fields.get(edit.field());
    JsonNode edited = PathEdits.edited(value, edit, 1);
    return !isIncrement(edit) && (value == null ? edited == null : value.equals(edited));
  }

  /**
   * Returns the fate of each write that is not {@link Fate#KEPT}, by its event. Call it once.
   *
   * @param state the entity's state after the last event
   */
  public Map<Dot, Fate> lost(Object state) {
    Map<String, JsonNode> present = new HashMap<>();
    boolean isDeleted = false;
    if (state instanceof Document.State document) {
      present.putAll(document.values());
      present.put(NAMES, names(present.keySet()));
      isDeleted = document.status() != Document.Status.LIVE;
    } else if (state instanceof Value.State value && value.type().startsWith("lww")) {
      value.keys().forEach(key -> present.put(key.asText(), value.at(key).get(0).value()));
    }
    Map<Dot, Fate> lost = new HashMap<>();
    for (List<Followed> all : open.values()) {
      for (Followed it : all) {
        boolean isPresent =
            it.edit.equals(DELETION) ? isDeleted : !isDeleted && holds(present, it.edit);
        if (!delete(it) && it.fate != Fate.KEPT && !isPresent) {
          lost.merge(it.write, it.fate, (a, b) -> Collections.max(List.of(a, b)));
        }
      }
    }
    return lost;
  }

  private static @Nullable Object change(Object event) {
    return event instanceof DocumentEvent it ? DocumentRules.effect(it) : event;
  }

  private static List<PathEdit> edits(@Nullable Object change) {
    if (change instanceof Update update) {
      List<PathEdit> edits = new ArrayList<>(update.edits());
      if (update instanceof Written whole && !whole.creates()) {
        edits.add(PathEdit.assign(List.of(NAMES), names(whole.fields().keySet())));
      }
      return List.copyOf(edits);
    }
    if (change instanceof ValueOperation it) {
      return List.of(PathEdit.assign(List.of(it.key().asText()), it.removes() ? null : it.value()));
    }
    return change == null ? List.of() : List.of(DELETION);
  }

  private static JsonNode names(Collection<String> fields) {
    return Json.tree(new TreeSet<>(fields));
  }
}
