package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.sequence.Pending;
import dev.converge.crdt.sequence.SequenceParts;
import dev.converge.crdt.sequence.Text;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;

/**
 * {@code text}: a {@link Text} that several people edit, also offline. Passages that they type at
 * one place do not interleave.
 */
public final class TextType extends SequenceType<Text, String> {
  /** The type {@code text}. */
  public TextType() {
    super("text", new Kind());
  }

  private static final class Kind extends SequenceKind<Text, String> {
    Kind() {
      super("text");
    }

    @Override
    Text of(SequenceParts<String> parts) {
      return Text.of(parts);
    }

    @Override
    SequenceParts<String> parts(Text text) {
      return text.parts();
    }

    @Override
    Text insert(Text text, ReplicaId author, int index, String content) {
      return text.insert(author, index, content);
    }

    @Override
    Text delete(Text text, int index, int count) {
      return text.delete(index, count);
    }

    @Override
    Pending pending(Text text) {
      return text.pending();
    }

    @Override
    String visible(Text text) {
      return text.toString();
    }

    @Override
    int size(Text text) {
      return text.length();
    }

    @Override
    int length(String content) {
      return content.codePointCount(0, content.length());
    }

    @Override
    long characters(Text text) {
      return text.length();
    }

    @Override
    String read(Fields fields) {
      return fields.text(field);
    }

    @Override
    JsonNode json(String content) {
      return Json.text(content);
    }

    @Override
    ObjectNode schema() {
      return Schemas.text();
    }
  }
}
