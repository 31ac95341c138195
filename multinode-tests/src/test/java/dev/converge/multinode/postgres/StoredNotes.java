package dev.converge.multinode.postgres;

import dev.converge.node.ConvergeNode;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;

/** A persistent actor that stores one string and stops. */
final class StoredNotes extends AbstractPersistentActor {
  private static int count;

  private final String id;

  private StoredNotes(String id) {
    this.id = id;
  }

  /** Starts such actors until the node's JDBC journal in {@code schema} has an event of one. */
  static void store(ConvergeNode node, Postgres server, String schema) {
    String prefix = "notes-" + count++ + "-";
    Postgres.until(
        "an actor has persisted",
        () -> {
          String id = prefix + count++;
          ((ExtendedActorSystem) node.system().classicSystem())
              .systemActorOf(Props.create(StoredNotes.class, () -> new StoredNotes(id)), id)
              .tell("note", ActorRef.noSender());
          String rows = "%s_actors.event_journal WHERE persistence_id LIKE '%s%%'";
          return server.count(rows.formatted(schema, prefix)) > 0;
        });
  }

  @Override
  public String persistenceId() {
    return id;
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder().matchAny(event -> {}).build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(String.class, note -> persist(note, stored -> getContext().stop(getSelf())))
        .build();
  }
}
