package dev.converge.entity.internal.builtin;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.conflict.Rival;
import dev.converge.entity.internal.builtin.DocumentEvent.Dated;
import dev.converge.entity.internal.builtin.DocumentEvent.Decided;
import dev.converge.entity.internal.builtin.DocumentEvent.Edited;
import dev.converge.entity.internal.builtin.DocumentEvent.Update;
import dev.converge.entity.internal.builtin.DocumentEvent.Write;
import dev.converge.entity.internal.builtin.DocumentEvent.Written;
import dev.converge.entity.internal.builtin.DocumentPolicy.OnCreateCreate;
import dev.converge.entity.internal.builtin.DocumentPolicy.OnDeleteUpdate;
import dev.converge.entity.internal.builtin.DocumentPolicy.Resolver;
import dev.converge.node.entity.PathEdit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The resolver for concurrent writes to one document, by the policy that each event names: first
 * deletes against updates, then creations against each other, then writes by the resolver. Nothing
 * here depends on the present configuration, so a change to it leaves final decisions as they are.
 */
final class DocumentRules implements ConflictResolver<Document.State, DocumentEvent> {
  private static final Set<String> WHOLE = Set.of("document");
  static final String DELETE = "delete";
  static final String WRITE = "write";
  private static final String EXPIRY = "expiry";
  private static final String CREATE = "create";
  static final String FIELD = "field ";

  /** The policy of events that name none. */
  private final DocumentPolicy first;

  DocumentRules(DocumentPolicy first) {
    this.first = first;
  }

  @Override
  public Set<String> conflictKeys(DocumentEvent event) {
    return effect(event) == null ? Set.of() : WHOLE;
  }

  /**
   * Returns the update or the deletion in an event; null for a purge, and for a decision that
   * changes nothing.
   */
  static @Nullable DocumentEvent effect(DocumentEvent event) {
    if (event instanceof DocumentEvent.Purged) {
      return null;
    }
    DocumentEvent change = event instanceof Decided decided ? decided.outcome() : event;
    return change instanceof Dated dated ? dated.change() : change;
  }

  private static Collection<String> fields(Update update) {
    return update instanceof Write write
        ? write.fields().keySet()
        : listOf(update.edits().stream().map(PathEdit::field).distinct());
  }

  /**
   * Returns an event's kinds: expiries, deletions, writes, creations among these, and the fields
   * that a write sets.
   */
  @Override
  public Set<String> kinds(DocumentEvent event) {
    if (!(effect(event) instanceof Update write)) {
      return Set.of(event instanceof DocumentEvent.Expired ? EXPIRY : DELETE);
    }
    List<String> kinds = new ArrayList<>();
    kinds.add(WRITE);
    if (write.creates()) {
      kinds.add(CREATE);
    }
    // Any later event may have a resolver that compares fields.
    for (String field : fields(write)) {
      kinds.add(FIELD.concat(field));
    }
    // Immutable, so that the fold does not copy it.
    return Set.of(kinds.toArray(new String[0]));
  }

  @Override
  public Optional<Resolution> resolution(DocumentEvent event) {
    return event instanceof Decided decided
        ? Optional.of(Decisions.resolution(decided.conflict(), decided.sides()))
        : Optional.empty();
  }

  @Override
  public Decision<DocumentEvent> decide(Conflict<Document.State, DocumentEvent> conflict) {
    boolean isExpiry = conflict.event().payload() instanceof DocumentEvent.Expired;
    if (isExpiry || !conflict.among().ofKind(EXPIRY).isEmpty()) {
      Optional<Rival<DocumentEvent>> write = conflict.among().ofKind(WRITE).latest();
      if (isExpiry) {
        return write.isPresent()
            ? Decision.discard("the expiry had not seen " + write.get().dot())
            : Decision.apply("deleted more than once");
      }
      if (!write.isPresent() && conflict.among().ofKind(DELETE).isEmpty()) {
        return Decision.apply("not seen by the expiry " + conflict.latestRival().dot());
      }
    }
    Integer named = conflict.event().fields().settings();
    DocumentPolicy policy = named == null ? first : DocumentPolicy.of(named);
    if (policy.resolver() == Resolver.MANUAL) {
      return Decision.escalateAndHold(
          "written without having seen "
              + conflict.latestRival().dot()
              + "; a person decides which one stands");
    }
    DocumentEvent payload = conflict.event().payload();
    DocumentEvent change = payload instanceof Dated dated ? dated.change() : payload;
    if (policy.resolver() == Resolver.LAST_EDIT_WINS
        && !isSecondCreation(policy, change, conflict)) {
      return new LastEditWins(conflict).decide();
    }
    Decision<DocumentEvent> decision =
        change instanceof Update write
            ? decideWrite(policy, write, conflict)
            : decideDelete(policy, conflict.among().ofKind(WRITE).latest());
    return conflict.event().isRecovered() && !(decision instanceof Decision.Discard)
        ? new RecoveredChange(conflict).decide(change).orElse(decision)
        : decision;
  }

  private static boolean isSecondCreation(
      DocumentPolicy policy,
      DocumentEvent change,
      Conflict<Document.State, DocumentEvent> conflict) {
    return policy.onCreateCreate() == OnCreateCreate.FIRST_WINS
        && change instanceof Update update
        && update.creates()
        && !conflict.among().ofKind(CREATE).isEmpty();
  }

  private static Decision<DocumentEvent> decideDelete(
      DocumentPolicy policy, Optional<Rival<DocumentEvent>> update) {
    if (!update.isPresent()) {
      return Decision.apply("deleted more than once");
    }
    return policy.onDeleteUpdate() == OnDeleteUpdate.UPDATE_WINS
        ? Decision.discard("update-wins: " + update.get().dot() + " had not seen the deletion")
        : Decision.apply("delete-wins over " + update.get().dot());
  }

  private static Decision<DocumentEvent> decideWrite(
      DocumentPolicy policy, Update write, Conflict<Document.State, DocumentEvent> conflict) {
    Optional<Rival<DocumentEvent>> delete = conflict.among().ofKind(DELETE).latest();
    if (delete.isPresent() && policy.onDeleteUpdate() == OnDeleteUpdate.DELETE_WINS) {
      return Decision.discard("delete-wins: deleted at the same time by " + delete.get().dot());
    }
    if (write.creates()) {
      Optional<Rival<DocumentEvent>> creation = conflict.among().ofKind(CREATE).earliest();
      if (creation.isPresent() && policy.onCreateCreate() == OnCreateCreate.FIRST_WINS) {
        return Decision.discard("first-wins: " + creation.get().dot() + " created it before");
      }
      if (creation.isPresent() && write instanceof Written written) {
        Map<String, JsonNode> both = conflict.state().values();
        both.putAll(written.fields());
        return Decision.replace(
            new Written(both, true), "merge: created at the same time by " + creation.get().dot());
      }
    }
    Optional<Rival<DocumentEvent>> other = conflict.among().ofKind(WRITE).latest();
    if (!other.isPresent()) {
      return Decision.apply("update-wins over the deletion " + conflict.latestRival().dot());
    }
    return Decision.apply(
        write instanceof Written
            ? "last-writer-wins: the later version stands over " + other.get().dot()
            : fieldByField(write, conflict, other.get()));
  }

  private static String fieldByField(
      Update write, Conflict<Document.State, DocumentEvent> conflict, Rival<DocumentEvent> latest) {
    List<String> overlaps = new ArrayList<>();
    for (String field : fields(write)) {
      conflict
          .among()
          .ofKind(FIELD + field)
          .latest()
          .ifPresent(same ->
              overlaps.add(
                  write instanceof Edited
                      ? "'" + field + "' is edited on top of " + same.dot()
                      : "the later value of '" + field + "' stands over " + same.dot()));
    }
    return "field-merge: "
        + (overlaps.isEmpty() ? "other fields than " + latest.dot() : String.join("; ", overlaps));
  }
}
