package dev.converge.node;

import static dev.converge.node.CountingNode.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.LocalPartitionsTest.Notes;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.testing.Loopback;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Persistent actors on plain nodes that choose {@code pekko-persistence-jdbc}. */
@Tag("integration")
class JdbcActorJournalTest {
  @TempDir Path directory;

  private LoadedConfig config(String name, String more) throws InvalidConfigException {
    String own = Loopback.settings(Loopback.peer(name), directory.resolve(name));
    return ConfigLoader.load(ConfigFactory.parseString(own + "converge { " + more + " }"));
  }

  private static ActorRef notes(ActorSystem<Void> system, List<String> seen) {
    return ((ExtendedActorSystem) system.classicSystem())
        .systemActorOf(Props.create(Notes.class, () -> new Notes(seen)), "notes");
  }

  @Test
  void anActorPersistsInTheNodesDatabaseAndRecoversInTheClusterOfANodeThatSharesIt()
      throws Exception {
    String url = TestPostgres.newDatabase();
    String database = "database { url = \"" + url + "\", user = postgres }";
    LoadedConfig own =
        config("own", "actors.journal = jdbc, database.kind = postgresql, " + database);
    List<String> stored = new CopyOnWriteArrayList<>();
    try (ConvergeNode node = ConvergeNode.builder(own).withoutHttp().start()) {
      notes(node.system(), stored).tell("a", ActorRef.noSender());
      await().atMost(LIMIT).until(() -> !stored.isEmpty());
    }
    try (Connection connection = DriverManager.getConnection(url, "postgres", "");
        Statement query = connection.createStatement();
        ResultSet row =
            query.executeQuery("SELECT persistence_id FROM public_actors.event_journal")) {
      assertThat(row.next()).isTrue();
      assertThat(row.getString(1)).isEqualTo("notes");
    }

    LoadedConfig sharing = config("sharing", "actors.journal = jdbc, actors." + database);
    List<String> recovered = new CopyOnWriteArrayList<>();
    try (ConvergeNode node = ConvergeNode.builder(sharing).withoutHttp().start()) {
      node.startActors(ConfigFactory.empty(), system -> notes(system, recovered));
      await().atMost(LIMIT).until(() -> recovered.equals(List.of("a")));
    }
  }

  @Test
  void aJournalWithoutItsDatabaseIsRejected() {
    assertThatThrownBy(() -> config("a", "actors.journal = jdbc"))
        .hasMessageContainingAll("converge.actors.journal", "kind = postgresql");
    assertThatThrownBy(
            () -> config("a", "actors.database { url = \"jdbc:postgresql://db/a\", user = a }"))
        .hasMessageContaining("applies only to converge.actors.journal = jdbc");
    assertThatThrownBy(() -> config("a", "actors { journal = jdbc, database.user = a }"))
        .hasMessageContaining("converge.actors.database.url");
  }
}
