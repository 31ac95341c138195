package dev.converge.entity.internal.builtin;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.entity.internal.DefaultLevels;
import dev.converge.entity.internal.builtin.DocumentEvent.Dated;
import dev.converge.entity.internal.builtin.DocumentEvent.Edited;
import dev.converge.entity.internal.builtin.DocumentPolicy.Resolver;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.PathEdit;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A document type under a policy of its own: see {@link Document}. */
public final class DocumentType
    implements HostedType<Document.Command, DocumentEvent, Document.State> {
  private static final int MAX_EDITS = 10_000;
  private static final Function<Document.Field, JsonNode> SHOWN = Document.Field::value;
  private static final Function<Document.Field, JsonNode> STORED = DocumentType::stored;

  private final EntityType<Document.Command, DocumentEvent, Document.State> type;
  private final SealedFields sealed;
  private final DocumentExpiry expiry;
  private final boolean isWrittenWhole;

  /** Creates the type of that name under these rules. */
  public DocumentType(String name, DocumentPolicy policy) {
    this(name, policy, () -> policy, policy.resolver() == Resolver.MANUAL, DocumentExpiry.NONE);
  }

  /**
   * Creates a type whose settings may have changed.
   *
   * @param first the settings for events that name none
   * @param escalates whether any of its events may have the resolver {@code manual}
   */
  public DocumentType(
      String name,
      DocumentPolicy policy,
      Supplier<DocumentPolicy> first,
      boolean escalates,
      DocumentExpiry expiry) {
    this.expiry = expiry;
    EntityType<Document.Command, DocumentEvent, Document.State> plain =
        BuiltInTypes.of(
            new EntityType<>(name, new Events(), id -> new Document(policy, first.get(), expiry)));
    EntityType<Document.Command, DocumentEvent, Document.State> stored =
        (policy.isLinearizable() ? plain.linearizable() : plain).withStates(new States(name));
    this.sealed = policy.sealed();
    this.isWrittenWhole = policy.resolver() == Resolver.LAST_WRITER_WINS;
    this.type = escalates ? stored.withEscalation() : stored;
  }

  /** Returns whether a document has expired, or was deleted in a type that expires. */
  public boolean hasExpired(Document.State state) {
    return expiry.hasRemoved(state);
  }

  /**
   * CBOR. Edits and times are of version 2, and expiries and purges of 3, so that nodes that do not
   * know them park them.
   */
  private static final class Events implements EventCodec<DocumentEvent> {
    private final EventCodec<DocumentEvent> cbor = EventCodec.cbor(DocumentEvent.class);

    @Override
    public byte[] encode(DocumentEvent event) {
      return cbor.encode(event);
    }

    @Override
    public DocumentEvent decode(byte[] bytes) {
      return cbor.decode(bytes);
    }

    @Override
    public int versionOf(DocumentEvent event) {
      DocumentEvent effect = DocumentRules.effect(event);
      if (event instanceof DocumentEvent.Purged || effect instanceof DocumentEvent.Expired) {
        return 3;
      }
      return event instanceof Dated || effect instanceof Edited ? 2 : 1;
    }

    @Override
    public int newestVersion() {
      return 3;
    }
  }

  /** {@code {"status":S,"deletions":[DOT,...],"fields":{NAME:[DOT,VALUE],...}}}. */
  static final class States extends JsonStates<Document.State>
      implements DefaultLevels.AllConflicting {
    States(String type) {
      super(type);
    }

    @Override
    public JsonNode form(Document.State state) {
      ObjectNode fields = Json.object();
      state.fields().forEach((name, field) -> fields.set(name, stored(field)));
      ObjectNode node = Json.object();
      node.put("status", state.status().name());
      node.set("deletions", dots(state.deletions()));
      node.set("fields", fields);
      return node;
    }

    @Override
    public Document.State state(JsonNode form) {
      SortedMap<String, Document.Field> fields = new TreeMap<>();
      for (Map.Entry<String, JsonNode> field : part(form, "fields").properties()) {
        JsonNode value = field.getValue().path(1);
        if (value.isMissingNode()) {
          throw new IllegalArgumentException("field '" + field.getKey() + "' has no value");
        }
        fields.put(
            field.getKey(),
            new Document.Field(
                JsonValues.canonical(value), Dot.parse(text(field.getValue().path(0)))));
      }
      return new Document.State(
          Document.Status.valueOf(text(part(form, "status"))),
          fields,
          dots(part(form, "deletions")));
    }
  }

  @Override
  public EntityType<Document.Command, DocumentEvent, Document.State> type() {
    return type;
  }

  @Override
  public Document.Command command(String name, Fields fields) {
    return switch (name) {
      case "patch" -> {
        Map<String, JsonNode> changed = fields.object("fields");
        if (changed.isEmpty()) {
          throw new BadInputException("a patch must set at least one field, but 'fields' is empty");
        }
        yield new Document.Command.Patch(changed);
      }
      case "replace" -> new Document.Command.Replace(fields.object("fields"));
      case "edit" -> {
        List<PathEdit> edits = edits(fields);
        if (edits.isEmpty() || edits.size() > MAX_EDITS) {
          throw new BadInputException("'edits' must contain 1 to " + MAX_EDITS + " edits", "edits");
        }
        yield new Document.Command.Edit(edits);
      }
      case "delete" -> new Document.Command.Delete();
      case "restore" -> new Document.Command.Restore();
      default -> throw HostedType.unknownCommand(type.name(), name, String.join(", ", commands()));
    };
  }

  private static List<PathEdit> edits(Fields fields) {
    return listOf(fields.array("edits").stream().map(PathEdit::read));
  }

  @Override
  public Document.Command madeAt(Document.Command command, long millis) {
    return new Document.Command.MadeAt(millis, command);
  }

  @Override
  public List<String> commands() {
    return List.of("patch", "replace", "delete", "edit", "restore");
  }

  @Override
  public ObjectNode stateSchema() {
    return Schemas.object(Map.of("fields", Schemas.map(Schemas.any()), "deleted", Schemas.flag()));
  }

  @Override
  public JsonNode state(Document.State state) {
    ObjectNode values = Json.object();
    if (state.status() == Document.Status.LIVE) {
      state.fields().forEach((name, field) -> values.set(name, field.value()));
    }
    ObjectNode node = Json.object();
    node.set("fields", values);
    return node.put("deleted", state.status() == Document.Status.DELETED);
  }

  private static JsonNode stored(Document.Field field) {
    return Json.array().add(field.dot().toString()).add(field.value());
  }

  /** See {@link KeyedJson#of}. */
  @Nullable KeyedJson<?> keyed(Document.State state, boolean isCodec) {
    if (isWrittenWhole || state.visible().size() < KeyedJson.MIN_MEMBERS) {
      return null;
    }
    Document.State empty =
        new Document.State(state.status(), SortedTree.empty(), state.deletions());
    JsonNode shell = isCodec ? new States(type.name()).form(empty) : state(empty);
    return new KeyedJson<>(shell, "fields", state.visible(), isCodec ? STORED : SHOWN);
  }

  @Override
  public JsonNode event(DocumentEvent event) {
    if (event instanceof DocumentEvent.Expired) {
      // A consumer that handles deletions needs no change.
      return Json.object().put("event", "deleted").put("expired", true);
    }
    return event instanceof Dated dated
        ? ((ObjectNode) Json.tree(dated.change())).put("at", dated.at())
        : Json.tree(event);
  }

  @Override
  public DocumentEvent event(Fields fields) {
    DocumentEvent change = change(fields);
    if (change instanceof DocumentEvent.Update update) {
      try {
        update.edits().forEach(sealed::check);
      } catch (IllegalArgumentException plaintext) {
        throw new BadInputException(String.valueOf(plaintext.getMessage()));
      }
    }
    return fields.has("at") ? new Dated(fields.integer("at").longValue(), change) : change;
  }

  private static DocumentEvent change(Fields fields) {
    String event = fields.text("event");
    return switch (event) {
      case "patched" ->
          new DocumentEvent.Patched(fields.object("fields"), fields.flag("creates", false));
      case "replaced" ->
          new DocumentEvent.Replaced(fields.object("fields"), fields.flag("creates", false));
      case "written" ->
          new DocumentEvent.Written(fields.object("fields"), fields.flag("creates", false));
      case "edited" -> new Edited(edits(fields), fields.flag("creates", false));
      case "deleted" -> new DocumentEvent.Deleted();
      default ->
          throw new BadInputException(
              "unknown document event '"
                  + event
                  + "'; the events that can be migrated are patched, replaced, written,"
                  + " deleted, edited");
    };
  }
}
