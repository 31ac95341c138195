package dev.converge.replica.entity;

/** Runs the commands that must be linearizable in turns, until they are final. Thread-safe. */
public interface CommandOrder {
  /** Returns whether an entity is linearizable. */
  boolean handles(String key);

  /** Takes over work that is a new command that must be linearizable; returns whether it did. */
  boolean intercepts(String key, EntityMsg.Work work);

  /** Queues a command. */
  void submit(String key, QueuedCommand command);

  /** Returns the number of an entity's commands that run or wait. */
  int waiting(String key);

  /** Signals a committed row, before any final time that depends on it takes effect. */
  void committed(String key);

  /** See {@link EntityHost#holdBehind}. */
  long holdBehind(String key);

  /** Fails all commands, once the entities have stopped. */
  void close();
}
