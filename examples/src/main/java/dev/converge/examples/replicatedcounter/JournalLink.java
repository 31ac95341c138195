package dev.converge.examples.replicatedcounter;

import com.typesafe.config.Config;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.persistence.query.scaladsl.EventsByPersistenceIdQuery;

/**
 * The network between one replica of Pekko's Replicated Event Sourcing and the database of another.
 * It passes on the events of the JDBC read journal unchanged, but holds them back during a network
 * partition. An application would name that read journal directly.
 */
final class JournalLink implements ReadJournalProvider {
  private final ExtendedActorSystem reader;
  private final Config settings;

  /** The state of all links, which the actor systems share. Thread-safe. */
  static final class Network extends Setup {
    private String isolated = "";
    private CompletableFuture<Void> healed = CompletableFuture.completedFuture(null);

    synchronized void isolate(String replica) {
      isolated = replica;
      healed = new CompletableFuture<>();
    }

    synchronized void heal() {
      healed.complete(null);
    }

    /** Returns a stage that completes once the two replicas can reach each other. */
    synchronized CompletionStage<Void> connected(String one, String other) {
      return isolated.equals(one) || isolated.equals(other)
          ? healed
          : CompletableFuture.completedFuture(null);
    }
  }

  /** Called by Pekko. */
  JournalLink(ExtendedActorSystem reader, Config settings) {
    this.reader = reader;
    this.settings = settings;
  }

  @Override
  public EventsByPersistenceIdQuery scaladslReadJournal() {
    Network network = reader.settings().setup().get(Network.class).orElseThrow();
    String writer = settings.getString("replica");
    EventsByPersistenceIdQuery jdbc =
        PersistenceQuery.get(reader).readJournalFor(settings.getString("read-journal"));
    return (id, from, to) ->
        jdbc.eventsByPersistenceId(id, from, to)
            .asJava()
            .mapAsync(1, event -> network.connected(reader.name(), writer).thenApply(up -> event))
            .asScala();
  }

  /** Replication uses only the Scala API. */
  @Override
  public ReadJournal javadslReadJournal() {
    return new ReadJournal() {};
  }
}
