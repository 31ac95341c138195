package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.internal.Backports;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.crypto.SealedDocument;
import dev.converge.edge.client.internal.threads.Callbacks;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.edge.client.internal.view.Splice;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.node.json.Json;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the application's writes, from the command to the verdict or the resolved conflict.
 * Thread-safe.
 */
final class Writes {
  /** The most bytes of a merge beside one element: its field names and four ids. */
  private static final int MERGE_OVERHEAD = 512;

  private final Map<Long, CompletableFuture<QueuedWrite>> verdicts = new HashMap<>();
  private final Map<String, ConflictRule> rules = new ConcurrentHashMap<>();
  private final Loop loop;
  private final DeviceTypes types;
  private final ViewCache views;
  private final Reads reads;
  private final Callbacks callbacks;
  private final Validation validation;
  private final boolean hasToken;

  /** The batch that the application is filling, under the lock of the loop; otherwise null. */
  private @Nullable OpenBatch batch;

  /** Stores a write together with the files that it references. */
  interface FileKeeper {
    Written write(EntityName name, JsonNode command, Supplier<Written> write);
  }

  /** The parts of a batch that is not stored yet. */
  private static final class OpenBatch {
    final Map<EntityName, JsonNode> commands = new LinkedHashMap<>();
    final List<Handling> handlings = new ArrayList<>();
    final List<CompletableFuture<QueuedWrite>> verdicts = new ArrayList<>();
    int size;
  }

  Writes(
      Loop loop,
      DeviceTypes types,
      ViewCache views,
      Reads reads,
      Callbacks callbacks,
      boolean hasToken) {
    this.hasToken = hasToken;
    this.loop = loop;
    this.types = types;
    this.views = views;
    this.reads = reads;
    this.callbacks = callbacks;
    this.validation = new Validation(loop, types, views);
  }

  void validate(String type, Validator validator) {
    validation.set(type, validator);
  }

  Written write(EntityName name, Handling handling, JsonNode command) {
    return writeChecked(name, handling, authored(name, Commands.checked(command)));
  }

  /** Gives a splice an author, so that its ids in the view are those that a node will assign. */
  private JsonNode authored(EntityName name, JsonNode command) {
    return types.get(name.type()).isSequence()
            && command.path("command").asText().equals("splice")
            && !command.hasNonNull("author")
        ? ((ObjectNode) command).put("author", UUID.randomUUID().toString())
        : command;
  }

  private Written writeChecked(EntityName name, Handling handling, JsonNode given) {
    EngineView<?, ?, ?> type = types.get(name.type());
    synchronized (loop) {
      loop.requireOpen();
      Queued needed = loop.state().queue().get(handling.needs());
      if (needed != null && needed.status() == Status.REFUSED) {
        throw new RefusedException(
            RefusedException.NEEDS,
            "the write depends on write " + needed.seq() + ", which was refused");
      }
      requireNotErased(name);
      JsonNode command = encrypted(name, given);
      int limit = loop.state().facts().commandLimit();
      JsonNode sent =
          batch == null
              ? command
              : new BatchPart(BatchPart.MAX_COUNT, BatchPart.MAX_COUNT, command).wrapper();
      if (!Commands.fits(name, sent, limit)) {
        throw new RefusedException(
            RefusedException.TOO_LARGE,
            ("a write to " + name + " must be at most " + limit + " bytes; split it,")
                + " or increase converge.edge.max-write on the nodes");
      }
      validation.check(name, command);
      if (batch != null) {
        return addPart(batch, name, handling, command);
      }
      long seq = add(name, type, handling, command);
      return new Written(
          seq,
          reads.view(name),
          verdicts.computeIfAbsent(seq, number -> new CompletableFuture<>()));
    }
  }

  /** Returns whether the calling thread is filling a batch. */
  boolean isInBatch() {
    return Thread.holdsLock(loop) && batch != null;
  }

  void requireNoBatch(String what) {
    if (isInBatch()) {
      throw new IllegalStateException(
          what + " is not possible within a batch; call it before or after");
    }
  }

  /** Collects the writes of {@code fill}, and stores them as one batch. */
  Written batch(Runnable fill, FileKeeper files) {
    requireNoBatch("another batch");
    OpenBatch open = new OpenBatch();
    synchronized (loop) {
      loop.requireOpen();
      try {
        batch = open;
        fill.run();
        batch = null;
        Supplier<Written> store = () -> store(open);
        for (Map.Entry<EntityName, JsonNode> part : open.commands.entrySet()) {
          Supplier<Written> inner = store;
          store = () -> files.write(part.getKey(), part.getValue(), inner);
        }
        return store.get();
      } catch (RuntimeException e) {
        open.verdicts.forEach(
            verdict -> callbacks.complete(() -> verdict.completeExceptionally(e)));
        throw e;
      } finally {
        batch = null;
      }
    }
  }

  private Written addPart(OpenBatch open, EntityName name, Handling given, JsonNode command) {
    Commands.checkPart(name, command, open.commands.keySet(), open.size);
    ViewCache.CachedView view = views.of(name, types.get(name.type()));
    Effect.Refuse<?> refusal = view.stack.fork().add(command);
    if (refusal != null) {
      throw new RefusedException(
          RefusedException.COMMAND, name + ": " + refusal.reason(), refusal.code());
    }
    long first = loop.state().nextSeq();
    // The parts depend on each other anyway, and none could wait for another's verdict.
    Handling handling =
        new Handling(given.priority(), false, given.needs() < first ? given.needs() : 0);
    CompletableFuture<QueuedWrite> verdict = new CompletableFuture<>();
    open.handlings.add(onCreation(handling, view.creationUnder(command)));
    open.verdicts.add(verdict);
    open.commands.put(name, command);
    open.size += command.toString().length();
    return new Written(first + open.commands.size() - 1, reads.view(name), verdict);
  }

  private Written store(OpenBatch open) {
    loop.requireOpen();
    if (open.commands.isEmpty()) {
      throw new RefusedException(RefusedException.COMMAND, "a batch must have at least one write");
    }
    long first = loop.state().nextSeq();
    List<Input.Command> parts = new ArrayList<>();
    ArrayNode wrappers = Json.array();
    open.commands.forEach((name, command) -> {
      JsonNode wrapper = new BatchPart(parts.size(), open.commands.size(), command).wrapper();
      wrappers.add(wrapper);
      parts.add(
          new Input.Command(
              name,
              types.get(name.type()).schema(),
              wrapper.toString().length(),
              open.handlings.get(parts.size())));
    });
    views.addAll(open.commands, () -> loop.request(new Input.Batch(parts), wrappers));
    for (int i = 0; i < parts.size(); i++) {
      verdicts.put(first + i, open.verdicts.get(i));
    }
    return new Written(
        first,
        reads.view(parts.get(0).entity()),
        CompletableFuture.allOf(open.verdicts.toArray(new CompletableFuture<?>[0]))
            .thenApply(all ->
                QueuedWrite.ofBatch(
                    Backports.listOf(open.verdicts.stream().map(CompletableFuture::join)))));
  }

  private long add(EntityName name, EngineView<?, ?, ?> type, Handling handling, JsonNode command) {
    Handling onCreation = onCreation(handling, views.of(name, type).creationUnder(command));
    return views.add(name, type, command, () -> store(name, handling, onCreation, command));
  }

  /** Makes a write depend on its document's creation, without which it would store a fragment. */
  private Handling onCreation(Handling handling, long seq) {
    Queued creation = loop.state().queue().get(seq);
    Queued needed = loop.state().queue().get(handling.needs());
    boolean isFree =
        needed == null
            || needed.place() != null
            || (creation != null && creation.handling().needs() == needed.seq());
    return creation != null && creation.place() == null && isFree
        ? new Handling(handling.priority(), handling.coalesces(), seq)
        : handling;
  }

  /**
   * Moves a write that was held with a creation behind the write that has replaced that creation.
   * Returns false if there is none.
   */
  boolean moveBehindCreation(Queued held) {
    synchronized (loop) {
      EntityName name = held.entity();
      EngineView<?, ?, ?> type = types.get(name.type());
      JsonNode command = loop.command(held.seq());
      if (!RefusedException.NEEDS.equals(held.rule())
          || loop.state().queue().position(held) != null
          || views.of(name, type).creationUnder(command) < held.seq()) {
        return false;
      }
      add(name, type, new Handling(held.handling().priority(), false, 0), command);
      loop.take(new Input.Drop(held.seq()));
      return true;
    }
  }

  /** Queues the stored command of a lost write as a new write, on the present state. */
  Written repeat(Queued lost, JsonNode command) {
    synchronized (loop) {
      EntityName name = lost.entity();
      long seq =
          add(
              name,
              types.get(name.type()),
              new Handling(lost.handling().priority(), false, 0),
              command);
      return new Written(
          seq,
          reads.view(name),
          verdicts.computeIfAbsent(seq, number -> new CompletableFuture<>()));
    }
  }

  /** Returns whether a document lacks the fields that a pending restore brings back. */
  boolean awaitsFields(EntityName name) {
    synchronized (loop) {
      return views.of(name, types.get(name.type())).stack.awaitsFields();
    }
  }

  void requireNotErased(EntityName name) {
    SyncError error = reads.error(name);
    if (error != null && error.code().equals(SyncError.ERASED)) {
      throw new RefusedException(SyncError.ERASED, name + " was erased and accepts no writes");
    }
  }

  /** Stores a command, and returns the number of the write that holds it. */
  private long store(EntityName name, Handling given, Handling handling, JsonNode command) {
    DeviceState state = loop.state();
    Coalescer coalescer = types.policy(name.type()).coalescer();
    Queued last = state.coalescible(name, handling);
    last = last == null ? state.coalescible(name, given) : last;
    JsonNode merged =
        last == null || coalescer == null || wouldReorder(state, last)
            ? null
            : coalescer.merge(loop.command(last.seq()), command);
    if (last != null && merged != null && Commands.fits(name, merged, splitLimit())) {
      loop.request(new Input.Coalesced(last, merged.toString().length()), merged);
      return last.seq();
    }
    int schema = types.get(name.type()).schema();
    loop.request(new Input.Command(name, schema, command.toString().length(), handling), command);
    return state.nextSeq();
  }

  /** Returns whether merging into a write would pass others, whose order access rules may see. */
  private boolean wouldReorder(DeviceState state, Queued last) {
    boolean mayHaveRules = state.facts().access() != null || (state.lastSync() == 0 && hasToken);
    return mayHaveRules && last.seq() != state.nextSeq() - 1;
  }

  /** Returns the size beyond which the device does not let a write grow where it has the choice. */
  private int splitLimit() {
    int limit = loop.state().facts().commandLimit();
    return limit == 0 ? Commands.DEFAULT_LIMIT : Math.min(limit, Commands.DEFAULT_LIMIT);
  }

  /**
   * Edits a text or a list by position. An edit that is too large for one write becomes several,
   * and the last one is returned.
   */
  Written splice(EntityName name, Handling handling, Splice splice) {
    synchronized (loop) {
      loop.requireOpen();
      EngineView<?, ?, ?>.Stack stack = views.of(name, types.get(name.type())).stack;
      JsonNode merge;
      try {
        merge = splice.byIds(stack, loop.state().self().author());
      } catch (CommandRefusedException e) {
        throw new RefusedException(
            RefusedException.COMMAND, String.valueOf(e.getMessage()), e.code());
      }
      List<Splice> halves =
          batch != null || Commands.fits(name, merge, splitLimit()) ? List.of() : splice.halves();
      if (halves.isEmpty()) {
        // A string needs no check beyond that of its conversion, and keystrokes should be cheap.
        return writeChecked(
            name, handling, splice.insert().isTextual() ? merge : Commands.checked(merge));
      }
      for (JsonNode element : splice.insert()) {
        requireRoomFor(name, element);
      }
      splice(name, handling, halves.get(0));
      return splice(name, handling, halves.get(1));
    }
  }

  /** Refuses an element that no part of a split insertion could hold, before any is stored. */
  private void requireRoomFor(EntityName name, JsonNode element) {
    Commands.checked(
        Json.array().add(Json.array().add(Json.array().add(Json.array().add(element)))));
    int limit = loop.state().facts().commandLimit();
    int room = Math.max(1, limit - MERGE_OVERHEAD);
    if (limit != 0 && !Commands.fits(name, element, room)) {
      throw new RefusedException(
          RefusedException.TOO_LARGE,
          "an element of " + name + " must be at most " + room + " bytes");
    }
  }

  private JsonNode encrypted(EntityName name, JsonNode command) {
    SealedDocument document = reads.sealed(name);
    try {
      return document == null ? command : document.seal(command);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(RefusedException.COMMAND, String.valueOf(e.getMessage()));
    }
  }

  /** Completes the write's verdict if that is due. Call it while the store has the write. */
  void moved(Queued moved) {
    if (isConfirmed(moved) && verdicts.containsKey(moved.seq())) {
      QueuedWrite write = QueuedWrite.of(moved, loop.command(moved.seq()));
      CompletableFuture<QueuedWrite> verdict = verdicts.remove(moved.seq());
      callbacks.complete(() -> verdict.complete(write));
    }
  }

  /** Fails all open verdicts, under the lock of the loop. Their writes stay in the queue. */
  void close() {
    callbacks.failAll(verdicts.values(), EdgeException.closed());
    verdicts.clear();
  }

  private boolean isConfirmed(Queued write) {
    return switch (write.status()) {
      case PENDING, SENDING -> false;
      case APPLIED -> !types.policy(write.entity().type()).awaitsMajority();
      case SAFE, REFUSED, ASKED -> true;
    };
  }

  void decide(String type, ConflictRule rule) {
    types.get(type);
    rules.put(type, rule);
  }

  void resolve(Queued write, EdgeQueue queue) {
    ConflictRule rule = rules.get(write.entity().type());
    boolean isDecided = false;
    try {
      JsonNode choice =
          rule == null
              ? null
              : rule.decide(
                  QueuedWrite.of(write, loop.command(write.seq())), reads.view(write.entity()));
      if (choice != null) {
        queue.decide(write.seq(), choice);
        isDecided = true;
      }
    } finally {
      loop.take(new Input.Resolved(write.seq(), isDecided));
    }
  }
}
