package dev.converge.node.sync.gateway;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.UTF8JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;

/**
 * A state that keeps its JSON text, so that it is serialized once for all subscribers. It remains a
 * tree for conditions and patches, and must not be modified.
 */
@SuppressWarnings("unchecked") // ObjectNode narrows the generic result of deepCopy
final class RenderedState extends ObjectNode {
  private static final long serialVersionUID = 1L;

  private final byte[] text;

  private RenderedState(ObjectNode state, byte[] text) {
    super(JsonNodeFactory.instance);
    setAll(state);
    this.text = text;
  }

  /** Returns an equal value; {@code text} is its JSON in UTF-8. */
  static JsonNode of(JsonNode state, byte[] text) {
    return state instanceof ObjectNode object ? new RenderedState(object, text) : state;
  }

  @Override
  public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
    if (out instanceof UTF8JsonGenerator && out.getOutputTarget() instanceof OutputStream bytes) {
      out.writeRawValue(""); // writes the separator
      out.flush();
      bytes.write(text);
    } else {
      super.serialize(out, provider);
    }
  }
}
