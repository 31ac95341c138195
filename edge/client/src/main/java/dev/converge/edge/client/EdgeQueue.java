package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.internal.Decision;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Inspects and manages a device's write queue. Writes that were refused or lost, or whose outcome
 * is unknown, remain in the queue until the application drops, edits or retries them.
 */
public final class EdgeQueue {
  private final EdgeClient client;
  private final Loop loop;

  EdgeQueue(EdgeClient client, Loop loop) {
    this.client = client;
    this.loop = loop;
  }

  /** Returns all retained writes in creation order. */
  public List<QueuedWrite> all() {
    return select(write -> true);
  }

  /** Reads the commands of the selected writes alone: a long queue does not fit into memory. */
  private List<QueuedWrite> select(Predicate<Queued> which) {
    synchronized (loop) {
      DeviceState state = loop.state();
      List<Queued> writes = new ArrayList<>(state.queue().open());
      writes.addAll(state.queue().done());
      writes.removeIf(which.negate());
      writes.sort(Comparator.comparingLong(Queued::seq));
      List<QueuedWrite> shown = new ArrayList<>();
      writes.forEach(write -> shown.add(QueuedWrite.of(write, loop.command(write.seq()))));
      return shown;
    }
  }

  /**
   * Returns the failed writes, which the application must handle: those that were refused, those
   * whose outcome is unknown, and those that were accepted but are {@linkplain QueuedWrite#isLost
   * lost}.
   */
  public List<QueuedWrite> refused() {
    return select(Queued::isFailed);
  }

  /**
   * Returns the entity of a {@linkplain #refused failed} write as its author last saw it, with this
   * write and the others of that time, in the format of {@link View#value}. It is kept with the
   * write, also if the entity is deleted or the user loses access.
   *
   * @return null if the entity was erased, or had left the device when the write failed
   */
  public @Nullable JsonNode draft(long number) {
    return client.reads.draft(left(number));
  }

  /**
   * Returns the writes that a majority of nodes has not acknowledged, and the lost ones. Signing
   * out deletes these writes.
   */
  public List<QueuedWrite> unsent() {
    return select(write -> write.status() != Status.SAFE || write.hasLoss());
  }

  /** Returns the writes that have an unresolved conflict. See {@link #decide}. */
  public List<QueuedWrite> conflicts() {
    return select(write -> write.conflict() != null);
  }

  /**
   * Removes a {@linkplain #refused failed} write from the queue, with the other parts of its batch,
   * its {@linkplain #draft draft} and the attachments that only it has.
   */
  public void drop(long number) {
    client.drop(left(number));
  }

  /**
   * Retries a {@linkplain #refused failed} write. A write that was refused with the rule {@code
   * stale-context} or {@code not-loaded} is resent as if it were based on the device's current
   * state. One that was refused with its document's creation ({@code needs}) stays refused until
   * that is retried, edited or dropped; behind an edited creation, it gets a new number. A part of
   * a batch is retried with all others. A lost write becomes a new write on the present state, and
   * so does each lost part of its batch.
   */
  public void again(long number) {
    Queued write = left(number);
    loop.state().queue().unit(write).forEach(part -> client.writes.requireNotErased(part.entity()));
    if (write.isLost()) {
      loop.state().queue().unit(write).stream().filter(Queued::isLost).forEach(client::repeat);
      loop.request(new Input.Drop(number), null);
    } else if (!client.writes.moveBehindCreation(write)) {
      loop.request(new Input.Again(number), null);
    }
  }

  /**
   * Replaces a {@linkplain #refused failed} write with a new command. It must not be part of a
   * batch.
   */
  public Written edit(long number, JsonNode command) {
    Queued write = left(number);
    if (loop.state().queue().position(write) != null) {
      throw new IllegalArgumentException(
          "write "
              + number
              + " is part of a batch and cannot be edited; drop it, and make a new batch");
    }
    Written written = client.entity(write.entity().type(), write.entity().id()).write(command);
    loop.take(new Input.Drop(number));
    return written;
  }

  /**
   * Resolves the {@linkplain QueuedWrite#conflict conflict} of a write. The resolution is itself a
   * write.
   *
   * @param choice {@link Decision#AS_IT_IS} to keep the current state, or a command that replaces
   *     all conflicting writes
   */
  public Written decide(long number, JsonNode choice) {
    Queued write = loop.state().queue().get(number);
    String conflict = write == null ? null : write.conflict();
    if (write == null || conflict == null) {
      throw new IllegalArgumentException("write " + number + " has no unresolved conflict");
    }
    Written written =
        client
            .entity(write.entity().type(), write.entity().id())
            .write(Decision.of(conflict, choice));
    loop.take(new Input.Resolved(number, true));
    return written;
  }

  private Queued left(long number) {
    client.writes.requireNoBatch("changing the queue");
    Queued write = loop.state().queue().get(number);
    if (write == null || !write.isFailed()) {
      throw new IllegalArgumentException(
          "write "
              + number
              + (write == null
                  ? " is not in the queue"
                  : " is "
                      + write.status().word()
                      + (write.why() == null ? "" : " (" + write.why() + ")")
                      + "; only a failed write can be dropped, edited or retried"));
    }
    return write;
  }

  /**
   * Exports the {@linkplain #unsent unsent} writes as JSON, so that they can be archived or
   * delivered by other means. The parts of a batch have the name of the first as {@code batch}.
   */
  public ArrayNode export() {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    DeviceState state = loop.state();
    for (QueuedWrite write : unsent()) {
      ObjectNode one = all.addObject();
      one.put("name", write.name()).put("type", write.type()).put("id", write.id());
      one.set("command", write.command());
      one.put("status", write.status().word()).put("at", write.at().toString());
      Queued queued = state.queue().get(write.number());
      if (queued != null && state.queue().position(queued) != null) {
        one.put("batch", state.queue().unit(queued).get(0).name().text());
      }
      if (write.why() != null) {
        one.put("why", write.why());
      }
    }
    return all;
  }

  /** Returns the number of writes by status. */
  public QueueStatistics statistics() {
    DeviceState state = loop.state();
    Map<Status, Integer> count = new EnumMap<>(Status.class);
    long oldest = Long.MAX_VALUE;
    List<Queued> writes = new ArrayList<>(state.queue().open());
    writes.addAll(state.queue().done());
    for (Queued write : writes) {
      count.merge(write.status(), 1, Integer::sum);
      if (write.status() == Status.PENDING || write.status() == Status.SENDING) {
        oldest = Math.min(oldest, write.at());
      }
    }
    long age = Math.max(0, loop.now().wall() - oldest);
    return new QueueStatistics(
        state.phase(),
        count.getOrDefault(Status.PENDING, 0),
        count.getOrDefault(Status.SENDING, 0),
        count.getOrDefault(Status.APPLIED, 0) + count.getOrDefault(Status.SAFE, 0),
        count.getOrDefault(Status.REFUSED, 0) + count.getOrDefault(Status.ASKED, 0),
        writes.size(),
        oldest == Long.MAX_VALUE ? null : Duration.ofMillis(age),
        state.lastSync() == 0 ? null : Instant.ofEpochMilli(state.lastSync()));
  }
}
