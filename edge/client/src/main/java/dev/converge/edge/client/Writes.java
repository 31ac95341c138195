package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.Input;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.crypto.SealedDocument;
import dev.converge.edge.client.view.EngineView;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The app's writes, from the command to the verdict or the decided conflict. Thread-safe. */
final class Writes {
  private final Map<Long, CompletableFuture<QueuedWrite>> verdicts = new ConcurrentHashMap<>();
  private final Map<String, ConflictRule> rules = new ConcurrentHashMap<>();
  private final Loop loop;
  private final DeviceTypes types;
  private final Shown shown;
  private final Reads reads;

  Writes(Loop loop, DeviceTypes types, Shown shown, Reads reads) {
    this.loop = loop;
    this.types = types;
    this.shown = shown;
    this.reads = reads;
  }

  Written write(EntityName name, Handling handling, JsonNode given) {
    EngineView<?, ?, ?> type = types.get(name.type());
    synchronized (loop) {
      Queued needed = loop.state().queue().get(handling.needs());
      if (needed != null && needed.status() == Status.REFUSED) {
        throw new RefusedException("it needs write " + needed.seq() + ", which was refused");
      }
      JsonNode command = encrypted(name, given);
      long seq =
          shown.add(
              name,
              type,
              command,
              () ->
                  loop.write(
                      name,
                      type.schema(),
                      command,
                      handling,
                      types.policy(name.type()).coalescer()));
      return new Written(
          seq,
          reads.view(name),
          verdicts.computeIfAbsent(seq, number -> new CompletableFuture<>()));
    }
  }

  private JsonNode encrypted(EntityName name, JsonNode command) {
    SealedDocument document = reads.sealed(name);
    try {
      return document == null ? command : document.seal(command);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns a task that completes the write's verdict if that is due. Call it while the store has
   * the write.
   */
  Runnable confirmation(Queued moved) {
    CompletableFuture<QueuedWrite> verdict =
        isConfirmed(moved) ? verdicts.remove(moved.seq()) : null;
    if (verdict == null) {
      return () -> {};
    }
    QueuedWrite write = QueuedWrite.of(moved, loop.command(moved.seq()));
    return () -> verdict.complete(write);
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
