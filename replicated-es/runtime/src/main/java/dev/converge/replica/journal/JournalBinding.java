package dev.converge.replica.journal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Connects an actor system's journal plugin, which Pekko creates from configuration, to the
 * database that was opened before the system. Thread-safe.
 */
public final class JournalBinding implements Extension {
  private static final Id ID = new Id();

  private final CompletableFuture<JournalDatabase> database = new CompletableFuture<>();
  private final CompletableFuture<Void> requested = new CompletableFuture<>();

  private static final class Id extends AbstractExtensionId<JournalBinding> {
    @Override
    public JournalBinding createExtension(ExtendedActorSystem system) {
      return new JournalBinding();
    }
  }

  private JournalBinding() {}

  /** Returns the binding of {@code system}. */
  public static JournalBinding of(ActorSystem system) {
    return ID.get(system);
  }

  /**
   * Lets the system's journal write to {@code database}. Earlier calls to the journal wait for
   * this.
   *
   * @throws IllegalStateException if it is bound to another database
   */
  public void bind(JournalDatabase database) {
    if (!this.database.complete(database) && this.database.join() != database) {
      throw new IllegalStateException(
          "the journal of this actor system is already bound to a database");
    }
  }

  /** Completes when a plugin first needs the database, so that it can be opened on demand. */
  public CompletionStage<Void> requested() {
    return requested;
  }

  CompletionStage<JournalDatabase> database() {
    requested.complete(null);
    return database;
  }
}
