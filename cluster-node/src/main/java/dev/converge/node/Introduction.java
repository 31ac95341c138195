package dev.converge.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cluster.PeerHttp;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.json.Json;
import dev.converge.pekko.connection.Secret;
import dev.converge.pekko.membership.Replicas;
import dev.converge.pekko.threads.Worker;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that is not in a set of replicas yet tells its peers who and where it is, over HTTP, until
 * it is: so it can join those whose configuration does not name it.
 */
final class Introduction implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Introduction.class);
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private final NodeConfig config;
  private final Replicas replicas;
  private final Secret secret;
  private final Predicate<String> refusesSecret;
  private final PeerHttp http;
  private final Worker timer;

  private Introduction(
      NodeConfig config,
      Replicas replicas,
      Secret secret,
      Predicate<String> refusesSecret,
      CompletableFuture<Throwable> ended) {
    this.secret = secret;
    this.refusesSecret = refusesSecret;
    this.config = config;
    this.replicas = replicas;
    this.http = PeerHttp.of(config, Duration.ofSeconds(1));
    this.timer = new Worker("introduction", 1, ended);
  }

  /**
   * Begins.
   *
   * @param refusesSecret tells the peers that would refuse each attempt, and audit it
   * @param ended gets the error that ends the thread
   */
  static Introduction start(
      NodeConfig config,
      Replicas replicas,
      Secret secret,
      Predicate<String> refusesSecret,
      CompletableFuture<Throwable> ended) {
    Introduction introduction = new Introduction(config, replicas, secret, refusesSecret, ended);
    introduction.timer.repeat(Duration.ZERO, PAUSE, introduction::introduce);
    return introduction;
  }

  private void introduce() {
    if (replicas.set() != null) {
      timer.shutdown();
      return;
    }
    ObjectNode body =
        Json.object().put("name", config.name()).put("remote", config.remote().toString());
    String signature = secret.sign(config.name() + " " + config.remote());
    for (NodeConfig.Peer peer : config.peers()) {
      if (refusesSecret.test(peer.name())) {
        continue;
      }
      HttpRequest request =
          HttpRequest.newBuilder(http.uri(peer.http(), "/v1/replicas/introduce"))
              .timeout(PAUSE)
              .header("Content-Type", "application/json")
              .header(PeerHttp.SIGNATURE_HEADER, signature)
              .POST(BodyPublishers.ofString(body.toString()))
              .build();
      http.client()
          .sendAsync(request, BodyHandlers.discarding())
          .whenComplete(
              (answer, error) -> {
                if (error != null) {
                  LOG.debug("cannot introduce this node to {} yet", peer.name(), error);
                }
              });
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
