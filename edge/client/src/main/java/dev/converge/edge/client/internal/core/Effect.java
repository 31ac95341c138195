package dev.converge.edge.client.internal.core;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.Checksum;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** An action for the shell, which executes actions in order. */
public sealed interface Effect {
  /**
   * Stores these changes atomically, and then reports {@link Input.Stored}. After a failure, the
   * shell discards the machine's state and reloads it from the store.
   *
   * @param made a new write, stored with its command in place of any write with its number; or null
   * @param writes writes that have changed
   * @param forgotten writes that are not needed any more
   * @param states states of entities
   * @param behind wanted entities whose latest state is not stored
   * @param left entities to delete, before any are stored
   * @param ranges all that are wanted now, if they have changed, else null; see {@link
   *     DeviceState#ranges}
   * @param checkpoint the new sync cursor; empty for none, null if it is unchanged
   * @param finalTo see {@link DeviceState#finalTo}
   * @param lastSync when the last sync completed, by the device's wall clock; 0 if unchanged
   * @param matches the {@code TrackedEntity.isMatch} of entities, stored after their states
   * @param facts the new ones, or null
   * @param scrubbed the writes whose commands are to be replaced by an empty object
   * @param mustScrub whether the bytes of what is deleted must not remain in the files. That holds
   *     for erased states in any case
   * @param groups the {@code TrackedEntity.groups} of entities, stored after their states; empty to
   *     delete
   * @param batch the parts of a new batch, each stored with its command
   * @param provisional the stored states that become provisional, with their new tokens; see {@code
   *     TrackedEntity.isProvisional}
   */
  record Save(
      @Nullable Queued made,
      List<Queued> writes,
      List<Queued> forgotten,
      List<EntityState> states,
      SortedSet<EntityName> behind,
      SortedSet<EntityName> left,
      @Nullable Map<EntityRange, Boolean> ranges,
      @Nullable String checkpoint,
      long finalTo,
      long lastSync,
      Map<EntityName, Boolean> matches,
      @Nullable ClusterFacts facts,
      List<Long> scrubbed,
      boolean mustScrub,
      Map<EntityName, List<String>> groups,
      List<Queued> batch,
      Map<EntityName, SessionToken> provisional)
      implements Effect {}

  /**
   * Opens a connection.
   *
   * @param gateway the index of the gateway, modulo the number of configured gateways
   */
  record Open(long link, long gateway) implements Effect {}

  /** Closes a connection. No input has to follow. */
  record Close(long link) implements Effect {}

  /** Sends a frame. */
  record Send(long link, Frame frame) implements Effect {}

  /** Sends a message without frames, to test the connection. */
  record SendEmpty(long link) implements Effect {}

  /**
   * Sends writes, with their commands.
   *
   * @param access see {@link Frame.Write#access}
   */
  record SendWrites(long link, long batch, long until, List<Draft> writes, @Nullable String access)
      implements Effect {
    /**
     * Builds the frame to send.
     *
     * @param commands the command of a write, by its {@link Queued#seq}
     */
    public Frame.Write frame(LongFunction<JsonNode> commands) {
      List<WriteItem> items = new ArrayList<>();
      for (Draft draft : writes) {
        Queued write = draft.write();
        EntityName name = write.entity();
        JsonNode command = draft.wrapped(commands.apply(write.seq()));
        items.add(
            new WriteItem(
                write.name(),
                name.type(),
                name.id(),
                draft.isInParts() ? Parts.reference(command) : command,
                write.seen().text(),
                draft.own(),
                draft.at(),
                draft.how(),
                write.schema(),
                write.tried(),
                Checksum.of(name.type(), name.id(), command)));
      }
      return new Frame.Write(batch, until, items, access);
    }
  }

  /**
   * A write to be sent.
   *
   * @param own see {@link WriteItem#own}
   * @param at when it was made, by the cluster's time
   * @param isInParts whether the gateway has the command already, see {@link SendPart}
   * @param position in its all-or-nothing batch; null for a single write
   */
  record Draft(
      Queued write,
      List<WriteName> own,
      long at,
      WriteItem.Corrected how,
      boolean isInParts,
      Batches.@Nullable Position position) {
    /** A part is stored in its wrapper, unless its command was removed. */
    private JsonNode wrapped(JsonNode stored) {
      return position == null
          ? stored
          : new BatchPart(position.index(), position.count(), BatchPart.unwrapped(stored))
              .wrapper();
    }
  }

  /** Sends at most {@code length} bytes of a large command, from the offset {@code at}. */
  record SendPart(long link, long ask, long seq, int at, int length) implements Effect {
    /** Makes the frame, given the commands of writes by their {@link Queued#seq}. */
    public Frame.Piece frame(LongFunction<JsonNode> commands) {
      return Parts.piece(ask, commands.apply(seq), at, length);
    }
  }

  /** Notifies the application of an event. */
  record Publish(News news) implements Effect {}
}
