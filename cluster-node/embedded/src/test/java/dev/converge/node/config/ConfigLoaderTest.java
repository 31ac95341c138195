package dev.converge.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.config.internal.NodeSettings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigLoaderTest {
  @TempDir Path folder;

  @Test
  void aNameIsEnoughAndTheRestHasDefaults() throws Exception {
    LoadedConfig loaded = load("converge.node.name = node-1");

    assertThat(loaded.node().withSettings(ConfigFactory.empty()))
        .isEqualTo(
            NodeConfig.builder("node-1")
                .dataDir(Path.of("data", "node-1"))
                .http(new Endpoint("127.0.0.1", 8551))
                .remote(new Endpoint("127.0.0.1", 25551))
                .peers(List.of())
                .maxBodyBytes(1024 * 1024)
                .faultsEnabled(false)
                .documents(Map.of())
                .build());
    assertThat(loaded.node().withSettings(ConfigFactory.empty()))
        .isEqualTo(NodeConfig.builder("node-1").build());
    assertThat(loaded.stopTimeout()).isEqualTo(Duration.ofSeconds(15));
  }

  @Test
  void aGracefulStopHasTheTimeForBalancersBesideItsOwn() throws Exception {
    LoadedConfig loaded = load("converge.node { name = a, drain-time = 5s, stop-timeout = 20s }");
    assertThat(loaded.node().drainTime()).isEqualTo(Duration.ofSeconds(5));
    assertThat(loaded.stopTimeout()).isEqualTo(Duration.ofSeconds(25));
  }

  @Test
  void aBuilderKeepsWhatItIsNotToldAndRefusesANameThatIsNone() {
    NodeConfig config = NodeConfig.builder("b").faultsEnabled(true).maxValueBytes(1 << 16).build();

    assertThat(config.toBuilder().build()).isEqualTo(config);
    assertThat(config.toBuilder().faultsEnabled(false).build())
        .isEqualTo(NodeConfig.builder("b").maxValueBytes(1 << 16).build());
    assertThatThrownBy(() -> NodeConfig.builder("b/2")).hasMessageContaining("not b/2");
  }

  @Test
  void everyKeyIsReadAndANodeLeavesItselfOutOfItsPeers() throws Exception {
    LoadedConfig loaded =
        load(
            """
            converge {
              node { name = b, data-dir = /var/lib/converge, stop-timeout = 1 minute }
              http {
                host = 0.0.0.0, port = 80, max-body = 2 MiB
                max-streams = 9, origins = ["https://shop.example"], names = shop.example
              }
              remote { host = b.example, port = 2552 }
              peers = [
                { name = a, remote { host = a.example, port = 2552 }, http { host = a.example, port = 80 } }
                { name = b, remote { host = b.example, port = 2552 }, http { host = b.example, port = 80 } }
              ]
              faults.enabled = on
              documents {
                note {}
                contract { resolver = manual, on-delete-update = update-wins, on-create-create = first-wins }
                profile.resolver = field-merge
              }
            }
            """);

    assertThat(loaded.node().withSettings(ConfigFactory.empty()))
        .isEqualTo(
            NodeConfig.builder("b")
                .dataDir(Path.of("/var/lib/converge"))
                .http(new Endpoint("0.0.0.0", 80))
                .remote(new Endpoint("b.example", 2552))
                .peers(
                    List.of(
                        new Peer(
                            "a", new Endpoint("a.example", 2552), new Endpoint("a.example", 80))))
                .maxBodyBytes(2 * 1024 * 1024)
                .faultsEnabled(true)
                .documents(
                    Map.of(
                        "note", rules(Resolver.FIELD_MERGE),
                        "profile", rules(Resolver.FIELD_MERGE),
                        "contract",
                            new DocumentTypeConfig(
                                Resolver.MANUAL,
                                OnDeleteUpdate.UPDATE_WINS,
                                OnCreateCreate.FIRST_WINS)))
                .httpAccess(
                    new HttpAccess(
                        9, Set.of("https://shop.example"), Set.of("shop.example", "b.example")))
                .build());
    assertThat(loaded.stopTimeout()).isEqualTo(Duration.ofMinutes(1));
  }

  @Test
  void anOriginIsNoAddressOfAPageAndANameHasNoPort() {
    assertThat(
            rejected(
                "converge { node.name = a, http { origins = [\"https://a.example/\", 7], names ="
                    + " \"a:80\" } }"))
        .contains(
            "converge.http.origins must be a list of origins such as https://shop.example, in lower"
                + " case, without a path, not \"https://a.example/\"",
            "without a path, not 7",
            "converge.http.names must be a list of host names such as shop.example, in lower case,"
                + " without a port, not \"a:80\"");
  }

  private static DocumentTypeConfig rules(Resolver resolver) {
    return new DocumentTypeConfig(resolver, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
  }

  @Test
  void allProblemsAreReportedAtOnceWithKeyLineValueAndWhatIsAllowed() {
    String message =
        rejected(
            """
            converge {
              node.name = "node 1"
              http.port = 70000
              http.max-body = 12 parsecs
              remote.host = 0.0.0.0
              faults.enabled = perhaps
              node.stop-timeout = 0s
              documents.note.resolver = newest
              htpp.port = 1
            }
            """);

    assertThat(message.lines().skip(1))
        .containsExactlyInAnyOrder(
            at(2)
                + "converge.node.name must be a name of 1 to 64 characters of [A-Za-z0-9._-], not"
                + " \"node 1\"",
            at(3) + "converge.http.port must be a port from 1 to 65535, not 70000",
            at(4)
                + "converge.http.max-body must be a size from 1 KiB to 256 MiB, not \"12 parsecs\"",
            at(5)
                + "converge.remote.host must be the address that peers connect to, not the wildcard"
                + " \"0.0.0.0\"",
            at(6) + "converge.faults.enabled must be on or off, not \"perhaps\"",
            at(7) + "converge.node.stop-timeout must be a duration from 1s to 10m, not \"0s\"",
            at(8)
                + "converge.documents.note.resolver must be one of field-merge, last-writer-wins,"
                + " manual, last-edit-wins, linearizable, not \"newest\"",
            at(9) + "converge.htpp is not a known key; did you mean converge.http?");
  }

  @Test
  void entitiesAndTheDatabaseAreRead() throws Exception {
    NodeConfig node =
        load("""
        converge {
          node.name = a
          entities {
            idle-time = 5m, max-live = 500, ask-timeout = 2s, promise-interval = 1s
            retention = 30d, archive = /var/archive
          }
          database {
            kind = postgresql, durability = power
            url = "jdbc:postgresql://db:5432/a", user = me, password = secret
          }
        }
        """)
            .node();

    assertThat(node.entities())
        .isEqualTo(
            new EntitiesConfig(
                Duration.ofMinutes(5),
                500,
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                Duration.ofDays(30),
                Optional.of(Path.of("/var/archive")),
                Path.of("plugins"),
                Map.of()));
    assertThat(node.database())
        .isEqualTo(
            new DatabaseConfig(
                DatabaseConfig.Kind.POSTGRESQL,
                "jdbc:postgresql://db:5432/a",
                "me",
                "secret",
                DatabaseConfig.Durability.POWER));
    assertThat(node.toString()).contains("jdbc:postgresql://db:5432/a").doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"upgrade.hold = off", "link.port = 25600", "link.bind-port = 0"})
  void aRemovedSettingIsAnErrorThatNamesTheRemedy(String setting) {
    String key = "converge." + setting.substring(0, setting.indexOf(' '));
    assertThatThrownBy(() -> load("converge { node.name = a, " + setting + " }"))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContainingAll("was removed", "delete " + key)
        .hasMessageNotContaining("not a known key");
  }

  @Test
  void howLargeValuesMayGrowIsSaidInBytes() throws Exception {
    assertThat(load("converge.node.name = a").node().maxValueBytes()).isEqualTo(32 << 20);
    assertThat(load("converge { node.name = a, store.max-value = 5 MiB }").node().maxValueBytes())
        .isEqualTo(5 << 20);
    assertThat(rejected("converge { node.name = a, store.max-value = 5 KiB }"))
        .contains("converge.store.max-value must be a size from 1 MiB to 1 GiB, not \"5 KiB\"");
  }

  @Test
  void rulesOfExpiryAreRead() throws Exception {
    assertThat(
            load("""
            converge {
              node.name = a
              store.expiry = [ { prefix = "session/", after = 30m }, { prefix = "", after = 1d } ]
            }
            """)
                .node()
                .storeExpiry())
        .containsExactly(
            new NodeConfig.Expiry("session/", Duration.ofMinutes(30)),
            new NodeConfig.Expiry("", Duration.ofDays(1)));
    assertThat(
            rejected(
                "converge { node.name = a, store.expiry = [ { prefix = a, after = 5ms },"
                    + " { prefix = a, after = 1s, afer = 2s }, { after = 1s } ] }"))
        .contains(
            "converge.store.expiry[0].after must be a duration from 100ms",
            "converge.store.expiry[1].prefix must be unique; \"a\" is already in the list",
            "converge.store.expiry[1].afer is not a known key; did you mean",
            "converge.store.expiry[2].prefix is missing");
  }

  @Test
  void levelsOfEntityTypesAreRead() throws Exception {
    assertThat(
            load("""
            converge {
              node.name = a
              entities.levels { cart { write = majority, read = session }, note.write = 2 }
            }
            """)
                .node()
                .entities()
                .levels())
        .containsOnly(
            Map.entry("cart", new EntitiesConfig.Levels("majority", "session")),
            Map.entry("note", new EntitiesConfig.Levels("2", EntitiesConfig.Levels.OF_TYPE)));
    assertThat(
            rejected(
                "converge { node.name = a, entities.levels"
                    + " { cart { write = all, read = 1 }, note { reads = local }, x = 1 } }"))
        .contains(
            "converge.entities.levels.cart.write must be local, majority, final, or a positive number of replicas, not \"all\"",
            "converge.entities.levels.cart.read must be local, session, majority or linearizable, not 1",
            "did you mean converge.entities.levels.note.read?",
            "converge.entities.levels.x must be an object, not 1");
  }

  @Test
  void whatIsWrongWithEntitiesAndTheDatabaseIsSaid() {
    assertThat(
            rejected(
                    """
                    converge {
                      node.name = a
                      entities.idle-time = 100ms
                      entities.max-live = 99.5
                      entities.retention = -1d
                      entities.promise-intervall = 1s
                      entities.archive = " "
                      database.url = "jdbc:postgresql://db/a"
                      database.durability = disk
                    }
                    """)
                .lines()
                .skip(1))
        .containsExactlyInAnyOrder(
            at(3) + "converge.entities.idle-time must be a duration from 1s to 1d, not \"100ms\"",
            at(4)
                + "converge.entities.max-live must be an integer from 100 to 10000000, not"
                + " 99.5",
            at(5)
                + "converge.entities.retention must be a duration such as 7d; 0s for none, not"
                + " \"-1d\"",
            at(6)
                + "converge.entities.promise-intervall is not a known key; did you mean"
                + " converge.entities.promise-interval?",
            at(7) + "converge.entities.archive must be a directory path, not \" \"",
            at(8)
                + "converge.database.url applies only to kind = postgresql; embedded databases"
                + " are always stored in converge.node.data-dir",
            at(9) + "converge.database.durability must be one of process, power, not \"disk\"");
  }

  @Test
  void postgresqlNeedsAUrlAndAUser() {
    assertThat(rejected("converge { node.name = a, database.kind = postgresql }"))
        .contains(
            "converge.database.url is missing; it must be a JDBC URL such as jdbc:postgresql://host:5432/name",
            "converge.database.user is missing");
    assertThat(
            rejected(
                "converge { node.name = a, database { kind = postgresql, user = u, url ="
                    + " \"jdbc:h2:mem:a\" } }"))
        .contains("converge.database.url must be a JDBC URL such as jdbc:postgresql://");
  }

  @Test
  void h2IsRejectedWithTheStepThatMigratesItsFiles() {
    assertThat(rejected("converge { node.name = a, database.kind = h2 }"))
        .contains("converge.database.kind can no longer be h2; delete the setting", "to SQLite");
  }

  @Test
  void aMissingNameIsReportedByItsKey() {
    assertThat(rejected("converge.http.port = 9000"))
        .contains("converge.node.name is missing; it must be a name of 1 to 64 characters");
  }

  @Test
  void aKeyThatResemblesNothingShowsTheKnownOnes() {
    assertThat(rejected("converge { node.name = a, remote.banana = 1 }"))
        .contains("converge.remote.banana is not a known key; valid keys: host, port");
  }

  @Test
  void unknownKeysAreFoundInsideListsAndDocumentTypes() {
    assertThat(
            rejected(
                """
                converge {
                  node.name = a
                  peers = [{ name = b, remote { host = b, port = 1 }, http { host = b, prot = 2 } }]
                  documents.note.on-delete-updates = update-wins
                }
                """))
        .contains(
            at(3) + "converge.peers[0].http.port is missing",
            at(3)
                + "converge.peers[0].http.prot is not a known key; did you mean"
                + " converge.peers[0].http.port?",
            at(4)
                + "converge.documents.note.on-delete-updates is not a known key; did you mean"
                + " converge.documents.note.on-delete-update?");
  }

  @Test
  void peersThatShareANameOrAnAddressAreRefused() {
    assertThat(
            rejected(
                """
                converge {
                  node.name = a
                  peers = [
                    { name = b, remote { host = b, port = 1 }, http { host = b, port = 2 } }
                    { name = b, remote { host = c, port = 1 }, http { host = c, port = 2 } }
                    { name = d, remote { host = b, port = 1 }, http { host = d, port = 2 } }
                    { name = e, remote { host = 127.0.0.1, port = 25551 }, http { host = e, port = 2 } }
                    { name = a, remote { host = a, port = 25552 }, http { host = a, port = 8551 } }
                  ]
                }
                """))
        .contains(
            "converge.peers[1].name must be unique; \"b\" is already in the list",
            "converge.peers[2].remote must be unique; b:1 is already the address of b",
            "converge.peers[3].remote must be unique; 127.0.0.1:25551 is the address of this"
                + " node, a",
            "converge.peers[4].remote is this node's own entry and must have the port of"
                + " converge.remote, 25551, not 25552");
  }

  @Test
  void valuesOfTheWrongShapeAreRefused() {
    assertThat(rejected("converge { node.name = [1], http = 8551, peers = all, documents = [] }"))
        .contains(
            "converge.node.name must be a name",
            "converge.http must be an object, not 8551",
            "converge.peers must be a list of objects, not \"all\"",
            "converge.documents must be an object, not []");
  }

  @Test
  void aPortWithAFractionIsNoPort() {
    assertThat(rejected("converge { node.name = a, http.port = 80.5 }"))
        .contains("converge.http.port must be a port")
        .contains("not 80.5");
  }

  @Test
  void documentTypesNeedValidNames() {
    assertThat(rejected("converge { node.name = a, documents { \"Big One\" {} } }"))
        .contains(
            "converge.documents.\"Big One\" must have a name of 1 to 64 characters of [a-z0-9-]");
  }

  @Test
  void oneListenerCannotBeForBothHttpAndRemoting() {
    assertThat(rejected("converge { node.name = a, http.port = 9000, remote.port = 9000 }"))
        .contains("converge.remote.port must differ from converge.http.port; both are 9000");
  }

  @Test
  void otherKeysPassThrough() throws Exception {
    LoadedConfig loaded = load("converge.node.name = a, pekko.loglevel = DEBUG");

    assertThat(loaded.raw().getString("pekko.loglevel")).isEqualTo("DEBUG");
    assertThat(loaded.raw().getString("converge.http.host")).isEqualTo("127.0.0.1");
  }

  @Test
  void systemPropertiesOutsideTheSectionsAreForSomebodyElse() {
    Config overrides =
        ConfigLoader.overrides(
            ConfigFactory.parseMap(
                Map.of(
                    "converge.seed",
                    "7",
                    "converge.log.level",
                    "WARN",
                    "converge.http.port",
                    "9001",
                    "user.name",
                    "x"),
                ConfigFactory.systemProperties().origin().description()));

    assertThat(overrides.root().unwrapped())
        .isEqualTo(Map.of("converge", Map.of("http", Map.of("port", "9001"))));
  }

  /** The settings of an actor system include the system properties. */
  @Test
  void theLogLevelIsAcceptedOnlyAsASystemProperty() throws Exception {
    Config node = ConfigFactory.parseString("converge.node.name = a");
    Map<String, String> level = Map.of("converge.log.level", "WARN", "converge.seed", "7");
    String properties = ConfigFactory.systemProperties().origin().description();

    Config withProperty = ConfigFactory.parseMap(level, properties).withFallback(node);
    assertThat(ConfigLoader.load(withProperty).node().name()).isEqualTo("a");
    Config inFile = ConfigFactory.parseMap(level, "application.conf").withFallback(node);
    assertThatThrownBy(() -> ConfigLoader.load(inFile))
        .hasMessageContaining("converge.log is not a known key");
  }

  @Test
  void overridesWinOverTheFile() throws Exception {
    LoadedConfig loaded =
        ConfigLoader.load(
            "test",
            ConfigFactory.parseString("converge { node.name = a, http.port = 1 }"),
            ConfigFactory.parseMap(Map.of("converge.http.port", "9001")));

    assertThat(loaded.node().http().port()).isEqualTo(9001);
  }

  @Test
  void anAbsentFileAndBadSyntaxSaySo() throws Exception {
    assertThatThrownBy(() -> ConfigLoader.load(folder.resolve("none.conf")))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessage("Configuration file " + folder.resolve("none.conf") + " not found.");
    assertThatThrownBy(() -> ConfigLoader.load(folder))
        .hasMessage("The configuration " + folder + " is not a file.");
    assertThat(rejected("converge { node")).contains("node.conf cannot be parsed: ");
    assertThat(rejected("converge.node.name = ${nowhere}")).contains("nowhere");
    assertThat(rejected("converge = 7")).contains("converge must be an object");
  }

  @Test
  void aFileInAnotherEncodingThanUtf8IsRefusedByNameAndLineAlsoIfItIsIncluded() throws Exception {
    String text = "converge.node {\n name = a\n data-dir = \"Zürich\" }";
    Path file = folder.resolve("other.conf");
    Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
    String problem = file + ":3 is not UTF-8; save the file as UTF-8";

    assertThatThrownBy(() -> ConfigLoader.load(file)).hasMessageEndingWith(problem);
    assertThat(rejected("include \"other\"")).endsWith(problem);
    assertThat(rejected("include \"other.conf\"")).endsWith(problem);
    assertThat(rejected("include required(file(" + ConfigUtil.quoteString(file.toString()) + "))"))
        .endsWith(problem);
    for (Charset wide : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
      Files.write(file, text.getBytes(wide));
      assertThatThrownBy(() -> ConfigLoader.load(file))
          .hasMessageEndingWith(file + ":1 is not UTF-8; save the file as UTF-8");
    }
  }

  @Test
  void lineEndsOfCrAloneAreNamedUnlessTheyAreHarmless() throws Exception {
    Path file = folder.resolve("other.conf");
    String problem = file + " ends its lines with CR alone; save it with LF or CRLF line ends";
    for (String text :
        List.of("converge.node.name = a\rconverge.http.port = 9000\r", "# a\rconverge {}\r")) {
      Files.writeString(file, text);
      assertThatThrownBy(() -> ConfigLoader.load(file)).hasMessageEndingWith(problem);
      assertThat(rejected("include \"other\"")).endsWith(problem);
    }

    Files.writeString(file, "converge {\r node.name = a\r}\r");
    assertThat(ConfigLoader.load(file).node().name()).isEqualTo("a");
  }

  @Test
  void aByteOrderMarkIsNoPartOfTheFirstKey() throws Exception {
    for (String name : List.of("marked.properties", "marked.conf", "marked.json")) {
      boolean isJson = name.endsWith(".json");
      String text = "converge.http.port=9000\r\nconverge.node.name=a\r\n";
      Path file = folder.resolve(name);
      Files.writeString(
          file,
          "\uFEFF"
              + (isJson
                  ? "{\"converge\":{\"http\":{\"port\":9000},\"node\":{\"name\":\"a\"}}}"
                  : text));
      assertThat(ConfigLoader.load(file).node().http().port()).as(name).isEqualTo(9000);
    }
    assertThat(rejected("include \"marked.properties\"")).contains("without");
  }

  @Test
  void aFileThatIsNamedWithoutADirectoryIncludesItsNeighbors() throws Exception {
    Path file = Files.createTempFile(Path.of(""), "node", ".conf");
    Path other = Path.of("other-" + file);
    try {
      Files.writeString(other, "converge.http.port = 9000");
      for (String include : List.of("include \"%s\"", "include required(\"%s\")")) {
        Files.writeString(file, "converge.node.name = a\n" + include.formatted(other));
        assertThat(ConfigLoader.load(file).node().http().port()).as(include).isEqualTo(9000);
      }

      Files.writeString(file, "converge.node.name = a\nconverge.http.port = many");
      assertThatThrownBy(() -> ConfigLoader.load(file)).hasMessageContaining(file + ":2");
    } finally {
      Files.delete(file);
      Files.deleteIfExists(other);
    }
  }

  @Test
  void theReferenceDeploymentsAreValid() throws Exception {
    Path config = Path.of("../..", "config", "local");
    for (int n = 1; n <= 3; n++) {
      NodeConfig node = ConfigLoader.load(config.resolve("node-" + n + ".conf")).node();
      assertThat(node.name()).isEqualTo("node-" + n);
      assertThat(node.http().port()).isEqualTo(8550 + n);
      assertThat(node.peers()).hasSize(2);
      assertThat(node.documents()).containsOnlyKeys("note", "profile", "contract", "memo");
    }
  }

  /** Windows refuses the tab of the first path as every system refuses its NUL. */
  @Test
  void aPathWithBackslashesSaysToUseForwardSlashes() {
    for (String path :
        List.of(
            "\"C:\\temp\\" + "u0000\"",
            "\"C:\\Users\\ada\"",
            "\"C:\\users\\ada\"",
            "C:\\data",
            "data\\one")) {
      assertThat(rejected("converge.node { name = a, data-dir = " + path + " }"))
          .contains("forward slashes")
          .doesNotContain("LC_ALL");
    }
  }

  private LoadedConfig load(String text) throws IOException, InvalidConfigException {
    return ConfigLoader.load(Files.writeString(folder.resolve("node.conf"), text));
  }

  private String rejected(String text) {
    InvalidConfigException e = catchThrowableOfType(InvalidConfigException.class, () -> load(text));
    assertThat(e).as("the configuration should be refused").isNotNull();
    return String.valueOf(e.getMessage());
  }

  private String at(int line) {
    return "  " + folder.resolve("node.conf") + ":" + line + ": ";
  }

  @Test
  void aLoadedNodeKeepsEverySectionThroughItsBuilderAndShowsNoSecret() throws Exception {
    NodeConfig node =
        load(
                "converge { node.name = a, files.enabled = on, partitions.count = 4, link.secret = sixteen-characters }")
            .node()
            .toBuilder()
            .ports(1, 2)
            .build();

    assertThat(node.files().isEnabled()).isTrue();
    assertThat(node.layout().count()).isEqualTo(4);
    assertThat(node.toString()).doesNotContain("sixteen-characters");
  }

  @Test
  void theSectionsAreReadOnceUnlessTheirSettingsChange() throws Exception {
    NodeConfig node = load("converge { node.name = a, timers.max-rate = 7 }").node();
    NodeConfig moved = NodeSettings.complete(node.toBuilder().ports(1, 2).build());
    Config other = ConfigFactory.parseString("converge.timers.max-rate = 8");

    assertThat(moved.timers()).isSameAs(node.timers());
    assertThat(node.withSettings(other).timers().maxRate()).isEqualTo(8);
  }

  @Test
  void aProgramsSettingsAreValidatedTogetherAndAtOnce() {
    Config settings =
        ConfigFactory.parseString(
            "converge { timers.max-rate = 0, files.quota = 0, actors.journal = jdbc }");

    assertThatThrownBy(() -> NodeConfig.builder("a").build().withSettings(settings))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(
            "converge.timers.max-rate must be",
            "converge.files.quota must be",
            "converge.actors.journal can be jdbc only");
  }

  @Test
  void aChangedComponentIsCheckedAgainstTheLoadedSections() throws Exception {
    NodeConfig node =
        load("converge { node.name = a, documents.note {}, lifetimes.note.expire-at = due }")
            .node();

    assertThatThrownBy(() -> node.toBuilder().documents(Map.of()).build())
        .hasMessageContaining("expire-at applies only to the types in converge.documents");
  }
}
