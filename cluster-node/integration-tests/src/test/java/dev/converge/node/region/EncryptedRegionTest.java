package dev.converge.node.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.CaCertificates;
import dev.converge.node.security.CertificateAuthority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Regions of one partition whose workers use TLS, and what an application runs beside them. */
@Tag("integration")
class EncryptedRegionTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir static Path directory;
  private static TestRegion eu;
  private static TestRegion us;
  private static HttpClient http;

  @BeforeAll
  static void start() throws Exception {
    CertificateAuthority authority = CertificateAuthority.in(directory);
    eu = encrypted("eu", authority);
    us = encrypted("us", authority);
    http =
        HttpClient.newBuilder()
            .sslContext(CaCertificates.trusting(directory.resolve("ca.crt")))
            .build();
    TestRegion.connect(eu, us);
    TestRegion.found(eu, us);
    eu.start(2);
    us.awaitBalanced();
  }

  private static TestRegion encrypted(String name, CertificateAuthority authority)
      throws IOException {
    authority.issueNode(name, List.of("127.0.0.1"));
    return new TestRegion(directory, name, 1)
        .settings(
            "converge.security.tls { certificate = %s, key = %s, authorities = %s }"
                .formatted(path(name + ".crt"), path(name + ".key"), path("ca.crt")));
  }

  private static String path(String file) {
    return ConfigUtil.quoteString(directory.resolve(file).toString());
  }

  @AfterAll
  static void stop() {
    if (us != null) {
      eu.close();
      us.close();
    }
  }

  private static HttpRequest.Builder counter(TestRegion region, int worker) {
    return HttpRequest.newBuilder(
        URI.create(
            "https://127.0.0.1:" + region.http(worker).getPort() + "/v1/entities/counter/c"));
  }

  @Test
  void aWriteAtAWorkerWithoutPartitionsReachesTheOtherRegion() throws Exception {
    HttpRequest write =
        counter(eu, 3 - eu.hostOf(0))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"command\":\"increment\",\"by\":7}"))
            .build();
    assertThat(http.send(write, HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(200);

    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(
                    http.send(counter(us, 1).build(), HttpResponse.BodyHandlers.ofString()).body())
                .contains("\"value\":7"));
  }

  @Test
  void aPersistentActorRecoversOnAnotherWorker() {
    assertThat(append(1, "a")).isEqualTo("a");
    assertThat(append(2, "b")).isEqualTo("ab");
  }

  private static Object append(int worker, String letter) {
    ExtendedActorSystem system = (ExtendedActorSystem) eu.node(worker).system().classicSystem();
    ActorRef word = system.systemActorOf(Props.create(Word.class, Word::new), "word");
    return Patterns.ask(word, letter, LIMIT).toCompletableFuture().join();
  }

  @Test
  void aWorkerNeedsANameOfItsOwnAndTheSharedDirectory() throws Exception {
    Config third = ConfigLoader.load(eu.configFile(3)).raw();

    assertThatThrownBy(() -> startWith("converge.region.shared-dir = " + path("unmounted"), third))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("converge.region.shared-dir");
    // The factor shortens only this worker's wait for the name to become free.
    assertThatThrownBy(
            () -> startWith("converge.node.name = eu-1, converge-test.time-factor = 8", third))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("has the same name");
    assertThat(eu.node(1).isReady()).isTrue();
  }

  @Test
  void withoutTlsAWorkerRefusesToListenBeyondLoopback() throws Exception {
    Config plain =
        ConfigLoader.load(eu.configFile(3))
            .raw()
            .withoutPath("converge.security.tls")
            .withoutPath("converge.regions");

    assertThatThrownBy(() -> startWith("converge.actors.host = 192.0.2.1", plain))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("set converge.security.tls");
  }

  private static void startWith(String setting, Config others) throws Exception {
    ConvergeNode.builder(ConfigLoader.load(ConfigFactory.parseString(setting).withFallback(others)))
        .start()
        .close();
  }

  /** Appends one letter, responds with the word, and stops. */
  private static final class Word extends AbstractPersistentActor {
    private String word = "";

    @Override
    public String persistenceId() {
      return "word";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().match(String.class, letter -> word += letter).build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              String.class,
              letter ->
                  persist(
                      letter,
                      stored -> {
                        getSender().tell(word + stored, getSelf());
                        getContext().stop(getSelf());
                      }))
          .build();
    }
  }
}
