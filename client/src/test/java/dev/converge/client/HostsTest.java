package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.client.Nodes.Node;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The choice of a partition's host, in virtual time. */
class HostsTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final Nodes nodes =
      new Nodes(Stream.of("http://a", "http://b", "http://c").map(URI::create).toList(), 0);
  private final Node a = nodes.all().get(0);
  private final Node b = nodes.all().get(1);
  private final Node c = nodes.all().get(2);
  private final List<Long> searches = new ArrayList<>();
  private long now;
  private final Hosts hosts = new Hosts(nodes, () -> searches.add(now / SECOND), 0);

  static String header(String region, String hosted) {
    return "region=\"%s\", partitions=4, key-segments=1, hosted=(%s)".formatted(region, hosted);
  }

  private void says(Node node, String region, String hosted) {
    hosts.responded(node, header(region, hosted), "run", now);
  }

  private Node hostOf(int partition) {
    return hosts.choose(placement -> partition, now);
  }

  @Test
  void theHashFunctionsAreThoseOfTheNode() throws IOException {
    List<String> lines = Files.readAllLines(Path.of("src/test/resources/partition-vectors.txt"));
    assertThat(lines.stream().filter(line -> !line.startsWith("#")))
        .isNotEmpty()
        .allSatisfy(line -> {
          String[] it = line.split(" ");
          var layout = new Placement("eu", Integer.parseInt(it[0]), Integer.parseInt(it[1]), 0);
          assertThat(layout.ofEntity(it[2])).isEqualTo(Integer.parseInt(it[3]));
          assertThat(layout.ofStoreKey(it[2])).isEqualTo(Integer.parseInt(it[4]));
        });
  }

  @Test
  void unknownFieldsAreIgnoredAndAnInvalidHeaderIsNone() {
    assertThat(
            Placement.parse(
                "new, later=1, region=\"eu\", partitions=64, key-segments=2, hosted=(0 63)"))
        .contains(new Placement("\"eu\"", 64, 2, Long.MIN_VALUE + 1));
    assertThat(
            List.of("", "=", "region=eu", header("eu", "x"), header("eu", "1").replace("=4", "=0")))
        .allSatisfy(header -> assertThat(Placement.parse(header)).isEmpty());
  }

  @Test
  void plainNodesAreNeverSearched() {
    assertThat(hostOf(1)).isSameAs(a);
    assertThat(searches).isEmpty();
  }

  @Test
  void requestsStayInTheRegionOfThePreferredNodeUntilThatFails() {
    says(a, "eu", "0");
    says(b, "us", "0 1 2 3");
    says(c, "eu", "1");
    assertThat(List.of(hostOf(0), hostOf(1), hostOf(2))).containsExactly(a, c, a);

    nodes.failed(a, now);

    assertThat(hostOf(1)).isSameAs(b);
  }

  @Test
  void aHostIsSkippedWhileItIsUnableOrBusyAndAfterAFailureUntilItResponds() {
    says(a, "eu", "0");
    says(b, "eu", "1");
    nodes.unable(b, now);
    assertThat(hostOf(1)).isSameAs(a);
    now += 11 * SECOND;
    assertThat(hostOf(1)).isSameAs(b);
    nodes.busy(b, now, Duration.ofSeconds(1));
    assertThat(hostOf(1)).isSameAs(a);

    hosts.lost(b);
    now += 60 * SECOND;
    assertThat(hostOf(1)).isSameAs(a);
    says(b, "eu", "1");
    assertThat(hostOf(1)).isSameAs(b);
  }

  @Test
  void searchesForAMissingHostSlowDownUntilSomethingMoves() {
    says(a, "eu", "0 1");
    for (; now < 100 * SECOND; now += SECOND / 4) {
      says(a, "eu", "0 1");
      hostOf(2);
    }
    assertThat(searches).containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 61L, 91L);

    says(a, "eu", "0");
    hostOf(0);
    assertThat(searches).as("the host is known").hasSize(8);
    hostOf(1);
    assertThat(searches).endsWith(100L);
  }

  @Test
  void aUrlWithSeveralWorkersBehindItIsNoHost() {
    says(a, "eu", "0");
    says(c, "eu", "1");
    hosts.responded(b, header("eu", "0"), "one", now);
    hosts.responded(b, header("eu", "1"), "another", now);

    assertThat(hostOf(1)).isSameAs(c);
  }

  @Test
  void aListedWorkerTakesOnlyItsOwnPartitionsAndOnlyWhileItIsListed() {
    says(a, "eu", "1");
    hosts.offer(List.of(URI.create("http://pod"), a.url()), now);
    Node pod = hosts.candidates().get(0);
    assertThat(hosts.candidates()).containsExactly(pod, a, b, c);
    assertThat(hostOf(1)).isSameAs(a);
    says(pod, "eu", "1");
    assertThat(hostOf(1)).isSameAs(pod);

    nodes.all().forEach(node -> nodes.unable(node, now));
    nodes.answered(pod, now);
    assertThat(hostOf(2)).isSameAs(a);

    hosts.offer(List.of(), now);
    says(pod, "eu", "1");
    assertThat(hostOf(1)).isSameAs(a);
  }
}
