package dev.converge.node.http.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Requests.Answer;
import dev.converge.node.http.Router;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FinalFeed.Page;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.FinalFeed.ResultWithStates;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.pekko.feed.FeedPlace;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The feed's routes over a feed of counters that grow by one. */
class FeedRoutesTest implements FeedHost {
  private static final BigInteger STATE = BigInteger.TEN;

  private final Router router = new Router();
  private final Requests requests = new Requests(router);
  private final List<FeedEvent> events = new ArrayList<>();
  private CompletableFuture<Void> moved = new CompletableFuture<>();
  private boolean gone;
  private List<ReplicaId> down = List.of();
  private @Nullable String blocked;

  @BeforeEach
  void routes() {
    HostedTypes types = new HostedTypes(List.of(new CounterType()));
    new FeedRoutes(this, types, new FakeEntities().names()).addTo(router);
  }

  @AfterEach
  void close() {
    requests.close();
  }

  private void add(String type) {
    add(type, Decision.apply(), null);
  }

  private synchronized void add(
      String type, Decision<CounterType.Added> decision, @Nullable Dot duplicateOf) {
    long lsn = 1L + events.size();
    HybridTimestamp time = new HybridTimestamp(1_000 + lsn, 0);
    FeedCursor cursor =
        new FeedCursor(
            new FeedPlace(time, FakeEntities.R1, lsn),
            VersionVector.empty().with(FakeEntities.R1, lsn));
    ReplicatedEvent<CounterType.Added> event =
        ReplicatedEvent.of(
            new Dot(FakeEntities.R1, lsn),
            time,
            CausalContext.empty(),
            1,
            null,
            EventFields.NONE.by("shop"),
            new CounterType.Added(BigInteger.valueOf(lsn)),
            new byte[0]);
    Folded<CounterType.Added> folded = new Folded<>(event, decision, List.of(), duplicateOf, true);
    events.add(new FeedEvent(cursor, new FinalEvent<>(type, "c" + lsn, folded)));
    CompletableFuture<Void> before = moved;
    moved = new CompletableFuture<>();
    before.complete(null);
  }

  @Override
  public synchronized CompletionStage<Result> read(
      FeedCursor from, int limit, Predicate<EntityKey> wanted) {
    if (gone) {
      return CompletableFuture.failedFuture(new FeedGoneException("begin anew"));
    }
    FeedPlace last = from.last();
    int begin = last == null ? 0 : (int) last.lsn();
    List<FeedEvent> page = events.subList(begin, Math.min(events.size(), begin + limit));
    FeedCursor next = page.isEmpty() ? from : page.get(page.size() - 1).cursor();
    List<FeedEvent> shown =
        page.stream()
            .filter(one -> wanted.test(new EntityKey(one.event().type(), one.event().id())))
            .toList();
    boolean truncated = last == null && events.size() > 3;
    return CompletableFuture.completedFuture(
        new Result(new Page(shown, next, page.size() < limit, truncated), List.of(), blocked));
  }

  @Override
  public CompletionStage<ResultWithStates> readWithStates(
      FeedCursor from, int limit, Predicate<EntityKey> wanted) {
    return read(from, limit, wanted)
        .thenApply(result ->
            new ResultWithStates(
                result, Collections.<Object>nCopies(result.page().events().size(), STATE)));
  }

  /** Has one state, and one entity whose code fails, before the first event. */
  @Override
  public CompletionStage<FirstStates> firstStates(
      String from, int limit, String type, Predicate<EntityKey> wanted) {
    if (!from.equals(FirstStates.START)) {
      throw new IllegalArgumentException("invalid feed cursor");
    }
    HybridTimestamp time = new HybridTimestamp(900, 0);
    VersionVector version = VersionVector.empty().with(FakeEntities.R1, 4);
    List<FirstStates.Entry> entries =
        List.of(
            new FirstStates.Entry(
                "s1.a", new EntityKey("counter", "a"), time, version, STATE, null),
            new FirstStates.Entry(
                "s1.b", new EntityKey("counter", "b"), time, version, null, "onEvent threw"));
    return CompletableFuture.completedFuture(new FirstStates(entries, "start", false, null));
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return CompletableFuture.completedFuture(down);
  }

  @Override
  public FeedCursor cursor(String text) {
    return FeedCursor.parse(text);
  }

  @Override
  public FeedHost partition(int number) {
    if (number != 0) {
      throw new IllegalArgumentException("partition " + number + " does not exist");
    }
    return this;
  }

  @Override
  public ReplicaId self() {
    return FakeEntities.R1;
  }

  @Override
  public boolean isHosted(String type) {
    return !type.equals("coupon");
  }

  @Override
  public CompletionStage<Boolean> isOnlyElsewhere(String type) {
    return CompletableFuture.completedFuture(!isHosted(type));
  }

  @Override
  public synchronized CompletionStage<FeedCursor> end() {
    return CompletableFuture.completedFuture(
        events.isEmpty() ? FeedCursor.START : events.get(events.size() - 1).cursor());
  }

  @Override
  public synchronized CompletionStage<Void> moved() {
    return moved;
  }

  @Test
  void firstStatesAreEntriesAndEventsHaveAStateOnlyOnRequest() throws Exception {
    add("counter");
    Answer states = requests.call("GET", "/v1/feed?from=states", "");
    assertThat(states.body().at("/events/0"))
        .hasToString(
            "{\"cursor\":\"s1.a\",\"type\":\"counter\",\"id\":\"a\",\"time\":\"900.0\","
                + "\"event\":null,\"hasEffect\":false,\"dot\":{\"replica\":\"\",\"seq\":0},\"state\":{\"value\":10},"
                + "\"version\":{\"node-1\":4},\"decision\":\"state\",\"reason\":null}");
    assertThat(states.body().at("/events/1/decision").asText()).isEqualTo("unreadable");
    assertThat(states.body().at("/events/1/reason").asText()).isEqualTo("onEvent threw");
    assertThat(states.body().get("end").booleanValue()).isFalse();

    String next = "/v1/feed?from=" + states.body().get("next").asText();
    assertThat(requests.call("GET", next, "").body().at("/events/0").has("state")).isFalse();
    assertThat(requests.call("GET", next + "&states=true", "").body().at("/events/0/state"))
        .hasToString("{\"value\":10}");
    assertThat(requests.call("GET", next + "&states=yes", "").status()).isEqualTo(400);
    assertThat(requests.call("GET", "/v1/feed?from=s1.x", "").status()).isEqualTo(400);
  }

  @Test
  void pagesFollowEachOtherByTheirCursors() throws Exception {
    for (int i = 0; i < 3; i++) {
      add("counter");
    }
    Answer first = requests.call("GET", "/v1/feed?limit=2", "");
    assertThat(first.body().get("events")).hasSize(2);
    assertThat(first.body().get("end").booleanValue()).isFalse();
    assertThat(first.body().at("/events/0").toString())
        .startsWith("{\"cursor\":\"")
        .endsWith(
            "\"type\":\"counter\",\"id\":\"c1\",\"dot\":{\"replica\":\"node-1\",\"seq\":1},"
                + "\"time\":\"1001.0\",\"by\":\"shop\",\"dependencies\":{},"
                + "\"event\":{\"event\":\"incremented\",\"by\":1},\"decision\":\"applied\","
                + "\"reason\":null,\"hasEffect\":true}");
    String next = first.body().get("next").textValue();
    Answer second = requests.call("GET", "/v1/feed?limit=2&from=" + next, "");
    assertThat(second.body().get("events")).hasSize(1);
    assertThat(second.body().get("end").booleanValue()).isTrue();
    assertThat(second.body().at("/events/0/id").textValue()).isEqualTo("c3");
    assertThat(requests.call("GET", "/v1/feed?from=end", "").body().get("events")).isEmpty();
    assertThat(requests.call("GET", "/v1/feed?type=counter", "").body().get("events")).hasSize(3);
    add("cart");
    Answer all = requests.call("GET", "/v1/feed", "");
    assertThat(all.body().get("events")).as("of types that have an HTTP form").hasSize(3);
    assertThat(all.body().get("truncated").booleanValue()).isTrue();
  }

  @Test
  void anEventSaysWhetherItHasAnEffectAlsoOneThatWaitsForAPerson() throws Exception {
    add("counter", Decision.apply(), null);
    add("counter", Decision.apply(), new Dot(FakeEntities.R1, 1));
    add("counter", Decision.escalateAndApply("kept"), null);
    add("counter", Decision.escalateAndHold("held back"), null);
    add("counter", Decision.discard("too late"), null);
    add("counter", Decision.replace(new CounterType.Added(BigInteger.TEN), "more"), null);

    assertThat(requests.call("GET", "/v1/feed", "").body().get("events"))
        .extracting(event -> event.get("hasEffect").booleanValue())
        .containsExactly(true, false, true, false, false, true);
  }

  @Test
  void whatIsWrongIsSaid() throws Exception {
    assertThat(requests.call("GET", "/v1/feed?from=zzz", "").body().get("parameter"))
        .hasToString("\"from\"");
    assertThat(requests.call("GET", "/v1/feed?type=zzz", "").body().get("parameter"))
        .hasToString("\"type\"");
    gone = true;
    assertThat(requests.call("GET", "/v1/feed", "").status()).isEqualTo(410);
  }

  @Test
  void aPartitionThatDoesNotExistIsABadParameter() throws Exception {
    add("counter");
    assertThat(requests.call("GET", "/v1/feed?partition=0", "").body().get("events")).hasSize(1);
    for (String partition : List.of("1", "64", "-1", "all")) {
      Answer answer = requests.call("GET", "/v1/feed?partition=" + partition, "");
      assertThat(answer.status()).as(partition).isEqualTo(400);
      assertThat(answer.body().get("parameter")).hasToString("\"partition\"");
    }
  }

  @Test
  void aPageThatWaitsNamesTheNode() throws Exception {
    add("counter");
    assertThat(requests.call("GET", "/v1/feed", "").body().has("heldBackBy")).isFalse();
    down = List.of(ReplicaId.of("node-3"));
    assertThat(requests.call("GET", "/v1/feed?limit=1", "").body().has("heldBackBy")).isFalse();
    assertThat(requests.call("GET", "/v1/feed", "").body().get("heldBackBy"))
        .hasToString("[\"node-3\"]");
    blocked = "deploy it here";
    assertThat(requests.call("GET", "/v1/feed?type=coupon", "").text())
        .contains("\"heldBackBy\":[\"node-1\"],\"blocked\":\"deploy it here\"");
  }

  @Test
  void aStreamSaysThatItIsTruncatedOrBlocked() throws Exception {
    for (int i = 0; i < 4; i++) {
      add("cart");
    }
    blocked = "deploy it here";
    SinkQueueWithCancel<ByteString> stream =
        requests.events("/v1/feed", "Accept", "text/event-stream");
    StringBuilder text = new StringBuilder();
    while (!text.toString().contains("deploy it here")) {
      text.append(Requests.next(stream));
    }
    assertThat(text).startsWith("event: truncated\nid: start\n").contains("event: blocked\n");
    stream.cancel();
  }

  @Test
  void aStreamGoesOnWhereALastEventIdLeftIt() throws Exception {
    add("counter");
    SinkQueueWithCancel<ByteString> stream =
        requests.events("/v1/feed", "Accept", "text/event-stream");
    String one = Requests.next(stream);
    assertThat(one).contains("\"id\":\"c1\"");
    add("counter");
    assertThat(Requests.next(stream)).contains("\"id\":\"c2\"");
    stream.cancel();
    SinkQueueWithCancel<ByteString> again =
        requests.events(
            "/v1/feed",
            "Accept",
            "text/event-stream",
            "Last-Event-ID",
            one.substring(4, one.indexOf('\n')));
    assertThat(Requests.next(again)).contains("\"id\":\"c2\"");
    again.cancel();
  }

  @Test
  void aStreamOfFewEventsSaysWhereItIsAlsoWhereItShowsNone() throws Exception {
    add("cart");
    add("cart");
    SinkQueueWithCancel<ByteString> stream =
        requests.events("/v1/feed?type=counter", "Accept", "text/event-stream");
    String second = events.get(1).cursor().text();
    assertThat(Requests.next(stream)).isEqualTo("id: " + second + "\n\n");
    add("cart");
    add("counter");
    String more = Requests.next(stream);
    assertThat(more + (more.contains("data") ? "" : Requests.next(stream)))
        .contains("\"id\":\"c4\"");
    stream.cancel();
  }

  @Test
  void aStreamFromTheEndGoesOnFromThereAlsoIfItBreaksBeforeTheFirstEvent() throws Exception {
    add("counter");
    SinkQueueWithCancel<ByteString> stream =
        requests.events("/v1/feed?from=end", "Accept", "text/event-stream");
    String begin = Requests.next(stream);
    stream.cancel();
    add("counter");
    SinkQueueWithCancel<ByteString> again =
        requests.events(
            "/v1/feed?from=end",
            "Accept",
            "text/event-stream",
            "Last-Event-ID",
            begin.substring(4).strip());
    String next = Requests.next(again);
    assertThat(next.contains("data") ? next : Requests.next(again)).contains("\"id\":\"c2\"");
    again.cancel();
  }

  @Test
  void numbersOfUsersComeAsTextsToWhoWouldRoundThem() throws Exception {
    add("counter");
    String asText = "\"event\":{\"event\":\"incremented\",\"by\":\"1\"}";
    assertThat(requests.call("GET", "/v1/feed?numbers=text", "").text())
        .contains(asText, "\"seq\":1}");
    SinkQueueWithCancel<ByteString> stream =
        requests.events("/v1/feed?numbers=text", "Accept", "text/event-stream");
    assertThat(Requests.next(stream)).contains(asText, "\"seq\":1}");
    stream.cancel();
  }

  @Test
  void aStreamOfWhatIsGoneIsRefusedAtOnce() throws Exception {
    gone = true;
    Answer answer = requests.call("GET", "/v1/feed", "", "Accept", "text/event-stream");
    assertThat(answer.status()).isEqualTo(410);
  }
}
