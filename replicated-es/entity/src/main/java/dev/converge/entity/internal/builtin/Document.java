package dev.converge.entity.internal.builtin;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.builtin.DocumentEvent.Dated;
import dev.converge.entity.internal.builtin.DocumentEvent.Decided;
import dev.converge.entity.internal.builtin.DocumentEvent.Deleted;
import dev.converge.entity.internal.builtin.DocumentEvent.Edited;
import dev.converge.entity.internal.builtin.DocumentEvent.Expired;
import dev.converge.entity.internal.builtin.DocumentEvent.Patched;
import dev.converge.entity.internal.builtin.DocumentEvent.Purged;
import dev.converge.entity.internal.builtin.DocumentEvent.Replaced;
import dev.converge.entity.internal.builtin.DocumentEvent.Update;
import dev.converge.entity.internal.builtin.DocumentEvent.Write;
import dev.converge.entity.internal.builtin.DocumentEvent.Written;
import dev.converge.entity.internal.builtin.DocumentPolicy.OnCreateCreate;
import dev.converge.entity.internal.builtin.DocumentPolicy.OnDeleteUpdate;
import dev.converge.entity.internal.builtin.DocumentPolicy.Resolver;
import dev.converge.entity.internal.types.BuiltInEntity;
import dev.converge.entity.internal.types.ConfiguredEntity;
import dev.converge.entity.internal.types.DiscardingEntity;
import dev.converge.node.entity.PathEdit;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A document of named fields. Who wins is up to {@link DocumentRules}; this folds what they let
 * through.
 *
 * <p>A deletion is a mark: the fields stay remembered behind it, so that a concurrent update can
 * bring the document back whole where updates win, or where a person chooses it.
 *
 * <p>Where a person decides, the side that is chosen is written once more, on top of what there is:
 * fields that only other sides have set stay as they are. A write that nobody had seen who decided
 * waits for a person again if it is later than the decision in the total order; if it is earlier,
 * the decision stands over it, field by field.
 */
public final class Document
    extends ReplicatedEntity<Document.Command, DocumentEvent, Document.State>
    implements ConfiguredEntity, DiscardingEntity, BuiltInEntity {
  /** The largest document, in characters, that a command may produce. */
  public static final int MAX_CHARACTERS = 1 << 20;

  private static final String EXISTS =
      NotLoaded.reason("the document already exists", "document", "change it");

  private static final SortedTree.Measure<Field> AT_MOST =
      (name, field) -> name.length() + maxCharacters(field.value());
  private static final SortedTree.Measure<Field> CHARACTERS =
      (name, field) -> (long) name.length() + field.value().toString().length();

  private final DocumentPolicy policy;
  private final DocumentPolicy first;
  private final DocumentExpiry expiry;

  /** A client's command. */
  public sealed interface Command {
    /**
     * Set these fields, remove those whose value is null, leave the others.
     *
     * @param fields at least one
     */
    record Patch(Map<String, JsonNode> fields) implements Command {}

    /**
     * Let the document have just these fields.
     *
     * @param fields maybe none
     */
    record Replace(Map<String, JsonNode> fields) implements Command {}

    /**
     * Change values by path.
     *
     * @param edits at least one
     */
    record Edit(List<PathEdit> edits) implements Command {}

    /**
     * A command that was given earlier, on a device.
     *
     * @param millis since 1970
     * @param command any other command
     */
    record MadeAt(long millis, Command command) implements Command {}

    /** Delete the document. */
    record Delete() implements Command {}

    /** Bring a deleted document back with its last fields. */
    record Restore() implements Command {}

    /** Delete the document unless a concurrent write keeps it. Only nodes give this command. */
    record Expire() implements Command {}

    /** Drop the fields of a deleted document. Only nodes give this command. */
    record Purge() implements Command {}

    /**
     * A patch that waits for a person's decision if it conflicts, whatever the type's resolver.
     * Only nodes give this command.
     *
     * @param fields as in {@link Patch}
     */
    record Propose(Map<String, JsonNode> fields) implements Command {}

    /** Returns the command without its time. */
    default Command undated() {
      return this instanceof MadeAt made ? made.command() : this;
    }
  }

  /** The existence of a document. */
  public enum Status {
    /** The document never existed. */
    ABSENT,
    /** The document exists. */
    LIVE,
    /** The document was deleted. */
    DELETED
  }

  /**
   * A field's value and the event that set it.
   *
   * @param value the value
   * @param dot the event
   */
  public record Field(JsonNode value, Dot dot) {}

  /**
   * A document.
   *
   * @param status whether there is one
   * @param fields its fields; of a deleted one those it had
   * @param deletions the events that deleted it; empty unless it is deleted and not purged
   */
  public record State(Status status, SortedMap<String, Field> fields, SortedSet<Dot> deletions) {
    static final State ABSENT =
        new State(Status.ABSENT, Collections.emptySortedMap(), Collections.emptySortedSet());

    private static final State PURGED =
        new State(Status.DELETED, Collections.emptySortedMap(), Collections.emptySortedSet());

    /** Copies the fields, unless they are those of another state. */
    public State {
      fields = SortedTree.of(fields);
    }

    /** Returns whether the document is deleted, and its fields are gone. */
    public boolean isPurged() {
      return status == Status.DELETED && deletions.isEmpty() && fields.isEmpty();
    }

    /** Returns the fields that can be seen. */
    SortedTree<Field> visible() {
      return status == Status.LIVE ? SortedTree.of(fields) : SortedTree.empty();
    }

    /** Returns whether the same values can be seen in both, without visiting shared fields. */
    public boolean hasSameValues(State other) {
      Set<String> names = visible().unsharedKeys(other.visible());
      return valuesOf(names).equals(other.valuesOf(names));
    }

    private Map<String, JsonNode> valuesOf(Collection<String> names) {
      Map<String, JsonNode> values = new TreeMap<>();
      for (String name : names) {
        Field field = visible().get(name);
        if (field != null) {
          values.put(name, field.value());
        }
      }
      return values;
    }

    /** Returns the values of the fields that can be seen, sorted by name. */
    public Map<String, JsonNode> values() {
      Map<String, JsonNode> values = new TreeMap<>();
      if (status == Status.LIVE) {
        fields.forEach((name, field) -> values.put(name, field.value()));
      }
      return values;
    }
  }

  /** Creates a document under these rules. */
  public Document(DocumentPolicy policy) {
    this(policy, policy, DocumentExpiry.NONE);
  }

  /** Creates a document whose events without settings of their own are judged by {@code first}. */
  Document(DocumentPolicy policy, DocumentPolicy first, DocumentExpiry expiry) {
    this.expiry = expiry;
    this.policy = policy;
    this.first = first;
  }

  @Override
  public int settings() {
    return policy.code();
  }

  @Override
  public int settings(Object command) {
    return command instanceof Command.Propose
        ? new DocumentPolicy(Resolver.MANUAL, policy.onDeleteUpdate(), policy.onCreateCreate())
            .code()
        : settings();
  }

  @Override
  public boolean actsOnPresent(Object state, Object command, Supplier<Optional<?>> continued) {
    if (!(command instanceof Command given)) {
      return false;
    }
    Status status = ((State) state).status();
    if (status == Status.DELETED) {
      // Whether a replacement was meant to create or to overwrite, the result is the same.
      return given.undated() instanceof Command.Restore
          || (given.undated() instanceof Command.Replace && (deletionsStand() || firstWins()));
    }
    // The writes that follow such a command must not lose to the deletion that it has undone.
    return deletionsStand()
        && continued.get().filter(own -> ((State) own).status() == Status.LIVE).isPresent();
  }

  @Override
  public State emptyState() {
    return State.ABSENT;
  }

  @Override
  public Effect<DocumentEvent> onCommand(State state, Command command) {
    return onCommand(state, command, () -> state);
  }

  /** Decides a command against the document as its author saw it. */
  @Override
  public Effect<DocumentEvent> onCommand(
      State state, Command command, CommandAuthor<State> author) {
    if (command instanceof Command.MadeAt made) {
      Effect<DocumentEvent> effect = onCommand(state, made.command(), author);
      return effect instanceof Effect.Persist<DocumentEvent> persist
              && policy.resolver() == Resolver.LAST_EDIT_WINS
          ? Effect.persist(new Dated(made.millis(), persist.events().get(0)))
          : effect;
    }
    if (command instanceof Command.Propose proposal) {
      return Effect.persist(new Patched(proposal.fields(), false));
    }
    if (command instanceof Command.Expire) {
      return state.status() == Status.LIVE ? Effect.persist(new Expired()) : Effect.none();
    }
    if (command instanceof Command.Purge) {
      return state.deletions().isEmpty() ? Effect.none() : Effect.persist(new Purged());
    }
    if (command instanceof Command.Restore) {
      return restore(state, author);
    }
    policy.sealed().check(command);
    State seen = author.state();
    boolean isUnseen = seen.status() == Status.ABSENT && state.status() != Status.ABSENT;
    if (command instanceof Command.Delete) {
      return delete(state, seen, isUnseen);
    }
    if (isUnseen && state.status() == Status.DELETED && (deletionsStand() || firstWins())) {
      return NotLoaded.refusal("the document was deleted", "document", "recreate it");
    }
    // After deleting a document without loading it, the author still has not seen its creation.
    boolean hasDeletedUnseen =
        !author.hasLoaded()
            && seen.status() == Status.DELETED
            && seen.fields().isEmpty()
            && !state.fields().isEmpty();
    if ((isUnseen || hasDeletedUnseen) && firstWins()) {
      return Effect.refuse(RefusalCodes.NOT_LOADED, EXISTS);
    }
    // An author who has not loaded the document means the fields that are here.
    boolean isBlind = state.status() == Status.LIVE && (isUnseen || !author.hasLoaded());
    if (command instanceof Command.Replace replace) {
      expiry.check(replace.fields());
      return replace(state, seen, replace.fields(), isBlind);
    }
    // A change by an author who has seen the expiry would start a document with only its fields.
    if (expiry.hasRemoved(state) && expiry.hasRemoved(seen) && !state.isPurged()) {
      return Effect.refuse(
          "expired",
          "the document has expired or was deleted; restore it before you change fields, or replace it");
    }
    State base = isBlind ? state : seen;
    boolean creates = seen.status() != Status.LIVE;
    boolean isWhole = policy.resolver() == Resolver.LAST_WRITER_WINS;
    State changing = isWhole ? base : state;
    Set<String> names = namesIn(command);
    Map<String, JsonNode> changed = changing.valuesOf(names);
    if (command instanceof Command.Edit edit) {
      PathEdits.check(base.valuesOf(names), edit.edits());
      changed = PathEdits.apply(changed, edit.edits());
    } else {
      patch(changed, ((Command.Patch) command).fields());
    }
    expiry.check(changed);
    requireRoom(changing.visible(), names, changed);
    if (isWhole) {
      SortedTree<JsonNode> whole = SortedTree.of(base.visible(), Field::value);
      for (String name : names) {
        whole = whole.with(name, changed.get(name));
      }
      // Creations are merged, which would bring back a field that this write removes.
      boolean removes = isBlind && !whole.keySet().containsAll(state.fields().keySet());
      return Effect.persist(new Written(whole, creates && !removes));
    }
    return Effect.persist(
        command instanceof Command.Edit edit
            ? edited(base, names, edit.edits(), creates)
            : new Patched(((Command.Patch) command).fields(), creates));
  }

  private Effect<DocumentEvent> restore(State state, CommandAuthor<State> author) {
    if (state.isPurged()) {
      return Effect.refuse(
          "purged", "the document was purged, so its fields cannot be restored; create it again");
    }
    if (state.status() == Status.DELETED && author.state().status() == Status.DELETED) {
      return replace(
          state, state, new State(Status.LIVE, state.fields(), state.deletions()).values(), false);
    }
    // Someone else has restored it. The author's next whole write must build on these fields.
    return state.status() == Status.LIVE
            && policy.resolver() == Resolver.LAST_WRITER_WINS
            && author.state().status() == Status.DELETED
        ? Effect.persist(new Written(state.values(), false))
        : Effect.none();
  }

  private static Set<String> namesIn(Command command) {
    return command instanceof Command.Edit edit
        ? edit.edits().stream()
            .map(PathEdit::field)
            .collect(Collectors.toCollection(LinkedHashSet::new))
        : ((Command.Patch) command).fields().keySet();
  }

  private Effect<DocumentEvent> delete(State state, State seen, boolean isUnseen) {
    // An author who had not loaded the document saw none, and means the one that is here.
    if (isUnseen && state.status() == Status.LIVE) {
      return ordersByArrival() && !deletionsStand()
          ? Effect.refuse(RefusalCodes.NOT_LOADED, EXISTS)
          : Effect.persist(new Deleted());
    }
    return seen.status() == Status.LIVE ? Effect.persist(new Deleted()) : Effect.none();
  }

  private static void patch(Map<String, JsonNode> values, Map<String, JsonNode> fields) {
    fields.forEach((name, value) -> {
      if (value.isNull()) {
        values.remove(name);
      } else {
        values.put(name, value);
      }
    });
  }

  private Effect<DocumentEvent> replace(
      State state, State seen, Map<String, JsonNode> fields, boolean isBlind) {
    requireRoom(SortedTree.empty(), Set.of(), fields);
    boolean creates = seen.status() != Status.LIVE;
    if (policy.resolver() == Resolver.LAST_WRITER_WINS) {
      return Effect.persist(new Written(fields, creates));
    }
    Set<String> names = new TreeSet<>(seen.values().keySet());
    names.addAll(fields.keySet());
    if (isBlind
        && policy.resolver() != Resolver.MANUAL
        && !names.containsAll(state.fields().keySet())) {
      // Unseen fields remain. Only for a Written does the resolver tell the author of that merge.
      if (policy.resolver() == Resolver.LAST_EDIT_WINS || seen.status() != Status.ABSENT) {
        return Effect.refuse(RefusalCodes.NOT_LOADED, EXISTS);
      }
      Map<String, JsonNode> both = state.values();
      both.putAll(fields);
      return Effect.persist(new Written(both, true));
    }
    // Under last-edit-wins removals are named, as each may lose against a later edit, or win.
    return Effect.persist(
        policy.resolver() == Resolver.LAST_EDIT_WINS
            ? assigned(names, fields, creates)
            : new Replaced(fields, creates));
  }

  /** Returns whether neither a person nor the time of an edit decides conflicts. */
  private boolean ordersByArrival() {
    return policy.resolver() == Resolver.FIELD_MERGE
        || policy.resolver() == Resolver.LAST_WRITER_WINS;
  }

  /** Returns whether every write that has not seen a deletion is discarded. */
  private boolean deletionsStand() {
    return policy.onDeleteUpdate() == OnDeleteUpdate.DELETE_WINS && ordersByArrival();
  }

  /** Returns whether every write that has not seen the creation is discarded. */
  private boolean firstWins() {
    return policy.onCreateCreate() == OnCreateCreate.FIRST_WINS
        && policy.resolver() != Resolver.MANUAL;
  }

  @Override
  public @Nullable String unloadedRefusal(Object event, boolean isFirst) {
    // A later update may have lost to the deletion of a document that its author created.
    boolean creates = event instanceof Update update && update.creates();
    return ordersByArrival() && (isFirst || creates) ? EXISTS : null;
  }

  private DocumentEvent edited(
      State base, Set<String> names, List<PathEdit> edits, boolean creates) {
    // A side that a person chooses is written once more, which must not repeat an increment.
    return policy.resolver() == Resolver.MANUAL
        ? assigned(names, PathEdits.apply(base.valuesOf(names), edits), creates)
        : new Edited(edits, creates);
  }

  private static Edited assigned(
      Collection<String> names, Map<String, JsonNode> values, boolean creates) {
    return new Edited(
        listOf(names.stream().map(name -> PathEdit.assign(List.of(name), values.get(name)))),
        creates);
  }

  /** Checks the size limit; concurrent writes to different fields may still exceed it together. */
  private static void requireRoom(
      SortedTree<Field> old, Set<String> replaced, Map<String, JsonNode> values) {
    long atMost = old.sum(AT_MOST);
    for (Map.Entry<String, JsonNode> field : values.entrySet()) {
      atMost += field.getKey().length() + maxCharacters(field.getValue());
    }
    if (atMost <= MAX_CHARACTERS) {
      return; // most documents are far below the limit, and need not be rendered to know that
    }
    long characters = old.sum(CHARACTERS);
    for (String name : replaced) {
      Field field = old.get(name);
      characters -= field == null ? 0 : CHARACTERS.of(name, field);
    }
    for (Map.Entry<String, JsonNode> field : values.entrySet()) {
      characters += field.getKey().length() + field.getValue().toString().length();
    }
    if (characters > MAX_CHARACTERS) {
      throw new IllegalArgumentException(
          "a document is limited to "
              + MAX_CHARACTERS
              + " characters of JSON, but this one would have "
              + characters);
    }
  }

  /** Returns an upper bound of a string's length as JSON; an escape has at most six characters. */
  private static long maxCharacters(String text) {
    long length = 2L + text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      length += c < ' ' || c == '"' || c == '\\' ? 5 : 0;
    }
    return length;
  }

  /** Returns an upper bound of a value's length as JSON. */
  private static long maxCharacters(JsonNode value) {
    if (value.isTextual()) {
      return maxCharacters(value.textValue());
    }
    if (value.isInt() || value.isLong()) {
      return 20;
    }
    if (!value.isContainerNode()) {
      return value.isIntegralNumber() || value.isBoolean() || value.isNull()
          ? value.asText().length()
          : value.toString().length();
    }
    long sum = 2;
    for (Iterator<String> names = value.fieldNames(); names.hasNext(); ) {
      sum += 1 + maxCharacters(names.next());
    }
    for (JsonNode element : value) {
      sum += 1 + maxCharacters(element);
    }
    return sum;
  }

  @Override
  public Effect<DocumentEvent> onDecision(
      State state, OpenConflict<DocumentEvent> conflict, Choice<Command> choice) {
    DocumentEvent outcome = null;
    if (choice instanceof Choice.Side<Command> side) {
      DocumentEvent chosen = Decisions.event(conflict, side.side());
      outcome = chosen instanceof Decided decided ? decided.outcome() : chosen;
    } else if (choice instanceof Choice.Instead<Command> instead) {
      if (instead.command() instanceof Command.Restore) {
        return Effect.refuse("restore cannot decide a conflict; decide it first, and then restore");
      }
      Effect<DocumentEvent> effect = onCommand(state, instead.command());
      if (effect instanceof Effect.Persist<DocumentEvent> persist) {
        outcome = persist.events().get(0);
      } else if (effect instanceof Effect.Refuse) {
        return effect;
      }
    }
    return Effect.persist(
        new Decided(Decisions.conflict(conflict), Decisions.sides(conflict), outcome));
  }

  @Override
  public State onEvent(State state, DocumentEvent event, EventContext context) {
    if (event instanceof Purged) {
      // The document may have been restored meanwhile, and even deleted again.
      boolean isSameDeletion =
          state.status() == Status.DELETED
              && state.deletions().stream().allMatch(context.dependencies()::contains);
      return isSameDeletion ? State.PURGED : state;
    }
    if (event instanceof Decided decided) {
      return decided.outcome() == null
          ? state
          : after(state, decided.outcome(), context, Decisions.counted(decided.sides(), context));
    }
    return after(state, event, context, Set.of());
  }

  /**
   * Returns the state after an event.
   *
   * @param sides what it was chosen from, if a person did
   */
  private static State after(
      State state, DocumentEvent event, EventContext context, Set<Dot> sides) {
    if (event instanceof Dated dated) {
      return after(state, dated.change(), context, sides);
    }
    if (!(event instanceof Update write)) {
      SortedSet<Dot> deletions = new TreeSet<>(state.deletions());
      deletions.add(context.dot());
      return new State(
          Status.DELETED, state.fields(), Collections.unmodifiableSortedSet(deletions));
    }
    SortedTree<Field> fields =
        write instanceof Written || startsAfresh(state, write, context.dependencies(), sides)
            ? SortedTree.empty()
            : SortedTree.of(state.fields());
    if (write instanceof Replaced && !fields.isEmpty()) {
      Map<String, Field> unseen = new TreeMap<>(fields);
      unseen.values().removeIf(field -> context.dependencies().contains(field.dot()));
      fields = SortedTree.of(unseen);
    }
    if (write instanceof Write values) {
      fields = with(fields, values, context.dot());
    } else {
      for (PathEdit edit : write.edits()) {
        fields = with(fields, edit, context.dot());
      }
    }
    return new State(Status.LIVE, fields, Collections.emptySortedSet());
  }

  /** Returns a live document as it would be if an event came last, and overruled all others. */
  public static State ifLast(State live, @Nullable DocumentEvent event, Dot dot) {
    if (event instanceof Dated dated) {
      return ifLast(live, dated.change(), dot);
    }
    if (event instanceof Decided decided) {
      return ifLast(live, decided.outcome(), dot);
    }
    if (!(event instanceof Update write)) {
      return event == null || event instanceof Purged
          ? live
          : new State(Status.DELETED, live.fields(), live.deletions());
    }
    SortedTree<Field> fields =
        write instanceof Written || write instanceof Replaced ? SortedTree.empty() : live.visible();
    for (PathEdit edit : write.edits()) {
      fields = with(fields, edit, dot);
    }
    return new State(Status.LIVE, fields, live.deletions());
  }

  private static SortedTree<Field> with(SortedTree<Field> fields, PathEdit edit, Dot dot) {
    Field old = fields.get(edit.field());
    JsonNode value = PathEdits.edited(old == null ? null : old.value(), edit, 1);
    return fields.with(edit.field(), value == null ? null : new Field(value, dot));
  }

  private static SortedTree<Field> with(SortedTree<Field> fields, Write write, Dot dot) {
    if (fields.isEmpty() && !(write instanceof Patched)) {
      return SortedTree.of(write.fields(), value -> new Field(value, dot));
    }
    SortedTree<Field> after = fields;
    for (Map.Entry<String, JsonNode> field : write.fields().entrySet()) {
      boolean removes = field.getValue().isNull() && write instanceof Patched;
      after = after.with(field.getKey(), removes ? null : new Field(field.getValue(), dot));
    }
    return after;
  }

  /**
   * Returns whether a write starts a new document, which it does if its author saw the deletion.
   * Otherwise it continues the old one, as does an update that a person chose over a deletion.
   */
  private static boolean startsAfresh(
      State state, Update write, CausalContext seen, Set<Dot> sides) {
    return !state.deletions().isEmpty()
        && state.deletions().stream()
            .filter(deletion -> write.creates() || !sides.contains(deletion))
            .anyMatch(seen::contains);
  }

  @Override
  public ConflictResolver<State, DocumentEvent> conflicts() {
    return new DocumentRules(first);
  }
}
