package dev.converge.pekko.entity;

import dev.converge.engine.fold.UserCode;
import dev.converge.pekko.snapshot.CheckpointForm;
import dev.converge.pekko.snapshot.EntityCheckpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The schedule for writing an entity's checkpoints. Confined to the entity's actor. */
final class Checkpointing<S, E> {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpointing.class);

  private final String key;
  private final EntityKind<?, E, S> kind;
  private final EntityHost host;

  /** The number of events that the last checkpoint covers. */
  private long covered;

  /** The number of events before the last history mark; initially those released at load time. */
  private long marked;

  private long written;
  private boolean due;

  Checkpointing(String key, EntityKind<?, E, S> kind, EntityHost host) {
    this.key = key;
    this.kind = kind;
    this.host = host;
    this.written = host.nanoTime();
  }

  /** Initializes the counts from a freshly loaded entity. */
  void loaded(EntityMemory<S, E> memory) {
    covered = memory.replica().fold().released();
    marked = covered;
  }

  /**
   * Makes a checkpoint due after events were reloaded, since the last one does not serve the new
   * events.
   */
  void restored() {
    due = true;
  }

  /** Writes a checkpoint if one is due after events left memory. */
  void settled(EntityMemory<S, E> memory) {
    long fresh = memory.replica().fold().released() - covered;
    if ((due && fresh != 0)
        || (fresh >= host.checkpointEvents()
            && host.nanoTime() - written >= host.checkpointInterval().toNanos())) {
      write(memory);
    }
  }

  /** Writes a checkpoint as the entity leaves memory, if enough events are new. */
  void leaves(EntityMemory<S, E> memory) {
    long fresh = memory.replica().fold().released() - covered;
    if (fresh > 0 && fresh >= host.checkpointEvents() / 10) {
      write(memory);
    }
  }

  private void write(EntityMemory<S, E> memory) {
    written = host.nanoTime();
    covered = memory.replica().fold().released();
    due = false;
    CheckpointForm<S, E> form = kind.form();
    if (form == null || !memory.mayStoreCheckpoint() || host.isRefolding(key)) {
      return;
    }
    EntityCheckpoint<S, E> checkpoint = memory.checkpoint();
    if (checkpoint.position() == 0) {
      return; // as much as none
    }
    try {
      byte[] bytes = UserCode.call("the state codec", () -> form.encode(checkpoint));
      if (covered - marked >= OldEvents.spacing(bytes, OldEvents.SPACING)) {
        marked = covered;
        host.checkpoints().saveMark(key, OldEvents.markOf(checkpoint), bytes);
      }
      host.checkpoints()
          .save(key, checkpoint.position(), bytes)
          .whenComplete(
              (done, error) -> {
                if (error != null) {
                  LOG.info("a checkpoint of {} is not stored: {}", key, error.getMessage());
                }
              });
    } catch (RuntimeException e) {
      LOG.warn("a checkpoint of {} cannot be made: {}", key, e.getMessage());
    }
  }
}
