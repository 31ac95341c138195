package dev.converge.node.wiring;

import static dev.converge.node.CountingNode.LIMIT;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import dev.converge.node.wiring.LocalPartitionsTest.Notes;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

  private LoadedConfig inNewDatabase(String name) throws Exception {
    String database = "database { url = \"" + TestPostgres.newDatabase() + "\", user = postgres }";
    return config(name, "actors.journal = jdbc, actors." + database);
  }

  private static List<String> restore(LoadedConfig target, Path backup) throws Exception {
    return restore(target, backup, false);
  }

  private static List<String> restore(LoadedConfig target, Path backup, boolean dropsActors)
      throws Exception {
    List<String> notices = new ArrayList<>();
    BackupContents contents = BackupContents.check(backup);
    OfflineRestore.run(
        target.node(),
        Optional.empty(),
        contents.header().layout(),
        backup,
        contents,
        null,
        dropsActors,
        notices::add);
    return notices;
  }

  @Test
  void aBackupRestoresTheJournalOrSaysWhyNot() throws Exception {
    LoadedConfig source = inNewDatabase("source");
    Path backup = directory.resolve("backup");
    try (ConvergeNode node = ConvergeNode.builder(source).start()) {
      List<String> stored = new CopyOnWriteArrayList<>();
      notes(node.system(), stored).tell("a", ActorRef.noSender());
      await().atMost(LIMIT).until(() -> !stored.isEmpty());
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + source.node().http() + "/v1/backup"))
              .build();
      await()
          .atMost(LIMIT)
          .until(() ->
              Requests.HTTP
                      .send(request, BodyHandlers.ofFile(backup, CREATE, WRITE, TRUNCATE_EXISTING))
                      .statusCode()
                  == 200);
    }
    LoadedConfig plain = config("plain", "");
    assertThatThrownBy(() -> restore(plain, backup)).hasMessageContaining("--without-actors");
    assertThat(restore(plain, backup, true)).singleElement().asString().contains("not restored");

    LoadedConfig target = inNewDatabase("target");
    assertThat(restore(target, backup)).isEmpty();
    List<String> seen = new CopyOnWriteArrayList<>();
    try (ConvergeNode node = ConvergeNode.builder(target).withoutHttp().start()) {
      notes(node.system(), seen).tell("b", ActorRef.noSender());
      await().atMost(LIMIT).until(() -> seen.equals(List.of("a", "b")));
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
