package dev.converge.examples.takeover;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.engine.event.OriginId;
import dev.converge.examples.Await;
import dev.converge.examples.JdbcJournal;
import dev.converge.examples.JsonEvents;
import dev.converge.examples.NodesInJvm;
import dev.converge.examples.takeover.OldCart.Added;
import dev.converge.examples.takeover.OldCart.Event;
import dev.converge.examples.takeover.OldCart.Removed;
import dev.converge.examples.takeover.OldCart.Take;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.extension.Converge;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs stock Pekko and Converge in the same three actor systems, and moves the data over. */
@Command(
    name = "side-by-side",
    description = "Move Distributed Data and a persistent actor to Converge in a running cluster.",
    mixinStandardHelpOptions = true)
public final class SideBySide implements ExampleMain {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int MEMBERS = 3;
  private static final String SETTINGS =
      """
      pekko { actor.provider = cluster, loglevel = ERROR
        remote.artery.canonical { hostname = "127.0.0.1", port = %s }
        cluster { seed-nodes = [ "pekko://shop@127.0.0.1:%s" ], jmx.enabled = off } }
      converge { first-nodes = 3, node { name = node-%s, data-dir = %s }, remote.port = %s }
      converge.link.secret = the-same-on-all-members
      """;

  @Spec private CommandSpec spec = CommandSpec.create();
  private final List<ActorSystem<Void>> members = new ArrayList<>();

  @Override
  public Integer call() throws IOException, SQLException, InterruptedException {
    Path folder = Files.createTempDirectory("converge-example-");
    try {
      start(folder);
      say("1. Three members run Pekko Distributed Data, Pekko Persistence JDBC and Converge.");
      usePekko();
      say("2. The old actors get no more writes, and one member copies their data.");
      copy(members.get(0));
      say("   It copies them again, as it would after a crash. Nothing is counted twice.");
      copy(members.get(0));
      say("3. Each member counts a visit and adds a bread, now with Converge.");
      return useConverge() ? 0 : 1;
    } finally {
      members.forEach(ActorSystem::terminate); // also stops the nodes
      members.forEach(member -> join(member.getWhenTerminated()));
      NodesInJvm.delete(folder);
    }
  }

  private void start(Path folder) throws IOException, SQLException, InterruptedException {
    String url = "jdbc:h2:file:" + folder.resolve("shop");
    JdbcJournal.createTables(url);
    int port = FreePorts.row(2 * MEMBERS, new Random());
    for (int i = 0; i < MEMBERS; i++) {
      String own =
          SETTINGS.formatted(
              port + i,
              port,
              i + 1,
              ConfigUtil.quoteString(folder.resolve("node-" + (i + 1)).toString()),
              port + MEMBERS + i);
      Config config = ConfigFactory.parseString(own).withFallback(OldShop.settings(url));
      ActorSystem<Void> member = ActorSystem.create(Behaviors.empty(), "shop", config);
      members.add(member);
      Converge.start(member, node -> node.host(NewCart.TYPE).withoutHttp());
    }
    for (ActorSystem<Void> member : members) {
      Await.until(LIMIT, node(member)::isReady, isReady -> isReady);
      Await.until(LIMIT, new OldVisits(member)::replicas, count -> count == MEMBERS);
    }
  }

  private void usePekko() {
    members.forEach(member -> new OldVisits(member).count("home"));
    ActorSystem<Void> host = members.get(1);
    say("   Visits on Pekko: " + new OldVisits(host).read());
    ActorRef<Take> cart = host.systemActorOf(new OldCart("ada"), "cart-ada", Props.empty());
    for (Event event : List.of(new Added("tea", 2), new Added("milk", 1), new Removed("milk"))) {
      CompletionStage<SortedMap<String, Integer>> items =
          AskPattern.ask(cart, replyTo -> new Take(event, replyTo), LIMIT, host.scheduler());
      say("   Cart on Pekko: " + event + " " + join(items));
    }
  }

  private static void copy(ActorSystem<Void> member) {
    new NewVisits(member).startWith(new OldVisits(member).read());

    var json = new JsonEvents<>(Event.class);
    var cart = node(member).entities().get(NewCart.TYPE, "ada");
    join(
        PersistenceQuery.get(member)
            .getReadJournalFor(CurrentEventsByPersistenceIdQuery.class, "jdbc-read-journal")
            .currentEventsByPersistenceId("Cart|ada", 0, Long.MAX_VALUE)
            .mapAsync(
                1,
                old -> {
                  Take take =
                      new Take(json.read((String) old.event()), ReplicatedEventSourcing.noReply());
                  // The request id makes a repetition harmless.
                  return cart.run(
                      take,
                      RunOptions.DEFAULT
                          .withRequest(new OriginId("old-" + old.sequenceNr()))
                          .withLimit(LIMIT));
                })
            .run(member));
  }

  private boolean useConverge() throws InterruptedException {
    for (ActorSystem<Void> member : members) {
      new NewVisits(member).count("home");
      join(
          node(member)
              .entityRefFor(NewCart.TYPE, "ada")
              .<SortedMap<String, Integer>>ask(
                  replyTo -> new Take(new Added("bread", 1), replyTo), LIMIT));
    }
    String expected = "visits {home=6}, cart {bread=3, tea=2}";
    boolean isComplete = true;
    for (ActorSystem<Void> member : members) {
      var cart = node(member).entities().get(NewCart.TYPE, "ada");
      String seen =
          Await.until(
              LIMIT,
              () -> "visits " + new NewVisits(member).read() + ", cart " + join(cart.get()).state(),
              expected::equals);
      say("   " + node(member).name() + ": " + seen);
      isComplete &= seen.equals(expected);
    }
    return isComplete;
  }

  private static ConvergeNode node(ActorSystem<Void> member) {
    return join(Converge.get(member).started());
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(2 * LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
