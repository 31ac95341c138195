package dev.converge.node.recording;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.Keys;
import java.util.List;

/** A write of a recording with its verdict, and the message and batch that it came in. */
record RecordedWrite(RecordedExchange message, Frame.Write batch, WriteItem item, Verdict verdict) {
  String key() {
    return Keys.key(item.type(), item.id());
  }

  OriginId request() {
    return request(item.name());
  }

  /** Returns the device's earlier writes on which this one was made. */
  List<OriginId> earlier() {
    return batch.own(item).stream().map(this::request).toList();
  }

  private OriginId request(WriteName name) {
    return new OriginId(name.request(message.device()));
  }

  /** Tells whether the gateway kept the write from its entity, as for its size or scope. */
  boolean isRefusedByGateway() {
    return verdict.is() == Verdict.Is.REFUSED && !"command".equals(verdict.rule());
  }

  RecordedWrite withCommand(JsonNode command) {
    return new RecordedWrite(message, batch, item.withCommand(command), verdict);
  }
}
