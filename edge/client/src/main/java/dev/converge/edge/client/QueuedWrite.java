package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A write in a device's queue.
 *
 * @param number the sequence number in the queue
 * @param name the identifier by which the cluster deduplicates the write
 * @param type the entity type
 * @param id the entity id
 * @param command the command
 * @param status the delivery status
 * @param at the creation time, according to the device's clock
 * @param lastTry the time of the last attempt to send the write, or null
 * @param tries the number of failed attempts that were attributed to this write
 * @param rule the rule by which the write was refused or overridden, or null
 * @param why a human-readable reason why the write is waiting or was refused, or null
 * @param conflict the id of its unresolved conflict, as listed by {@code /v1/conflicts}, or null
 * @param refusalCode the code with which the entity type has refused the write, such as {@code
 *     sold-out}; null if it has named none. For a {@linkplain #isLost lost} write it is the cause:
 *     {@code deleted}, {@code overwritten}, {@code discarded} or {@code set-aside}. A refusal that
 *     a deletion has caused has {@code deleted} too
 */
public record QueuedWrite(
    long number,
    String name,
    String type,
    String id,
    JsonNode command,
    Status status,
    Instant at,
    @Nullable Instant lastTry,
    int tries,
    @Nullable String rule,
    @Nullable String why,
    @Nullable String conflict,
    @Nullable String refusalCode) {
  static QueuedWrite of(Queued write, JsonNode command) {
    return new QueuedWrite(
        write.seq(),
        write.name().text(),
        write.entity().type(),
        write.entity().id(),
        command,
        write.status(),
        Instant.ofEpochMilli(write.at()),
        write.lastTry() == 0 ? null : Instant.ofEpochMilli(write.lastTry()),
        write.tries(),
        write.rule(),
        write.why(),
        write.conflict(),
        write.isFailed() ? write.refusalCode() : null);
  }

  /**
   * Returns whether the cluster has accepted the write, but a concurrent write or deletion has
   * taken its effect, or a part of it. It stays in the queue like a refused one, unless the loss is
   * undone.
   */
  public boolean isLost() {
    return status == Status.SAFE && refusalCode != null;
  }

  /** Returns the part that explains a batch's outcome: the one at fault, or one that has lost. */
  static QueuedWrite ofBatch(List<QueuedWrite> parts) {
    for (QueuedWrite part : parts) {
      boolean hasOwnRule =
          part.rule != null
              && !part.rule.equals(BatchPart.RULE)
              && !part.rule.equals(Verdict.NO_EFFECT);
      if (hasOwnRule || part.conflict != null) {
        return part;
      }
    }
    return parts.stream().filter(part -> part.rule == null).findFirst().orElse(parts.get(0));
  }

  /** Returns the entry by which a sign-out reports a lost file. It was never in the queue. */
  static QueuedWrite of(FileUpload file, Instant now) {
    JsonNode command = Json.object().put("command", "~file").put("$file", file.hash());
    EntityName entity = file.entity();
    return new QueuedWrite(
        0,
        "",
        entity.type(),
        entity.id(),
        command,
        Status.PENDING,
        now,
        null,
        0,
        null,
        null,
        null,
        null);
  }

  boolean references(FileUpload file) {
    return file.entity().equals(new EntityName(type, id))
        && command.toString().contains(file.hash());
  }
}
