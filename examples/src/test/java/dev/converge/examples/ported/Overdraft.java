package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;

/** The origin and the concurrency of events, in the event handler. */
public final class Overdraft
    extends ReplicatedEventSourcedBehavior<
        Overdraft.Withdraw, Overdraft.Withdrawn, Overdraft.Ledger> {
  public static final String TYPE = "Overdraft";

  record Withdraw(int amount, ActorRef<Ledger> replyTo) {}

  record Withdrawn(int amount) {}

  record Ledger(Map<String, Integer> taken, boolean raced) {}

  static Behavior<Withdraw> create(Stage.Site site) {
    return site.replicated(TYPE, "joint", Overdraft::new);
  }

  private Overdraft(ReplicationContext replication) {
    super(replication);
  }

  @Override
  public Ledger emptyState() {
    return new Ledger(Map.of(), false);
  }

  @Override
  public CommandHandler<Withdraw, Withdrawn, Ledger> commandHandler() {
    return (ledger, it) ->
        (it.amount() == 0 ? Effect().none() : Effect().persist(new Withdrawn(it.amount())))
            .thenReply(it.replyTo(), after -> after);
  }

  @Override
  public EventHandler<Ledger, Withdrawn> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onAnyEvent((ledger, it) -> {
          Map<String, Integer> taken = new TreeMap<>(ledger.taken());
          taken.merge(getReplicationContext().origin().id(), it.amount(), Integer::sum);
          return new Ledger(taken, ledger.raced() || getReplicationContext().concurrent());
        });
  }

  public static void run(Stage stage) {
    var a = stage.spawn(0, Overdraft::create);
    var b = stage.spawn(1, Overdraft::create);
    stage.partitioned(() -> {
      stage.ask(a, new Withdraw(60, stage.out()));
      stage.ask(b, new Withdraw(70, stage.out()));
    });
    for (var replica : List.of(a, b)) {
      stage.awaitReply(
          replica,
          new Withdraw(0, stage.out()),
          "Ledger[taken={node-1=60, node-2=70}, raced=true]");
    }
  }
}
