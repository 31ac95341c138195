package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.internal.crypto.SealedDocument;
import dev.converge.entity.internal.builtin.PathEdits;
import dev.converge.node.entity.PathEdit;
import dev.converge.node.json.Json;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A JSON document stored on a device. */
public final class EdgeDocument extends EdgeEntity {
  EdgeDocument(EdgeClient client, EntityName name, Handling handling) {
    super(client, name, handling);
  }

  @Override
  public EdgeDocument priority(Priority priority) {
    return new EdgeDocument(client, name, super.priority(priority).handling);
  }

  @Override
  public EdgeDocument after(Written needed) {
    return new EdgeDocument(client, name, super.after(needed).handling);
  }

  /** Sets the given fields and removes those whose value is null. Other fields are unchanged. */
  public Written patch(Map<String, ? extends @Nullable Object> fields) {
    return write(command("patch", fields));
  }

  /** Replaces all fields of the document with the given fields. */
  public Written replace(Map<String, ? extends @Nullable Object> fields) {
    return write(command("replace", fields));
  }

  /** Sets the value at a path such as {@code address.city}. Sibling fields are unchanged. */
  public Written set(String path, Object value) {
    return editAt(PathEdit.Op.SET, path, Commands.tree(value));
  }

  /** Removes the value at a path. */
  public Written unset(String path) {
    return editAt(PathEdit.Op.UNSET, path, NullNode.instance);
  }

  /** Increments the number at a path. Concurrent increments are summed. */
  public Written increment(String path, Number by) {
    return editAt(PathEdit.Op.INCREMENT, path, Commands.tree(by));
  }

  /**
   * Adds an element to the array at a path. Elements are unique by value, or by their {@code id}
   * field.
   */
  public Written push(String path, Object element) {
    return editAt(PathEdit.Op.PUSH, path, Commands.tree(element));
  }

  /**
   * Removes an element from the array at a path. Elements are matched by value, or by their {@code
   * id} field.
   */
  public Written pull(String path, Object element) {
    return editAt(PathEdit.Op.PULL, path, Commands.tree(element));
  }

  /** Applies several edits as a single write. */
  public Written edit(List<PathEdit> edits) {
    return write(Json.object().put("command", "edit").set("edits", Commands.tree(edits)));
  }

  /**
   * Passes a copy of the fields to {@code change}, and writes the resulting difference as path
   * edits. Returns an empty value if nothing changed.
   *
   * @throws RefusedException with the code {@code not-loaded} if the document has not been
   *     {@linkplain View#isKnown loaded} yet, and the change reads or removes a field or replaces
   *     an array or object. It may read fields once the device has written to the document, and do
   *     anything if the id comes from {@link EdgeClient#newId}. A document is not loaded either
   *     while it lacks the fields of a pending {@link #restore}
   */
  public Optional<Written> update(Consumer<ObjectNode> change) {
    return client.locked(() -> {
      View view = view();
      JsonNode before = view.value().path("fields");
      boolean isRestoring = client.writes.awaitsFields(name);
      boolean isBlind =
          isRestoring || (!view.isKnown() && !name.id().contains(client.author() + "."));
      ObjectNode after = Json.object();
      if (isRestoring || (isBlind && view.pending() == 0)) {
        after.setAll(fields(before));
        after.setAll(assignedBy(change));
      } else {
        change.accept(after.setAll(fields(before.deepCopy())));
      }
      Commands.checked(after);
      List<PathEdit> edits = PathEdits.between(fields(before), fields(after));
      if (isBlind && edits.stream().anyMatch(EdgeDocument::replacesContainer)) {
        throw notLoaded();
      }
      return edits.isEmpty() ? Optional.empty() : Optional.of(edit(edits));
    });
  }

  /** Returns the fields that a change sets. Its result must not depend on the unknown ones. */
  private Map<String, JsonNode> assignedBy(Consumer<ObjectNode> change) {
    Map<String, JsonNode> assigned = new TreeMap<>();
    Map<String, JsonNode> writeOnly =
        new AbstractMap<>() {
          @Override
          public @Nullable JsonNode put(String field, JsonNode value) {
            return assigned.put(field, value);
          }

          @Override
          public Set<Map.Entry<String, JsonNode>> entrySet() {
            throw notLoaded(); // AbstractMap implements every other operation with this
          }
        };
    change.accept(new ObjectNode(JsonNodeFactory.instance, writeOnly));
    return assigned;
  }

  private static boolean replacesContainer(PathEdit edit) {
    return edit.op() == PathEdit.Op.SET && edit.value().isContainerNode();
  }

  private RefusedException notLoaded() {
    return new RefusedException(
        RefusedException.NOT_LOADED,
        name + " is not loaded; wait for read() or sync(), or use patch, set or push");
  }

  /**
   * Re-encrypts with the current key all fields that are encrypted with a different key. Returns an
   * empty value if there are none. This is a regular write, so it may overwrite a concurrent write
   * to the same field.
   */
  public Optional<Written> reseal() {
    return rewrite(SealedDocument::underOtherKeys);
  }

  /**
   * Encrypts sealed fields that still contain plaintext because they were written before they were
   * sealed. The plaintext is accepted as authentic. Like {@link #reseal}, this is a regular write.
   */
  public Optional<Written> sealPlaintext() {
    return rewrite(SealedDocument::notEncrypted);
  }

  private Optional<Written> rewrite(Function<SealedDocument, Map<String, JsonNode>> which) {
    return client.locked(() ->
        Optional.ofNullable(client.reads.sealed(name))
            .map(which)
            .filter(fields -> !fields.isEmpty())
            .map(this::patch));
  }

  private Written editAt(PathEdit.Op op, String path, JsonNode value) {
    return edit(List.of(new PathEdit(op, List.of(path.split("\\.", -1)), value)));
  }

  private static Map<String, JsonNode> fields(JsonNode object) {
    Map<String, JsonNode> fields = new TreeMap<>();
    object.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
    return fields;
  }

  /**
   * Stores a file on the device and appends a reference to it to an array. The reference syncs like
   * any write, and the bytes follow on a separate connection; see {@link EdgeClient#uploads}. A
   * file in a sealed field is encrypted before it leaves the device.
   *
   * @param field the name of a top-level field
   * @param mediaType for example {@code image/jpeg}
   * @return the reference, with the fields {@code id}, {@code $file}, {@code size} and {@code type}
   * @throws RefusedException with the code {@code too-large} if the file exceeds the limit that the
   *     last gateway has reported
   * @throws IllegalStateException if the client has no data directory or no HTTP gateway
   */
  public JsonNode attach(String field, byte[] content, String mediaType) {
    client.writes.requireNoBatch("attaching a file");
    return client.attachments().attach(this, field, content, mediaType);
  }

  /** Removes a reference that was {@linkplain #attach attached} to a field. */
  public Written detach(String field, JsonNode reference) {
    return Attachments.detach(this, field, reference);
  }

  /**
   * Returns the content of an attachment, from the device or else from a node. The whole file is
   * held in memory. The future fails with an {@link EdgeException}; after the codes {@code
   * file-missing} (not uploaded yet), {@code offline} and {@code overloaded}, try again later.
   *
   * @throws IllegalArgumentException if {@code reference} is not a file reference
   */
  public CompletableFuture<byte[]> file(JsonNode reference) {
    return client.attachments().file(name, reference);
  }

  /** Deletes the document. */
  public Written delete() {
    return write(Json.object().put("command", "delete"));
  }

  /** Brings a deleted document back with its last fields, which the device need not have. */
  public Written restore() {
    return write(Json.object().put("command", "restore"));
  }

  private static ObjectNode command(String name, Map<String, ? extends @Nullable Object> fields) {
    return Json.object().put("command", name).set("fields", Commands.tree(fields));
  }
}
