package dev.converge.node.entity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.SealedValue;
import java.util.Set;

/**
 * The fields of a document type that devices encrypt end to end. Nodes store and merge each value
 * as an opaque unit.
 *
 * @param names the names of top-level fields; {@code *} for all
 */
public record SealedFields(Set<String> names) {
  /** No encrypted fields. */
  public static final SealedFields NONE = new SealedFields(Set.of());

  public SealedFields {
    names = Set.copyOf(names);
    for (String name : names) {
      if (!isName(name)) {
        throw new IllegalArgumentException(
            "a sealed field must be \"*\" or the name of a top-level field without '.'"
                + " or '*', but was '"
                + name
                + "'");
      }
    }
  }

  /** Rejects paths and patterns, which would match no field and so silently protect nothing. */
  private static boolean isName(String name) {
    return name.matches("\\*|[^.*]+");
  }

  /** Returns whether a field is encrypted. */
  public boolean contains(String field) {
    return names.contains(field) || names.contains("*");
  }

  /** Refuses a command that would store plaintext in one of the fields. */
  @InternalApi
  public void check(Document.Command command) {
    if (names.isEmpty()) {
      return;
    }
    if (command instanceof Document.Command.Patch patch) {
      patch.fields().forEach(this::check);
    } else if (command instanceof Document.Command.Replace replace) {
      replace.fields().forEach(this::check);
    } else if (command instanceof Document.Command.Edit edit) {
      edit.edits().forEach(this::check);
    }
  }

  @InternalApi
  public void check(PathEdit edit) {
    if (contains(edit.field()) && !edit.assignsField()) {
      throw new IllegalArgumentException(
          "field '" + edit.field() + "' is sealed: it can only be set or unset as a whole");
    }
    check(edit.field(), edit.value());
  }

  private void check(String field, JsonNode value) {
    if (contains(field) && !value.isNull() && !SealedValue.parse(value).isPresent()) {
      // The value is not quoted, as refusals are logged and stored.
      throw new IllegalArgumentException(
          "field '"
              + field
              + "' is sealed and does not accept plaintext: write it from a client that"
              + " has its key");
    }
  }
}
