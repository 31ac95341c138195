package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What a follower of the feed learns about events that it does not get. */
class FeedNoticesTest {
  private static final String STREAM =
      """
      event: truncated
      id: oldest
      data: {}

      event: blocked
      id: oldest
      data: {"heldBackBy":["node-1"],"blocked":"upgrade this node"}

      id: c1
      data: {"cursor":"c1","type":"bill","id":"b","event":null,"decision":"unreadable"}

      """;

  @Test
  void anUnreadableEventReachesTheListener() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    try (FakeNode node = new FakeNode(FakeNode.streams(STREAM));
        ConvergeClient client = ConvergeClient.builder().nodes(List.of(node.url())).build()) {
      client.feed("oldest", event -> heard.add(event.decision() + " " + event.hasEffect()));
      assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("unreadable false");
    }
  }

  @Test
  void aSubscriptionFromACompactedStartEnds() throws Exception {
    try (FakeNode node = new FakeNode(FakeNode.says(410, "{\"status\":410}"));
        ConvergeClient client = ConvergeClient.builder().nodes(List.of(node.url())).build()) {
      assertThat(client.feed("start", event -> {}).ended())
          .failsWithin(30, TimeUnit.SECONDS)
          .withThrowableThat()
          .withCauseInstanceOf(ProblemException.class);
    }
  }

  @Test
  void aQueryNamesItsOptionsAndItsEntriesHaveStates() throws Exception {
    String stream =
        """
        id: s1.a
        data: {"cursor":"s1.a","type":"bill","id":"b","event":null,"decision":"state","state":1}

        id: c2
        data: {"cursor":"c2","type":"bill","id":"b","event":1,"decision":"applied","hasEffect":true,"state":2}

        """;
    FeedQuery query = FeedQuery.from("states").type("bill").partition(1).withStates();
    try (FakeNode node = new FakeNode(FakeNode.says(200, "{}"));
        ConvergeClient client = ConvergeClient.builder().nodes(List.of(node.url())).build()) {
      client.feedPage(query, 5).toCompletableFuture().join();
      assertThat(node.asked)
          .contains("GET /v1/feed?from=states&type=bill&partition=1&states=true&limit=5");

      node.script = FakeNode.streams(stream);
      BlockingQueue<String> heard = new LinkedBlockingQueue<>();
      client.feed(
          query,
          entry ->
              heard.add(
                  entry.isFirstState()
                      + " "
                      + entry.event().hasEffect()
                      + " "
                      + entry.state().orElseThrow()));
      assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("true false 1");
      assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("false true 2");
    }
  }

  @Test
  void aFollowerAndAPageOfOnePartitionNameIt() throws Exception {
    try (FakeNode node = new FakeNode(FakeNode.says(200, "{}"));
        ConvergeClient client = ConvergeClient.builder().nodes(List.of(node.url())).build()) {
      client.feedPage(2, "cart", "end", 1).toCompletableFuture().join();
      assertThat(node.asked).contains("GET /v1/feed?from=end&limit=1&type=cart&partition=2");

      node.script = FakeNode.streams(STREAM);
      BlockingQueue<FeedEvent> heard = new LinkedBlockingQueue<>();
      client.feed(3, "start", heard::add);
      assertThat(heard.poll(30, TimeUnit.SECONDS)).isNotNull();
      assertThat(node.asked).contains("GET /v1/feed?from=start&partition=3");
    }
  }

  @Test
  void aDecimalIsADoubleUnlessThatWouldRoundIt() throws Exception {
    String page = "{\"events\":[0.1, 12345678901234567.89, 1e400, 7]}";
    try (FakeNode node = new FakeNode(FakeNode.says(200, page));
        ConvergeClient client = ConvergeClient.builder().nodes(List.of(node.url())).build()) {
      JsonNode numbers = client.feedPage("", "start", 5).toCompletableFuture().join().get("events");
      assertThat(numbers.get(0).numberValue()).isEqualTo(0.1);
      assertThat(numbers.get(1).decimalValue()).isEqualByComparingTo("12345678901234567.89");
      assertThat(numbers.get(2).decimalValue()).isEqualByComparingTo("1e400");
      assertThat(numbers.get(3).numberValue()).isEqualTo(7);
    }
  }
}
