package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.entity.PathEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event of a document. Field values are JSON in {@linkplain JsonValues one form}, and are never
 * changed in place.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonSubTypes({
  @JsonSubTypes.Type(value = DocumentEvent.Patched.class, name = "patched"),
  @JsonSubTypes.Type(value = DocumentEvent.Replaced.class, name = "replaced"),
  @JsonSubTypes.Type(value = DocumentEvent.Written.class, name = "written"),
  @JsonSubTypes.Type(value = DocumentEvent.Edited.class, name = "edited"),
  @JsonSubTypes.Type(value = DocumentEvent.Dated.class, name = "dated"),
  @JsonSubTypes.Type(value = DocumentEvent.Deleted.class, name = "deleted"),
  @JsonSubTypes.Type(value = DocumentEvent.Expired.class, name = "expired"),
  @JsonSubTypes.Type(value = DocumentEvent.Purged.class, name = "purged"),
  @JsonSubTypes.Type(value = DocumentEvent.Decided.class, name = "decided")
})
public sealed interface DocumentEvent {
  /** An event after which there is a document. */
  sealed interface Update extends DocumentEvent {
    /** Returns the changes that the event names. */
    List<PathEdit> edits();

    /** Tells whether its author saw no document, or a deleted one. */
    boolean creates();
  }

  /** An event that gives fields values. */
  sealed interface Write extends Update {
    /** Returns the fields and their values, sorted by name. */
    Map<String, JsonNode> fields();

    @Override
    default List<PathEdit> edits() {
      List<PathEdit> edits = new ArrayList<>();
      fields()
          .forEach((name, value) ->
              edits.add(
                  PathEdit.assign(
                      List.of(name), value.isNull() && this instanceof Patched ? null : value)));
      return edits;
    }
  }

  /**
   * Some fields were set, or removed where the value is null.
   *
   * @param fields the fields
   * @param creates whether its author saw no document, or a deleted one
   */
  record Patched(
      @JsonProperty("fields") Map<String, JsonNode> fields,
      @JsonProperty("creates") boolean creates)
      implements Write {
    /** Sorts the fields, so that equal events give equal bytes. */
    public Patched {
      fields = sorted(fields);
    }
  }

  /**
   * All fields its author saw were replaced by these.
   *
   * @param fields the fields
   * @param creates whether its author saw no document, or a deleted one
   */
  record Replaced(
      @JsonProperty("fields") Map<String, JsonNode> fields,
      @JsonProperty("creates") boolean creates)
      implements Write {
    /** Sorts the fields, so that equal events give equal bytes. */
    public Replaced {
      fields = sorted(fields);
    }
  }

  /**
   * The document as a whole, as its author wanted it: for types in which the last writer's version
   * stands.
   *
   * @param fields all fields
   * @param creates whether its author saw no document, or a deleted one
   */
  record Written(
      @JsonProperty("fields") Map<String, JsonNode> fields,
      @JsonProperty("creates") boolean creates)
      implements Write {
    /** Sorts the fields, so that equal events give equal bytes. */
    public Written {
      fields = sorted(fields);
    }
  }

  /**
   * Values were changed by path.
   *
   * @param edits in their order
   * @param creates whether its author saw no document, or a deleted one
   */
  record Edited(
      @JsonProperty("edits") List<PathEdit> edits, @JsonProperty("creates") boolean creates)
      implements Update {
    /** Copies the edits. */
    public Edited {
      edits = List.copyOf(edits);
    }
  }

  /**
   * A change with the time at which it was made on a device, for {@code last-edit-wins}.
   *
   * @param at milliseconds since 1970
   * @param change an update or a deletion
   */
  record Dated(@JsonProperty("at") long at, @JsonProperty("change") DocumentEvent change)
      implements DocumentEvent {
    /** Checks the kind of the change. */
    public Dated {
      if (!(change instanceof Update || change instanceof Deleted)) {
        throw new IllegalArgumentException(
            "only an update or a deletion can have its own timestamp");
      }
    }
  }

  /** The document was deleted. */
  record Deleted() implements DocumentEvent {}

  /** A deletion by a node, which yields to every concurrent write whatever the type's policy. */
  record Expired() implements DocumentEvent {}

  /** The fields of a deleted document were dropped. No write is concurrent with that deletion. */
  record Purged() implements DocumentEvent {}

  /**
   * A person has decided on a conflict.
   *
   * @param conflict the conflict's id, a dot as text
   * @param sides the sides that the person saw, dots as text
   * @param outcome what shall be, no decision itself; null: it stays as it is
   */
  record Decided(
      @JsonProperty("conflict") String conflict,
      @JsonProperty("sides") List<String> sides,
      @JsonProperty("outcome") @Nullable DocumentEvent outcome)
      implements DocumentEvent {
    /** Checks the dots, and copies the sides. */
    public Decided {
      sides = List.copyOf(sides);
      Decisions.resolution(conflict, sides);
      if (outcome instanceof Decided) {
        throw new IllegalArgumentException(
            "the outcome of a decision must not be another decision");
      }
    }
  }

  private static Map<String, JsonNode> sorted(Map<String, JsonNode> fields) {
    return SortedTree.of(fields, JsonValues::canonical);
  }
}
