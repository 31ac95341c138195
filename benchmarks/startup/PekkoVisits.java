import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.GCounter;
import org.apache.pekko.cluster.ddata.GCounterKey;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/**
 * The README's program on Pekko alone, for beside-release.mjs: a cluster of one node, with an actor
 * on Persistence JDBC and a counter in Distributed Data. The journal is H2, in memory, because the
 * plugin does not support SQLite.
 */
final class PekkoVisits extends EventSourcedBehavior<ActorRef<Long>, Long, Long> {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SETTINGS =
      """
      pekko {
        actor.provider = cluster
        remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
        persistence.journal.plugin = jdbc-journal
        persistence.snapshot-store.plugin = jdbc-snapshot-store
      }
      slick {
        profile = "slick.jdbc.H2Profile$"
        db { url = "jdbc:h2:mem:visits;DB_CLOSE_DELAY=-1;DATABASE_TO_UPPER=false", driver = org.h2.Driver }
      }
      jdbc-journal.slick = ${slick}
      jdbc-snapshot-store.slick = ${slick}
      """;

  private PekkoVisits() {
    super(PersistenceId.ofUniqueId("home"));
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<ActorRef<Long>, Long, Long> commandHandler() {
    return (sum, replyTo) -> Effect().persist(5L).thenReply(replyTo, next -> next);
  }

  @Override
  public EventHandler<Long, Long> eventHandler() {
    return Long::sum;
  }

  public static void main(String[] args) throws Exception {
    var config = ConfigFactory.load(ConfigFactory.parseString(SETTINGS));
    var system = ActorSystem.create(Behaviors.empty(), "visits", config);
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    SchemaUtils.createIfNotExists(system).toCompletableFuture().get();
    var visits = system.systemActorOf(new PekkoVisits(), "home", Props.empty());
    var sum = AskPattern.<ActorRef<Long>, Long>ask(visits, to -> to, TIMEOUT, system.scheduler());
    System.out.println("visits: " + sum.toCompletableFuture().get());

    DistributedData data = DistributedData.get(system);
    AskPattern.<Replicator.Command, Replicator.UpdateResponse<GCounter>>ask(
            data.replicator(),
            to ->
                new Replicator.Update<>(
                    GCounterKey.create("runs"),
                    GCounter.empty(),
                    Replicator.writeLocal(),
                    to,
                    counter -> counter.increment(data.selfUniqueAddress(), 1)),
            TIMEOUT,
            system.scheduler())
        .toCompletableFuture()
        .get();
    System.out.println("runs: 1");
    system.terminate();
  }
}
