package dev.converge.examples.takeover;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.examples.JdbcJournal;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The legacy application: an actor system of carts with an H2 journal. Not thread-safe. */
final class OldShop implements AutoCloseable {
  static final String USER = JdbcJournal.USER;

  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String SETTINGS =
      """
      pekko {
        loglevel = WARNING
        stdout-loglevel = OFF
        loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
        coordinated-shutdown.run-by-jvm-shutdown-hook = off
        persistence.journal.plugin = jdbc-journal
        persistence.snapshot-store.plugin = pekko.persistence.no-snapshot-store
      }
      jdbc-journal.slick {
        profile = "slick.jdbc.H2Profile$"
        db { driver = "org.h2.Driver", url = "%s", user = "%s", password = "" }
      }
      jdbc-read-journal.slick = ${jdbc-journal.slick}
      """;

  private final ActorSystem<Void> system;
  private final Map<String, ActorRef<OldCart.Take>> carts = new HashMap<>();

  /** Starts the application on a new database. */
  OldShop(String url) throws SQLException, IOException {
    JdbcJournal.createTables(url);
    system = ActorSystem.create(Behaviors.empty(), "shop", settings(url));
  }

  /** Returns the settings of an actor system whose journal is in this database. */
  static Config settings(String url) {
    return ConfigFactory.parseString(SETTINGS.formatted(url, USER))
        .resolve()
        .withFallback(ConfigFactory.load());
  }

  /** Applies an event to a cart and returns the resulting contents. */
  SortedMap<String, Integer> take(String cart, OldCart.Event event) {
    ActorRef<OldCart.Take> actor =
        carts.computeIfAbsent(
            cart, id -> system.systemActorOf(new OldCart(id), "cart-" + id, Props.empty()));
    return AskPattern.<OldCart.Take, SortedMap<String, Integer>>ask(
            actor, replyTo -> new OldCart.Take(event, replyTo), LIMIT, system.scheduler())
        .toCompletableFuture()
        .join();
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
