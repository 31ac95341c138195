package dev.converge.node.lifecycle;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.NodeBuilder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * The outside world: a hook that sends a mail for each ledger event, a webhook's receiver, and a
 * reader of the feed.
 */
final class Consumers implements AutoCloseable {
  private final WebhookReceiver receiver;
  private final boolean hasWebhook;
  private final ClockedCluster cluster;
  private final List<Integer> mails = new CopyOnWriteArrayList<>();
  private final List<Integer> read = new ArrayList<>();
  private final Set<Integer> repeatable = new TreeSet<>();
  private int recorded;
  private String cursor = "start";
  private volatile String unreachable = "";

  Consumers(ClockedCluster cluster, Path folder, boolean hasWebhook) {
    this.cluster = cluster;
    this.hasWebhook = hasWebhook;
    this.receiver = new WebhookReceiver(folder.resolve("webhook.key"));
  }

  NodeBuilder addWebhook(NodeBuilder node) {
    return hasWebhook
        ? node.settings(ConfigFactory.parseString(receiver.settings("books", "ledger", "final")))
        : node;
  }

  private List<Integer> posted() {
    return receiver.accepted().stream()
        .map(one -> one.envelope().at("/data/event/reference").asInt(-1))
        .toList();
  }

  @Override
  public void close() {
    receiver.close();
  }

  CompletionStage<?> mail(String ledger, int reference) {
    if (ledger.equals(unreachable)) {
      return CompletableFuture.failedFuture(new IllegalStateException("no such mailbox"));
    }
    mails.add(reference);
    return CompletableFuture.completedFuture(null);
  }

  /** Makes the hook fail for one ledger; the empty string makes it work for all. */
  void failFor(String ledger) {
    unreachable = ledger;
  }

  /** Reads the feed at a node as far as it goes at present. */
  void follow(int node) {
    cursor = readToEnd(node, cursor, read);
    assertThat(repeated(read)).as("repeated in the feed").isEmpty();
  }

  private String readToEnd(int node, String from, List<Integer> into) {
    String at = from;
    while (true) {
      String path =
          "/v1/feed?type=ledger&limit=100&from=" + URLEncoder.encode(at, StandardCharsets.UTF_8);
      JsonNode page = cluster.get(node, path).expect(200).body();
      for (JsonNode event : page.path("events")) {
        if (event.path("event").has("reference")) {
          into.add(event.path("event").path("reference").asInt());
        }
      }
      String next = page.path("next").asText();
      if (page.path("end").asBoolean() || next.equals(at)) {
        return next;
      }
      at = next;
    }
  }

  /** Waits until the hook and the reader have had each of these events exactly once. */
  void verify(int node, Set<Integer> references) {
    await("the feed has every event")
        .untilAsserted(() -> {
          follow(node);
          assertThat(missing(references, read)).as("missing from the feed").isEmpty();
        });
    await("the hook has had every event")
        .untilAsserted(() -> assertThat(missing(references, mails)).as("missing mails").isEmpty());
    if (hasWebhook) {
      awaitPosted(references);
    }
    Set<Integer> twice = repeated(mails);
    twice.removeAll(repeatable);
    assertThat(twice).as("repeated mails").isEmpty();
  }

  /** Limits the time without progress, because the backlog of a busy partition takes minutes. */
  private void awaitPosted(Set<Integer> references) {
    Set<Integer> left = missing(references, posted());
    while (!left.isEmpty()) {
      int before = left.size();
      left =
          await("the webhook has had more of its events")
              .pollInterval(Duration.ofMillis(250)) // each check goes through all deliveries
              .until(() -> missing(references, posted()), it -> it.size() < before);
    }
  }

  /**
   * Notes that every node is about to stop cleanly, which stores its record of the mails so far.
   */
  void recordsStored() {
    recorded = mails.size();
  }

  /**
   * A lost disk, or a backup, may lack the record of the latest mails, which are then sent again.
   */
  void allowRepeats() {
    List<Integer> all = List.copyOf(mails);
    repeatable.addAll(all.subList(recorded, all.size()));
  }

  /** Checks that a new reader gets through whatever compaction has left, in the same order. */
  void verifyNewReader(int node) {
    List<Integer> left = new ArrayList<>();
    readToEnd(node, "oldest", left);
    assertThat(left).isNotEmpty().endsWith(read.get(read.size() - 1));
    assertThat(read).containsSubsequence(left);
  }

  private static Set<Integer> repeated(List<Integer> found) {
    Set<Integer> all = new TreeSet<>();
    return found.stream()
        .filter(one -> !all.add(one))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<Integer> missing(Set<Integer> wanted, List<Integer> found) {
    Set<Integer> missing = new TreeSet<>(wanted);
    found.forEach(missing::remove);
    return missing;
  }
}
