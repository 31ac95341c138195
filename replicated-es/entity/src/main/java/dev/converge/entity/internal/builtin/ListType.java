package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.sequence.Pending;
import dev.converge.crdt.sequence.RGA;
import dev.converge.crdt.sequence.SequenceParts;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import java.util.List;

/** {@code list}: an {@link RGA} of JSON values that several people edit, also offline. */
public final class ListType extends SequenceType<RGA<JsonNode>, List<JsonNode>> {
  /** The type {@code list}. */
  public ListType() {
    super("list", new Kind());
  }

  private static final class Kind extends SequenceKind<RGA<JsonNode>, List<JsonNode>> {
    Kind() {
      super("elements");
    }

    @Override
    RGA<JsonNode> of(SequenceParts<List<JsonNode>> parts) {
      return RGA.of(parts);
    }

    @Override
    SequenceParts<List<JsonNode>> parts(RGA<JsonNode> list) {
      return list.parts();
    }

    @Override
    RGA<JsonNode> insert(RGA<JsonNode> list, ReplicaId author, int index, List<JsonNode> content) {
      return list.insertAll(author, index, content);
    }

    @Override
    RGA<JsonNode> delete(RGA<JsonNode> list, int index, int count) {
      return list.delete(index, count);
    }

    @Override
    Pending pending(RGA<JsonNode> list) {
      return list.pending();
    }

    @Override
    List<JsonNode> visible(RGA<JsonNode> list) {
      return list.elements();
    }

    @Override
    int size(RGA<JsonNode> list) {
      return list.size();
    }

    @Override
    int length(List<JsonNode> content) {
      return content.size();
    }

    @Override
    long characters(RGA<JsonNode> list) {
      return json(list.elements()).toString().length();
    }

    @Override
    List<JsonNode> read(Fields fields) {
      return fields.array(field);
    }

    @Override
    JsonNode json(List<JsonNode> content) {
      return Json.array().addAll(content);
    }

    @Override
    ObjectNode schema() {
      return Schemas.array(Schemas.any());
    }
  }
}
